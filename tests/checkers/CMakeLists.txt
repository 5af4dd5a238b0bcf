add_library(clew_checker_fuzzing STATIC
  explain/weaker_fuzz.cpp
  fuzz.cpp
  kin.cpp
  ${PROJECT_SOURCE_DIR}/tests/support/all_orders.cpp
  models/collections.cpp
  models/large.cpp
  models/model_fuzz.cpp
  models/programs.cpp
  ${PROJECT_SOURCE_DIR}/tests/support/any_order.cpp
  ${PROJECT_SOURCE_DIR}/tests/support/brute_force.cpp
  ${PROJECT_SOURCE_DIR}/tests/support/random_history.cpp
  ${PROJECT_SOURCE_DIR}/tests/support/verifier.cpp
)
target_link_libraries(clew_checker_fuzzing PUBLIC clew_models clew_oracles PRIVATE nlohmann_json::nlohmann_json
  simdjson::simdjson)

clew_test(clew_checkers_tests UNIT
  SOURCES
    certificate_test.cpp
    engines/frontier_pool_test.cpp
    engines/machine_test.cpp
    engines/replay_test.cpp
    engines/thread_pool_test.cpp
    explain/audit_test.cpp
    explain/explain_test.cpp
    explain/staleness_test.cpp
    explain/weaker_test.cpp
    large_test.cpp
    limits_test.cpp
    models/collections_test.cpp
    models/locks_test.cpp
    models/queues_test.cpp
    models/registers_test.cpp
    models_test.cpp
    program_order_test.cpp
    oracles/connectivity_test.cpp
    promised_test.cpp
    oracles/final_reads_test.cpp
    oracles/liveness_test.cpp
    oracles/majority_progress_test.cpp
    oracles/progress_test.cpp
    oracles/rejoin_test.cpp
    oracles/revisions_test.cpp
    stats_test.cpp
    verifier_models_test.cpp
    watch_order_test.cpp
    watch_writes_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/timeline.cpp
  LIBS clew_checker_fuzzing clew_checks clew_faults)

clew_test(clew_shortcuts_tests UNIT
  SOURCES shortcuts_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/random_history.cpp LIBS clew_models)

# Checkers that are no linearizability.
clew_test(clew_presence_tests UNIT SOURCES fencing_test.cpp presence_test.cpp query_test.cpp same_order_test.cpp
  LIBS clew_directories clew_models clew_oracles)
clew_test(clew_assertions_tests UNIT
  SOURCES oracles/api_checks_test.cpp oracles/assertions_test.cpp
    oracles/compacted_reads_test.cpp oracles/kept_revisions_test.cpp oracles/joins_test.cpp
    oracles/rejections_test.cpp
    oracles/lease_expiry_test.cpp
  LIBS clew_faults clew_oracles)

clew_test(clew_raft_safety_tests UNIT SOURCES raft/raft_safety_test.cpp LIBS clew_raft_safety)

add_library(clew_format_fuzzing STATIC
  formats/format_fuzz.cpp
  formats/notation.cpp
  ${PROJECT_SOURCE_DIR}/tests/support/plain_history.cpp
  ${PROJECT_SOURCE_DIR}/tests/support/random_history.cpp
)
target_link_libraries(clew_format_fuzzing PUBLIC clew_models clew_oracles)

clew_test(clew_formats_tests UNIT
  SOURCES
    drain_test.cpp
    formats/edn_test.cpp
    formats/format_fuzz_test.cpp
    formats/formats_test.cpp
    formats/import_test.cpp
    formats/jepsen_log_test.cpp
    formats/jsonl_test.cpp
    formats/ordinary_forms_test.cpp
    formats/processes_test.cpp
    initial_value_test.cpp
    recorded_test.cpp
  LIBS clew_format_fuzzing)

# Whoever breaks a decider breaks one of these: tests/mutate runs them again and again.
clew_test(clew_deciders_tests UNIT
  SOURCES
    deciders/deciders_test.cpp
    effort_test.cpp
    fuzz_test.cpp
    models/model_fuzz_test.cpp
    models/model_large_test.cpp
    registers/cas_register_test.cpp
    registers/lazy_pool_test.cpp
    registers/lazy_register_test.cpp
    registers/look_ahead_test.cpp
    registers/placement_test.cpp
    stream_test.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/endless_load.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/timeline.cpp
  LIBS clew_checker_fuzzing)

# Not in ctest: runs for as long as it is told to.
add_executable(clew_checker_fuzz fuzz_main.cpp)
target_link_libraries(clew_checker_fuzz PRIVATE clew_checker_fuzzing)
add_executable(clew_weaker_fuzz explain/weaker_fuzz_main.cpp)
target_link_libraries(clew_weaker_fuzz PRIVATE clew_checker_fuzzing)

add_executable(clew_model_fuzz models/model_fuzz_main.cpp)
target_link_libraries(clew_model_fuzz PRIVATE clew_checker_fuzzing)

add_executable(clew_format_fuzz formats/format_fuzz_main.cpp)
target_link_libraries(clew_format_fuzz PRIVATE clew_format_fuzzing)

add_subdirectory(transactions)
