clew_library(clew_custom_model HOT SOURCES custom_model.cpp USES clew_checkers)
