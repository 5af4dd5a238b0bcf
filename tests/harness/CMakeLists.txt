clew_test(clew_harness_tests UNIT
  SOURCES
    cpu_wait_test.cpp
    event_reader_test.cpp
    generator_test.cpp
    history_parts_test.cpp
    history_test.cpp
    input_test.cpp
    options_test.cpp
    priority_test.cpp
    regular_file_test.cpp
    run/recorder_test.cpp
    run/runner_test.cpp
    run/setup_test.cpp
    store_test.cpp
    text_test.cpp
    value_test.cpp
  LIBS clew_base clew_run)

add_subdirectory(checks)
add_subdirectory(lab)
add_subdirectory(node)
add_subdirectory(raft)
add_subdirectory(run)
add_subdirectory(ssh)
add_subdirectory(systems)
