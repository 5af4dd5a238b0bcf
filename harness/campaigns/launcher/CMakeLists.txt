clew_library(clew_campaigns SOURCES launcher.cpp process_tree.cpp scratch.cpp workers.cpp USES clew_cli_all)
