# What `clew new --from` reads and writes.
clew_library(clew_compose
  SOURCES compose_file.cpp compose_import.cpp compose_roles.cpp compose_tree.cpp interpolation.cpp yaml_file.cpp
  USES clew_io clew_secrets
  PRIVATE yaml)
