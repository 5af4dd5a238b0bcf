# Plans, and what is done to real processes.
clew_test(clew_nemesis_tests UNIT
  SOURCES
    faults/process_faults_test.cpp
    networks_test.cpp
    schedule/events_test.cpp
    schedule/journal_test.cpp
    schedule/leader_watch_test.cpp
    schedule/log_watch_test.cpp
    schedule/optional_steps_test.cpp
    schedule/round_events_test.cpp
    schedule/round_planner_test.cpp
    schedule/rounds_test.cpp
    schedule/schedule_file_test.cpp
    schedule/schedule_test.cpp
    schedule/situations_test.cpp
    shapes_test.cpp
    targets_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_faults clew_executor clew_planner clew_base)
target_compile_definitions(clew_nemesis_tests
  PRIVATE CLEW_SCHEDULES="${PROJECT_SOURCE_DIR}/nemesis/schedules")

# It registers faults of its own, which the tests above must not see.
clew_test(clew_fault_effects_tests UNIT SOURCES faults/effects_test.cpp LIBS clew_faults clew_checks clew_executor)

# The conductor's own logic, with faults that do as the test says.
clew_test(clew_conductor_tests UNIT
  SOURCES
    schedule/conductor_test.cpp
    schedule/conductor_turns_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_executor clew_base)

# Real frames between real processes, and a real etcd.
add_executable(clew_chatter chatter.cpp)
clew_test(clew_partition_tests
  SOURCES faults/link_faults_test.cpp faults/partition_test.cpp faults/quorum_test.cpp
  LIBS clew_faults clew_executor clew_base)
target_compile_definitions(clew_partition_tests
  PRIVATE CLEW_CHATTER="$<TARGET_FILE:clew_chatter>")
add_dependencies(clew_partition_tests clew_chatter)
clew_test(clew_nemesis_etcd_tests
  SOURCES faults/elect_test.cpp faults/etcd_faults_test.cpp faults/fault_table_test.cpp
  LIBS clew_faults clew_systems clew_executor clew_base nlohmann_json::nlohmann_json)

# Clocks of live programs.
add_executable(clew_clock_teller ${PROJECT_SOURCE_DIR}/tests/support/clock_teller.cpp)
target_link_libraries(clew_clock_teller PRIVATE Threads::Threads)
clew_test(clew_clock_tests
  SOURCES faults/clock_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_faults clew_executor clew_base)
target_compile_definitions(clew_clock_tests
  PRIVATE CLEW_CLOCK_TELLER="$<TARGET_FILE:clew_clock_teller>")
add_dependencies(clew_clock_tests clew_clock_teller)
add_dependencies(clew_nemesis_etcd_tests clew-disk)
