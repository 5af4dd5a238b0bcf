# Keeps credentials out of everything that a run records or prints.
add_library(clew_secrets STATIC
  ${CMAKE_CURRENT_LIST_DIR}/credentials.cpp
  ${CMAKE_CURRENT_LIST_DIR}/masker.cpp
  ${CMAKE_CURRENT_LIST_DIR}/redact.cpp
  ${CMAKE_CURRENT_LIST_DIR}/references.cpp
  ${CMAKE_CURRENT_LIST_DIR}/toml_values.cpp
)
target_link_libraries(clew_secrets PUBLIC clew_harness tomlplusplus)
joined_code(clew_secrets)
