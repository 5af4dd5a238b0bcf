clew_model_source(directory_model directory Directory)
clew_library(clew_directories HOT
  SOURCES ${directory_model} by_family.cpp directory.cpp key_history.cpp query.cpp
  USES clew_deciders)
