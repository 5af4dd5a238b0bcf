clew_library(clew_checker_fuzzing
  SOURCES explain/weaker_fuzz.cpp formats/format_fuzz.cpp formats/notation.cpp fuzz.cpp kin.cpp
    models/collections.cpp models/large.cpp models/model_fuzz.cpp models/programs.cpp
  USES clew_test_histories)
clew_library(clew_txn_fuzzing
  SOURCES transactions/all_commit_orders.cpp transactions/certified.cpp transactions/simulated_database.cpp
    transactions/small_histories.cpp transactions/txn_fuzz.cpp
  USES clew_transactions clew_formats_all clew_verifier)
set_source_files_properties(explain/weaker_fuzz.cpp models/large.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # Private names clash.

clew_test(clew_checkers_tests
  UNIT
    certificate_test.cpp drain_test.cpp effort_test.cpp eventual_set_test.cpp outages_test.cpp
    fencing_test.cpp fuzz_test.cpp initial_value_test.cpp
    large_test.cpp limits_test.cpp models_test.cpp presence_test.cpp program_order_test.cpp promised_test.cpp
    query_test.cpp recorded_test.cpp same_order_test.cpp shortcuts_test.cpp stats_test.cpp stream_test.cpp
    timeouts_test.cpp verifier_models_test.cpp watch_order_test.cpp watch_writes_test.cpp deciders/deciders_test.cpp
    engines/frontier_pool_test.cpp engines/machine_test.cpp engines/replay_test.cpp engines/thread_pool_test.cpp
    explain/audit_test.cpp explain/explain_test.cpp explain/staleness_test.cpp explain/weaker_test.cpp
    formats/edn_test.cpp formats/format_fuzz_test.cpp formats/formats_test.cpp formats/import_test.cpp
    formats/jepsen_log_test.cpp formats/jsonl_test.cpp formats/ordinary_forms_test.cpp formats/processes_test.cpp
    models/collections_test.cpp models/locks_test.cpp models/model_fuzz_test.cpp models/model_large_test.cpp
    models/queues_test.cpp models/registers_test.cpp oracles/api_checks_test.cpp oracles/assertions_test.cpp
    oracles/compacted_reads_test.cpp oracles/connectivity_test.cpp oracles/final_reads_test.cpp oracles/joins_test.cpp
    oracles/changed_members_test.cpp oracles/errors_test.cpp oracles/gray_failures_test.cpp
    oracles/group_progress_test.cpp ruling/rules_test.cpp
    oracles/kept_revisions_test.cpp oracles/lease_expiry_test.cpp oracles/liveness_test.cpp
    oracles/majority_progress_test.cpp oracles/progress_test.cpp oracles/rejections_test.cpp oracles/rejoin_test.cpp
    oracles/revisions_test.cpp raft/raft_safety_test.cpp registers/cas_register_test.cpp registers/lazy_pool_test.cpp
    registers/lazy_register_test.cpp registers/look_ahead_test.cpp registers/placement_test.cpp
    transactions/anomalies_test.cpp transactions/bank_test.cpp transactions/cores_test.cpp
    transactions/forged_certificates_test.cpp transactions/initial_state_test.cpp transactions/published_test.cpp
    transactions/quick_reader_test.cpp transactions/random_histories_test.cpp
  LIBS clew_checker_fuzzing clew_checks clew_directories clew_faults clew_txn_fuzzing)

# These run for as long as they are told to.
clew_tool(clew_checker_fuzz SOURCES fuzz_main.cpp LIBS clew_checker_fuzzing)
clew_tool(clew_format_fuzz SOURCES formats/format_fuzz_main.cpp LIBS clew_checker_fuzzing)
clew_tool(clew_model_fuzz SOURCES models/model_fuzz_main.cpp LIBS clew_checker_fuzzing)
clew_tool(clew_txn_fuzz SOURCES transactions/txn_fuzz_main.cpp LIBS clew_txn_fuzzing)
clew_tool(clew_weaker_fuzz SOURCES explain/weaker_fuzz_main.cpp LIBS clew_checker_fuzzing)
