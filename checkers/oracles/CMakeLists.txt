clew_library(clew_oracles PLUGINS
  SOURCES
    activity.cpp
    assertions.cpp
    api_checks.cpp compacted_reads.cpp
    completion.cpp
    connectivity.cpp
    dead_keys.cpp
    duties.cpp duty_scan.cpp
    errors.cpp
    fault_facts.cpp
    final_reads.cpp
    gray_failures.cpp
    lease_expiry.cpp
    listed_voters.cpp
    log_quote.cpp
    joins.cpp
    power_losses.cpp
    progress.cpp
    rejections.cpp
    rejoin.cpp
    trial_requests.cpp
  HOT_SOURCES
    error_shares.cpp kept_revisions.cpp quiet_time.cpp revisions.cpp scanning_oracle.cpp service_tracker.cpp
    unequal_nodes.cpp
  LATER
    timestamps.cpp
  USES clew_checkers clew_io)
