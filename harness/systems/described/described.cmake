include(${CMAKE_CURRENT_LIST_DIR}/../../secrets/secrets.cmake)

# What `clew new` writes, embedded.
set(example ${CMAKE_CURRENT_LIST_DIR}/example)
set(example_files ${CMAKE_CURRENT_BINARY_DIR}/described_example.cpp)
set(example_parts example_description=system.toml,example_store=store.py)
add_custom_command(OUTPUT ${example_files}
  COMMAND ${CMAKE_COMMAND} -DHEADER=harness/systems/described/example.h -DOUT=${example_files}
          -DFILES=${example_parts},example_client=../../examples/client.py
          -P ${PROJECT_SOURCE_DIR}/harness/embed.cmake
  WORKING_DIRECTORY ${example}
  DEPENDS ${example}/system.toml ${example}/store.py ${example}/../../examples/client.py
          ${PROJECT_SOURCE_DIR}/harness/embed.cmake)

add_library(clew_described STATIC
  ${example_files}
  ${CMAKE_CURRENT_LIST_DIR}/answer.cpp
  ${CMAKE_CURRENT_LIST_DIR}/complaint.cpp
  ${CMAKE_CURRENT_LIST_DIR}/described_client.cpp
  ${CMAKE_CURRENT_LIST_DIR}/described_connection.cpp
  ${CMAKE_CURRENT_LIST_DIR}/described_system.cpp
  ${CMAKE_CURRENT_LIST_DIR}/described_verb.cpp
  ${CMAKE_CURRENT_LIST_DIR}/described_version.cpp
  ${CMAKE_CURRENT_LIST_DIR}/description.cpp
  ${CMAKE_CURRENT_LIST_DIR}/led_system.cpp
  ${CMAKE_CURRENT_LIST_DIR}/masked_description.cpp
  ${CMAKE_CURRENT_LIST_DIR}/plain_system.cpp
  ${CMAKE_CURRENT_LIST_DIR}/programs.cpp
  ${CMAKE_CURRENT_LIST_DIR}/redirect.cpp
  ${CMAKE_CURRENT_LIST_DIR}/rehearsal.cpp
  ${CMAKE_CURRENT_LIST_DIR}/template_text.cpp
)
target_link_libraries(clew_described PUBLIC clew_secrets clew_harness tomlplusplus)
joined_code(clew_described)
