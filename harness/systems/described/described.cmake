# What `clew new` writes, embedded.
set(example ${CMAKE_CURRENT_LIST_DIR}/example)
set(example_files ${CMAKE_CURRENT_BINARY_DIR}/example_files.cpp)
set(example_parts example_description=system.toml,example_store=store.py)
add_custom_command(OUTPUT ${example_files}
  COMMAND ${CMAKE_COMMAND} -DHEADER=harness/systems/described/example.h -DOUT=${example_files}
          -DFILES=${example_parts},example_client=../../examples/client.py
          -P ${PROJECT_SOURCE_DIR}/harness/embed.cmake
  WORKING_DIRECTORY ${example}
  DEPENDS ${example}/system.toml ${example}/store.py ${example}/../../examples/client.py
          ${PROJECT_SOURCE_DIR}/harness/embed.cmake)

target_sources(clew_system_tools PRIVATE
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
  ${CMAKE_CURRENT_LIST_DIR}/plain_system.cpp
  ${CMAKE_CURRENT_LIST_DIR}/redirect.cpp
  ${CMAKE_CURRENT_LIST_DIR}/rehearsal.cpp
  ${CMAKE_CURRENT_LIST_DIR}/template_text.cpp
)
