clew_library(clew_oracles HOT PLUGINS
  SOURCES
    activity.cpp
    assertions.cpp
    api_checks.cpp compacted_reads.cpp kept_revisions.cpp
    completion.cpp
    connectivity.cpp
    dead_keys.cpp
    excuses.cpp
    final_reads.cpp
    lease_expiry.cpp
    log_quote.cpp
    majority_progress.cpp
    joins.cpp
    node_stalls.cpp
    overload.cpp
    power_losses.cpp
    progress.cpp
    rejections.cpp
    rejoin.cpp
    revisions.cpp
    scanning_oracle.cpp
    silences.cpp
    trial_requests.cpp
  LATER
    timestamps.cpp
  USES clew_checkers)
