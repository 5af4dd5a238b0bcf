# Machines behind SSH: our side, and the agent that is sent to them. That one is static: it runs on whatever
# Linux there is.
find_path(SSH_INCLUDE libssh/libssh.h REQUIRED)
find_library(SSH_LIBRARY ssh REQUIRED)
add_library(clew_ssh STATIC
  ${CMAKE_CURRENT_LIST_DIR}/agent_link.cpp
  ${CMAKE_CURRENT_LIST_DIR}/host_key_check.cpp
  ${CMAKE_CURRENT_LIST_DIR}/known_hosts.cpp
  ${CMAKE_CURRENT_LIST_DIR}/ssh_channel.cpp
  ${CMAKE_CURRENT_LIST_DIR}/ssh_cluster.cpp
  ${CMAKE_CURRENT_LIST_DIR}/ssh_config.cpp
  ${CMAKE_CURRENT_LIST_DIR}/ssh_identities.cpp
  ${CMAKE_CURRENT_LIST_DIR}/ssh_login.cpp
  ${CMAKE_CURRENT_LIST_DIR}/ssh_machine.cpp
  ${CMAKE_CURRENT_LIST_DIR}/ssh_network.cpp
  ${CMAKE_CURRENT_LIST_DIR}/ssh_patterns.cpp
  ${CMAKE_CURRENT_LIST_DIR}/ssh_proxy.cpp
)
target_include_directories(clew_ssh SYSTEM PRIVATE ${SSH_INCLUDE})
target_link_libraries(clew_ssh PUBLIC clew_harness clew_agent_protocol PRIVATE ${SSH_LIBRARY} OpenSSL::Crypto)
joined_code(clew_ssh)

add_library(clew_agent_protocol STATIC ${CMAKE_CURRENT_LIST_DIR}/frames.cpp)
target_link_libraries(clew_agent_protocol PUBLIC clew_node)

add_executable(clew-agent ${CMAKE_CURRENT_LIST_DIR}/agent.cpp ${CMAKE_CURRENT_LIST_DIR}/agent_main.cpp)
target_link_libraries(clew-agent PRIVATE clew_agent_protocol clew_peer_links)
if(NOT CLEW_SANITIZE)
  target_link_options(clew-agent PRIVATE -static -s)
endif()
set_target_properties(clew-agent PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

# For nodes with the other processor: cmake --build build/release --target clew-agent-aarch64. Its compiler is
# Debian's g++-aarch64-linux-gnu, or g++-x86-64-linux-gnu.
if(arch STREQUAL x86_64.cpp)
  set(other aarch64)
  set(other_arch no_arch.cpp)
else()
  set(other x86_64)
  set(other_arch x86_64.cpp)
endif()
get_target_property(files clew_node SOURCES)
get_target_property(paths clew_node_hot_paths SOURCES)
list(APPEND files ${paths})
get_target_property(link_files clew_peer_links SOURCES)
list(APPEND files ${link_files})
list(TRANSFORM files REPLACE "/clock/${arch}$" "/clock/${other_arch}")
list(TRANSFORM files REPLACE "^([^/]+)$" "${CMAKE_CURRENT_SOURCE_DIR}/\\1")
set(all_files "")
foreach(file ${files} ${CMAKE_CURRENT_LIST_DIR}/agent.cpp ${CMAKE_CURRENT_LIST_DIR}/frames.cpp
    ${CMAKE_CURRENT_LIST_DIR}/agent_main.cpp)
  string(APPEND all_files "#include \"${file}\"\n")
endforeach()
file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/other_agent.cpp CONTENT "${all_files}" @ONLY)
add_custom_target(clew-agent-${other}
  COMMAND ${other}-linux-gnu-g++ -std=c++20 -O1 -static -s -Wno-stringop-overread -I${PROJECT_SOURCE_DIR}
    ${CMAKE_CURRENT_BINARY_DIR}/other_agent.cpp -o ${PROJECT_BINARY_DIR}/clew-agent-${other}
  VERBATIM)
