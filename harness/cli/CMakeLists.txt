add_compile_definitions(CLEW_VERSION="${PROJECT_VERSION}")

clew_library(clew_cli
  SOURCES
    # These include CLI11, which takes seconds: they share one unity file.
    options/arguments.cpp
    options/config.cpp
    options/option_set.cpp
    options/option_table.cpp
    options/parse_error.cpp
    options/plugin_options.cpp

    cache.cpp
    status/ci.cpp
    deliver.cpp
    error_exit.cpp
    status/hook.cpp
    images.cpp
    interrupts.cpp
    status/live_file.cpp
    options/chosen_plugins.cpp
    options/chosen_system.cpp
    options/existing_system.cpp
    options/isolation_option.cpp
    options/limit_options.cpp
    options/manual.cpp
    options/masked_options.cpp
    options/notify.cpp
    options/quantities.cpp
    options/shipped_systems.cpp
    options/ssh_options.cpp
    options/tested_options.cpp
    output.cpp
    preflight.cpp
    status/progress.cpp
    recorded_violation.cpp
    redacted_run.cpp
    run_loop.cpp
    shell.cpp
    simulated/guest_environment.cpp
    simulated/guest_places.cpp
    simulated/input_hashes.cpp
    simulated/lab_fallback.cpp
    simulated/observer_link.cpp
    simulated/simulated_options.cpp
    simulated/simulated_run.cpp
    simulated/timer_check.cpp
    test_run.cpp
    test_runs.cpp
    exam_comment.cpp
    status/violation_news.cpp
    options/access_options.cpp
    options/keep_options.cpp
  LATER
    bundle.cpp
    catalogue.cpp
    check/check_file.cpp
    check/check_hints.cpp
    check/check_long_file.cpp
    check/check_steps.cpp
    check/check_workload.cpp
    check/large_transactions.cpp
    check/long_messaging.cpp
    check/packed_check.cpp
    exported_history.cpp
    options/completion.cpp
    options/recorded_arguments.cpp
    options/run_command.cpp
    check/proofs.cpp
    check/quick_checks.cpp
    options/whereabouts.cpp
    simulated/changed_inputs.cpp
    simulated/exact_replay.cpp
    ssh_doctor.cpp
    toml_doctor.cpp
    check/transaction_models.cpp
  USES clew_analysis clew_run tomlplusplus)
set(systems ${PROJECT_SOURCE_DIR}/harness/systems)
set(examples ${systems}/described/example)
clew_embed_texts(clew_cli shipped_files ${systems}/cassandra/* ${systems}/kafka/* ${systems}/maelstrom/* ${systems}/mongodb/*
  ${systems}/patroni/* ${systems}/rabbitmq/* ${systems}/ratis/* ${systems}/examples/clew_client.py ${examples}/postgres* ${examples}/pysyncobj* ${examples}/redis-cluster.toml)
target_link_libraries(clew_cli_all
  PUBLIC clew_described clew_doctor clew_messaging clew_model_command clew_models clew_reports_all clew_sim clew_ssh
    clew_transactions
  PRIVATE LibArchive::LibArchive)
# Apart, because the engines and the SSH agent each have a `Call`, which one unity file cannot hold.
clew_library(clew_model_command SOURCES check/model_command.cpp check/model_process.cpp USES clew_custom_model clew_node)
clew_library(clew_ssh_access PLUGINS SOURCES ssh_access.cpp USES clew_ssh)

add_subdirectory(serve)
