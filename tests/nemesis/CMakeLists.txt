add_executable(clew_chatter chatter.cpp)
clew_test(clew_nemesis_tests
  UNIT
    networks_test.cpp shapes_test.cpp targets_test.cpp faults/process_faults_test.cpp schedule/events_test.cpp
    schedule/exam_test.cpp schedule/journal_test.cpp schedule/leader_watch_test.cpp schedule/log_watch_test.cpp
    schedule/optional_steps_test.cpp schedule/round_events_test.cpp schedule/scenario_turns_test.cpp schedule/sweep_test.cpp
    schedule/rounds_test.cpp schedule/schedule_file_test.cpp schedule/schedule_test.cpp schedule/situations_test.cpp
  WHOLE
    faults/clock_test.cpp faults/elect_test.cpp faults/etcd_faults_test.cpp faults/fault_table_test.cpp
    faults/link_faults_test.cpp faults/partition_test.cpp faults/quorum_test.cpp
  LIBS clew_etcd clew_schedule clew_faults
  RUNS clew-disk CLEW_CHATTER=clew_chatter CLEW_CLOCK_TELLER=clew_clock_teller)
target_compile_definitions(clew_nemesis_tests PRIVATE CLEW_SCHEDULES="${PROJECT_SOURCE_DIR}/nemesis/schedules")

# These register faults of their own, which the tests above must not see.
clew_test(clew_scheduler_tests
  UNIT faults/effects_test.cpp schedule/conductor_test.cpp schedule/conductor_turns_test.cpp
  LIBS clew_checks clew_schedule clew_faults)
