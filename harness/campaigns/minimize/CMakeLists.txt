clew_library(clew_minimize SOURCES experiment.cpp search.cpp trials.cpp USES clew_cli_all)
