clew_library(clew_campaigns SOURCES launcher.cpp scratch.cpp workers.cpp USES clew_cli_all)
