clew_model_source(directory_model directory Directory)
clew_library(clew_directories HOT
  SOURCES ${directory_model} by_family.cpp directory.cpp key_history.cpp nested_transaction.cpp
    query.cpp selection.cpp watched_versions.cpp
  USES clew_deciders)
