clew_library(clew_oracles HOT JOINED PLUGINS
  SOURCES
    activity.cpp
    assertions.cpp
    api_checks.cpp compacted_reads.cpp kept_revisions.cpp
    alarm_search.cpp
    completion.cpp
    connectivity.cpp
    crash_states.cpp
    crashes.cpp
    dead_keys.cpp
    equal_members.cpp
    excuses.cpp
    final_reads.cpp
    lease_expiry.cpp
    majority_progress.cpp
    joins.cpp
    member_lists.cpp
    node_stalls.cpp
    one_leader.cpp
    overload.cpp
    power_losses.cpp
    progress.cpp
    raft_messages.cpp
    rejections.cpp
    rejoin.cpp
    replica_reads.cpp
    revisions.cpp
    scanning_oracle.cpp
    server_health.cpp
    silences.cpp
    transfers.cpp
    trial_requests.cpp
  LATER
    timestamps.cpp
  USES clew_checkers clew_store)
