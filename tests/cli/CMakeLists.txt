clew_test(clew_cli_tests
  SOURCES
    analysis_test.cpp
    bad_input_test.cpp
    batch_test.cpp
    certificate_test.cpp
    check_test.cpp
    client_check_test.cpp
    client_faults_test.cpp
    config_test.cpp
    convert_test.cpp
    crash_states_test.cpp
    raft_messages_test.cpp
    described_rules_test.cpp
    described_test.cpp
    described_versions_test.cpp
    earned_pass_test.cpp
    examples_test.cpp
    existing_test.cpp
    export_test.cpp
    failure_history_test.cpp
    known_bugs_test.cpp
    manual_test.cpp
    model_test.cpp
    notify_test.cpp
    ordinary_files_test.cpp
    output_paths_test.cpp
    plugin_options_test.cpp
    power_promise_test.cpp
    released_test.cpp
    replay_test.cpp
    report_test.cpp
    reproduction_test.cpp
    run_spec_test.cpp
    run_test.cpp
    secrets_test.cpp
    serve_test.cpp
    server_settings_test.cpp
    systems_test.cpp
    test_all_test.cpp
    versions_test.cpp
    wrapper_test.cpp
    your_own_test.cpp
    server_exits_test.cpp
  LIBS clew_plugins clew_report_samples clew_checker_fuzzing)
target_compile_definitions(clew_cli_tests PRIVATE
  CLEW_BINARY="$<TARGET_FILE:clew>" CLEW_VERIFY_BINARY="$<TARGET_FILE:clew-verify>")
add_dependencies(clew_cli_tests clew clew-etcd clew-verify)
clew_test(clew_workload_runs_tests SOURCES transaction_runs_test.cpp workloads_test.cpp LIBS clew_base)
target_compile_definitions(clew_workload_runs_tests PRIVATE CLEW_BINARY="$<TARGET_FILE:clew>")
add_dependencies(clew_workload_runs_tests clew)
clew_test(clew_transactions_command_tests SOURCES transactions_test.cpp LIBS clew_base clew_txn_fuzzing)
target_compile_definitions(clew_transactions_command_tests PRIVATE
  CLEW_BINARY="$<TARGET_FILE:clew>" CLEW_VERIFY_BINARY="$<TARGET_FILE:clew-verify>")
add_dependencies(clew_transactions_command_tests clew clew-verify)
clew_test(clew_minimize_search_tests UNIT SOURCES explore_plans_test.cpp minimize_search_test.cpp
  LIBS clew_explore clew_faults clew_minimize)
clew_test(clew_published_bug_tests SOURCES published_bug_test.cpp LIBS clew_base clew_bugs)
target_compile_definitions(clew_published_bug_tests PRIVATE CLEW_BINARY="$<TARGET_FILE:clew>")
add_dependencies(clew_published_bug_tests clew)

# Suites in Python, which cost no compilation.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
function(clew_script_test group script suite)
  add_test(NAME ${group}.${suite} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${suite})
  set_tests_properties(${group}.${suite} PROPERTIES
    TIMEOUT 600 SKIP_RETURN_CODE 77 ENVIRONMENT CLEW_BINARY=${PROJECT_BINARY_DIR}/clew ${ARGN})
endfunction()
foreach(suite DiskModel KnownIssues)
  clew_script_test(Storage storage_test.py ${suite} LABELS whole RESOURCE_LOCK cluster)
endforeach()
foreach(suite Shorthand Plume Sentences Streaming)
  clew_script_test(ForeignFiles foreign_files_test.py ${suite})
endforeach()
clew_script_test(Check model_command_test.py ModelCommand)
foreach(suite Baseline Verdicts)
  clew_script_test(Liveness liveness_test.py ${suite} LABELS whole RESOURCE_LOCK cluster)
endforeach()
foreach(suite Log JepsenLog TotalQueue BruteForce PublicRuns)
  clew_script_test(Messaging messaging_check_test.py ${suite})
endforeach()
foreach(suite Log TotalQueue DeadKeys)
  clew_script_test(MessagingRuns messaging_run_test.py ${suite} LABELS whole RESOURCE_LOCK cluster)
endforeach()
clew_script_test(LeaderOnly leader_only_test.py Writes)
clew_script_test(ServerLife server_life_test.py Files)
foreach(suite Start Clients LogRules Stalls)
  clew_script_test(ServerLife server_life_test.py ${suite} LABELS whole)
endforeach()
clew_script_test(Prune prune_test.py Compression)
clew_script_test(Prune prune_test.py Retention)
clew_script_test(Prune prune_test.py Runs LABELS whole RESOURCE_LOCK cluster)
foreach(suite Mock Etcd Consul)
  clew_script_test(Access access_test.py ${suite} LABELS whole RESOURCE_LOCK cluster)
endforeach()
foreach(suite Refusals Etcd Consul Zookeeper)
  clew_script_test(Footprint footprint_test.py ${suite} LABELS whole RESOURCE_LOCK cluster)
endforeach()
clew_test(clew_certify_tests UNIT SOURCES certify_test.cpp LIBS clew_faults clew_certify)
clew_script_test(Dossier dossier_test.py Seal)
clew_script_test(Dossier dossier_test.py Plan)
clew_script_test(Dossier dossier_test.py Etcd LABELS whole RESOURCE_LOCK cluster)
clew_test(clew_long_history_tests UNIT SOURCES early_checks_test.cpp long_history_test.cpp LIBS clew_plugins ZLIB::ZLIB)
target_compile_definitions(clew_long_history_tests PRIVATE CLEW_BINARY="$<TARGET_FILE:clew>")
add_dependencies(clew_long_history_tests clew)
