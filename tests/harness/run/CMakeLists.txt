# Runs as library calls, of systems that are ours.
clew_test(clew_live_judge_tests UNIT SOURCES live_judge_test.cpp LIBS clew_run clew_checker_fuzzing)
clew_test(clew_run_parts_tests UNIT
  SOURCES batched_reads_test.cpp calibrator_test.cpp manual_recovery_test.cpp read_retries_test.cpp
    baseline_test.cpp
    key_retries_test.cpp
    leader_agreement_test.cpp
    load_end_test.cpp
    load_phase_test.cpp
    run_stream_test.cpp system_facts_test.cpp
    load_relief_test.cpp log_trimmer_test.cpp node_service_test.cpp recovery_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
  LIBS clew_faults clew_oracles clew_run)
clew_test(clew_run_tests
  SOURCES run_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/loopback_cluster.cpp
    ${PROJECT_SOURCE_DIR}/tests/subjects/quorum_store.cpp
  LIBS clew_workloads_all clew_faults clew_run)
