clew_test(clew_node_tests
  SOURCES
    delay_queue_test.cpp local_machine_test.cpp log_pipe_test.cpp packet_filter_test.cpp peer_links_test.cpp
    program_variables_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_base clew_peer_links)
add_executable(clew_print_limits print_limits.cpp)
target_compile_definitions(clew_node_tests PRIVATE CLEW_PRINT_LIMITS="$<TARGET_FILE:clew_print_limits>")
add_dependencies(clew_node_tests clew_print_limits)
clew_test(clew_undo_disk_tests UNIT SOURCES crash_images_test.cpp disk_model_test.cpp undo_disk_test.cpp LIBS clew_base)
