# One run as a library call: the command line and the tests make the same.
clew_library(clew_run
  SOURCES
    available_faults.cpp
    baseline.cpp
    baseline_requests.cpp
    batched_reads.cpp
    child_crash_watch.cpp
    clean_up.cpp
    concessions.cpp
    cpu_wait_watch.cpp
    descriptor_watch.cpp
    disk_refusals.cpp
    crashed_servers.cpp
    exam_planning.cpp
    exit_watch.cpp
    fatal_message.cpp
    fault_limits.cpp
    feedback.cpp
    final_read_phase.cpp
    keepalive_stalls.cpp
    key_retries.cpp
    gaps.cpp
    kept_data.cpp
    last_words.cpp
    key_locator.cpp
    live_groups.cpp
    live_judge.cpp
    live_oracles.cpp
    live_service.cpp
    load_controller.cpp
    load_end.cpp
    load_fitting.cpp
    load_phase.cpp
    manual_recovery.cpp
    message_watch.cpp
    needed_lines.cpp
    operations.cpp
    read_retries.cpp
    replication_readiness.cpp
    restarter.cpp
    run.cpp
    run_schedule.cpp
    scheduler_times.cpp
    server_settings.cpp
    setup.cpp
     spec.cpp stack_dumps.cpp
    spared_files.cpp
    stall_watch.cpp
    start_faults.cpp
    steering.cpp steering_calibration.cpp steering_gaps.cpp steering_recovery.cpp
    steering_exam.cpp steering_restore.cpp
    unclaimed.cpp
    undecided_checks.cpp
    recovery.cpp
    survivors.cpp
    watchers.cpp
  HOT_SOURCES bounded_stream.cpp log_trimmer.cpp recorder.cpp runner.cpp
  USES clew_checks clew_lab clew_raft_traffic clew_schedule clew_secrets clew_system_tools clew_workloads)
