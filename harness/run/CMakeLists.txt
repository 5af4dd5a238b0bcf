# One run as a library call: the command line and the tests make the same.
clew_library(clew_run HOT JOINED
  SOURCES
    batched_reads.cpp
    bounded_stream.cpp
    calibrator.cpp
    cpu_wait_watch.cpp
    crash_state_check.cpp
    crash_trial.cpp
    exit_watch.cpp
    final_checks.cpp final_read_phase.cpp
    keepalive_stalls.cpp
    key_ledger.cpp
    gaps.cpp
    live_judge.cpp
    load_end.cpp
    load_phase.cpp
    load_relief.cpp
    log_trimmer.cpp
    manual_recovery.cpp
    leader_agreement.cpp
    member_agreement.cpp
    node_service.cpp
    operations.cpp
    raft_message_check.cpp
    read_retries.cpp
    recorder.cpp
    replica_reader.cpp
    replicas.cpp
    run.cpp
    run_schedule.cpp
    scenario_limits.cpp
    runner.cpp
    server_logs.cpp
    server_settings.cpp
    setup.cpp
    spec.cpp
    steering.cpp
    state_watch.cpp
    transfer_check.cpp
    recovery.cpp
  USES clew_lab clew_oracles clew_raft_safety clew_raft_traffic clew_schedule clew_secrets clew_system_tools clew_workloads)
