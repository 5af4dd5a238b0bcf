# From a run's folder to its verdict, as a library call. Oracles need the effects that faults declare.
clew_library(clew_analysis
  SOURCES analysis.cpp assemble.cpp diagnose.cpp history_follower.cpp key_reads.cpp long_check.cpp
    history_source.cpp part_checks.cpp power_promise.cpp run_checker.cpp run_end.cpp run_evidence.cpp stored_run.cpp
    elections.cpp first_exception.cpp group_summaries.cpp kept_observations.cpp primaries.cpp split_brain.cpp
    node_events.cpp run_pass.cpp shown_responses.cpp stale_keys.cpp claims.cpp waived_keys.cpp
    claim_evidence.cpp earlier_exam.cpp
  HOT_SOURCES early_checks.cpp later_reads.cpp operation_kinds.cpp outcome_log.cpp stored_data_scan.cpp
    tally_scan.cpp
  USES clew_checks clew_faults clew_reports clew_schedule clew_system_tools clew_workloads)
