clew_library(clew_oracles PLUGINS
  SOURCES
    activity.cpp
    assertions.cpp
    api_checks.cpp compacted_reads.cpp
    completion.cpp
    connectivity.cpp
    dead_keys.cpp
    excuses.cpp
    final_reads.cpp
    lease_expiry.cpp
    ledger.cpp
    log_quote.cpp
    majority_progress.cpp
    joins.cpp
    overload.cpp
    power_losses.cpp
    progress.cpp
    rejections.cpp
    silences.cpp
    tolerance.cpp
    trial_requests.cpp
  HOT_SOURCES kept_revisions.cpp node_stalls.cpp rejoin.cpp revisions.cpp scanning_oracle.cpp
  LATER
    timestamps.cpp
  USES clew_checkers)
