# What is done on a node, with all that it needs: a small library, for the agent is sent over the network.
# The processor's part of the clocks goes by its CMake name in lower case.
string(TOLOWER "${CMAKE_SYSTEM_PROCESSOR}" processor)
if(processor MATCHES "^(x86_64|amd64)$")
  set(arch x86_64.cpp)
else()
  set(arch no_arch.cpp)
endif()
add_library(clew_node STATIC
  check.cpp
  clock.cpp
  error.cpp
  regex.cpp
  ${CMAKE_CURRENT_LIST_DIR}/clock/${arch}
  ${CMAKE_CURRENT_LIST_DIR}/clock/clock_bender.cpp
  ${CMAKE_CURRENT_LIST_DIR}/clock/clock_look.cpp
  ${CMAKE_CURRENT_LIST_DIR}/clock/clock_patch.cpp
  ${CMAKE_CURRENT_LIST_DIR}/clock/layout.cpp
  ${CMAKE_CURRENT_LIST_DIR}/clock/stopped.cpp
  ${CMAKE_CURRENT_LIST_DIR}/clock/vdso.cpp
  ${CMAKE_CURRENT_LIST_DIR}/disk/fuse_disk.cpp
  ${CMAKE_CURRENT_LIST_DIR}/disk/served_disk.cpp
  ${CMAKE_CURRENT_LIST_DIR}/local_machine.cpp
  ${CMAKE_CURRENT_LIST_DIR}/log_pipe.cpp
  ${CMAKE_CURRENT_LIST_DIR}/memory_limit.cpp
  ${CMAKE_CURRENT_LIST_DIR}/process.cpp
  ${CMAKE_CURRENT_LIST_DIR}/wrong_bits.cpp
)
target_link_libraries(clew_node PUBLIC Threads::Threads)
joined_code(clew_node)
target_link_libraries(clew_harness PUBLIC clew_node)

# What of it each frame and each write goes through.
add_library(clew_node_hot_paths STATIC
  rng.cpp
  ${CMAKE_CURRENT_LIST_DIR}/delay_queue.cpp
  ${CMAKE_CURRENT_LIST_DIR}/disk/undo_disk.cpp
  ${CMAKE_CURRENT_LIST_DIR}/lanes.cpp
)
target_link_libraries(clew_node_hot_paths PUBLIC clew_node)
target_link_libraries(clew_node PUBLIC clew_node_hot_paths)
joined_code(clew_node_hot_paths)
fast_code(clew_node_hot_paths)

# Links of a real machine; the lab has its switch.
add_library(clew_peer_links STATIC
  ${CMAKE_CURRENT_LIST_DIR}/netfilter.cpp
  ${CMAKE_CURRENT_LIST_DIR}/packet_filter.cpp
  ${CMAKE_CURRENT_LIST_DIR}/packet_queue.cpp
  ${CMAKE_CURRENT_LIST_DIR}/peer_links.cpp
)
target_link_libraries(clew_peer_links PUBLIC clew_node)
joined_code(clew_peer_links)
fast_code(clew_peer_links)

# A program of its own: one for each node, and none of its threads are ours. Static, for it is sent to machines
# behind SSH.
find_path(FUSE3_INCLUDE fuse3/fuse.h REQUIRED)
find_library(FUSE3_STATIC libfuse3.a REQUIRED)
add_executable(clew-disk
  ${CMAKE_CURRENT_LIST_DIR}/disk/disk_main.cpp
  ${CMAKE_CURRENT_LIST_DIR}/disk/fsync_bell.cpp
)
target_include_directories(clew-disk SYSTEM PRIVATE ${FUSE3_INCLUDE} ${FUSE3_INCLUDE}/fuse3)
target_compile_definitions(clew-disk PRIVATE _FILE_OFFSET_BITS=64)
target_link_libraries(clew-disk PRIVATE clew_node ${FUSE3_STATIC})
if(NOT CLEW_SANITIZE)
  target_link_options(clew-disk PRIVATE -static -s)
endif()
set_target_properties(clew-disk PROPERTIES OWN_STANDARD_HEADERS ON RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
