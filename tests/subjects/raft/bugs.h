#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace raft {

// Mistakes that others have made in their Raft, to be made on demand: `clew-raft --bug=M4`. Each is
// one row here and one `if` where it is made.
enum class Bug : std::uint8_t {
  none,
  commits_old_terms,
  forgets_votes,
  answers_before_sync,
  reads_alone,
  reads_before_first_commit,
  reads_before_apply,
  lease_from_answer,
  late_answers_confirm,
  commits_alone,
  appends_anywhere,
  cuts_what_fits,
  commits_unchecked_log,
  sent_is_received,
  votes_for_stale_logs,
  keeps_old_votes,
  leads_on_in_new_terms,
  steps_down_later,
  applies_twice,
  snapshot_without_sessions,
  snapshot_without_state,
  snapshot_ahead_of_state,
  changes_members_too_early,
  changes_members_twice_at_once,
  successors_need_no_log,
  votes_unsynced,
  compares_too_early,
  followers_do_not_compare,
  followers_read_alone,
  drops_damaged_tail,
  never_steps_back,
  leads_without_majority,
  keeps_torn_tail,
  restarts_with_first_members,

  no_failover,
  no_failover_after_kill,
  no_failover_after_cut,
  no_failover_after_pause,
  no_vote_count,
  no_replication,
  no_read_index,
  no_compare,
  no_persistence,
  no_recovery,
  no_torn_write_recovery,
  no_catch_up,
  no_snapshot_transfer,
  no_state_for_new_members,
  no_reconnect,
  no_disconnect_handling,
  no_leader_check,
  needs_all_nodes,
  needs_one_follower,
  no_follower_fsync,
  ignores_write_errors,
  restart_loses_deletes,
  restart_cuts_values,
  second_restart_loses_all,
  votes_twice,
  followers_compare_alone,
  no_truncation,
  snapshot_keeps_deleted,
  add_fails,
  ignores_removals,
  waits_for_wall_clock,
  expires_by_wall_clock,
  lease_on_wall_clock,
  no_connection_timeout,
  fails_pending_writes,
  orders_by_wall_clock,
};

struct BugInfo {
  Bug bug;
  std::string_view id;
  std::string_view what;
};

inline constexpr std::array bugs{
    BugInfo{
        Bug::commits_old_terms, "M1",
        "a leader commits entries of earlier terms by counting, not by one of its own behind them"},
    BugInfo{Bug::forgets_votes, "M2", "term and vote are not saved"},
    BugInfo{Bug::answers_before_sync, "M3", "a node answers before its disk has what it says"},
    BugInfo{Bug::reads_alone, "M4", "a leader reads without asking whether it still leads"},
    BugInfo{Bug::reads_before_first_commit, "M5",
            "a new leader reads before it has committed anything, so it does not know what is"},
    BugInfo{Bug::reads_before_apply, "M6", "a read does not wait until its index is applied"},
    BugInfo{Bug::lease_from_answer, "M7",
            "a lease to read begins when the answers come, not when they were asked for"},
    BugInfo{Bug::late_answers_confirm, "M8",
            "a read is confirmed by the answer to any heartbeat, also to one that was sent before"},
    BugInfo{Bug::commits_alone, "M9", "a leader commits what only it has"},
    BugInfo{Bug::appends_anywhere, "M10",
            "a follower appends without looking at the term of the entry before"},
    BugInfo{Bug::cuts_what_fits, "M11",
            "a late append cuts off what came after it, although it all fits"},
    BugInfo{Bug::commits_unchecked_log, "M12",
            "a follower commits as far as the leader did, although its log does not fit yet"},
    BugInfo{Bug::sent_is_received, "M13",
            "any answer of a follower counts for all that was sent to it, also what is under way"},
    BugInfo{Bug::votes_for_stale_logs, "M14",
            "a vote goes to whoever asks first, however old its log"},
    BugInfo{Bug::keeps_old_votes, "M15", "votes of earlier elections count"},
    BugInfo{Bug::leads_on_in_new_terms, "M16",
            "a leader that hears of a later term takes it over, and leads on"},
    BugInfo{
        Bug::steps_down_later, "M17",
        "a leader that hears of a later term takes it over at once, but steps down a little later"},
    BugInfo{Bug::applies_twice, "M18", "a command that was sent again is applied again"},
    BugInfo{Bug::snapshot_without_sessions, "M19",
            "a snapshot does not tell which commands were applied, so they can be again"},
    BugInfo{Bug::snapshot_without_state, "M20",
            "who is sent a snapshot goes on behind it, but with its old values"},
    BugInfo{Bug::snapshot_ahead_of_state, "M21",
            "a snapshot is labelled with the last committed index, though less was applied"},
    BugInfo{Bug::changes_members_too_early, "M22",
            "a new leader changes the members before it knows whether another change is committed"},
    BugInfo{Bug::changes_members_twice_at_once, "M23",
            "the members change again while the last change is under way"},
    BugInfo{Bug::successors_need_no_log, "M24",
            "whom a leader names as its successor is voted for, however old its log"},
    BugInfo{Bug::votes_unsynced, "M25", "term and vote are written, but not synced"},
    BugInfo{Bug::compares_too_early, "M26",
            "a swap compares when it is asked for, not when it is done"},
    BugInfo{Bug::followers_do_not_compare, "M27", "only the leader compares before it swaps"},
    BugInfo{Bug::followers_read_alone, "M29", "a follower reads its own values, however old"},
    BugInfo{Bug::drops_damaged_tail, "M30",
            "a journal with a damaged record is read up to there, though more was promised"},
    BugInfo{Bug::never_steps_back, "M31",
            "a leader does not go back to where a follower's log ends, and sends what cannot fit"},
    BugInfo{Bug::leads_without_majority, "M32",
            "a leader that no majority answers leads on, and who hears it votes for nobody else"},
    BugInfo{Bug::keeps_torn_tail, "M33",
            "a restart skips a torn write but does not cut it off, so new records follow it"},
    BugInfo{Bug::restarts_with_first_members, "M34",
            "a restart takes the members from the command line, not from the snapshot"},
};

// Builds that lack a whole mechanism: `clew-raft --bug=no-fsync`. A default test must fail each.
inline constexpr std::array missing_mechanisms{
    BugInfo{Bug::no_failover, "no-failover", "only the first member ever stands for election"},
    BugInfo{Bug::no_failover_after_kill, "no-failover-after-kill",
            "followers wait for a leader whose port refuses connections"},
    BugInfo{Bug::no_failover_after_cut, "no-failover-after-cut",
            "followers wait for a leader that the network does not reach"},
    BugInfo{Bug::no_failover_after_pause, "no-failover-after-pause",
            "followers wait for a leader that accepts connections but does not respond"},
    BugInfo{Bug::no_vote_count, "no-vote-count", "a candidate leads, whatever the votes"},
    BugInfo{Bug::no_replication, "no-replication", "each node is a cluster of its own"},
    BugInfo{Bug::commits_alone, "no-commit-quorum", "a leader commits what only it has"},
    BugInfo{Bug::no_read_index, "no-read-index", "each node serves reads from its own state"},
    BugInfo{Bug::no_compare, "no-compare", "a CAS writes whatever the value is"},
    BugInfo{Bug::answers_before_sync, "no-fsync", "no write to the journal is synced"},
    BugInfo{Bug::no_persistence, "no-persistence", "nothing is written to the journal"},
    BugInfo{Bug::no_recovery, "no-recovery", "a server does not start if it has a journal"},
    BugInfo{Bug::no_torn_write_recovery, "no-torn-write-recovery",
            "a server does not start if its last write is incomplete"},
    BugInfo{Bug::no_catch_up, "no-catch-up", "a follower never gets the entries that it missed"},
    BugInfo{Bug::no_snapshot_transfer, "no-snapshot-transfer",
            "a follower that needs a snapshot gets nothing"},
    BugInfo{Bug::snapshot_without_state, "no-snapshot-restore",
            "a follower keeps its old values when it gets a snapshot"},
    BugInfo{Bug::no_state_for_new_members, "no-state-for-new-members",
            "a member that was added later ignores all earlier writes"},
    BugInfo{Bug::no_reconnect, "no-reconnect", "a lost connection to a peer is never made again"},
    BugInfo{Bug::no_disconnect_handling, "no-disconnect-handling",
            "a server panics when a peer closes its connection"},
    BugInfo{Bug::no_leader_check, "no-leader-check",
            "a leader reads its own state, and leads until it hears of a later term"},
    BugInfo{Bug::needs_all_nodes, "needs-all-nodes", "a leader commits only what every member has"},
    BugInfo{Bug::needs_one_follower, "needs-one-follower",
            "a leader commits only what the last of its followers has"},
    BugInfo{Bug::no_follower_fsync, "no-follower-fsync", "a follower does not sync its entries"},
    BugInfo{Bug::ignores_write_errors, "ignores-write-errors",
            "a node acknowledges what its disk has refused"},
    BugInfo{Bug::restart_loses_deletes, "restart-loses-deletes",
            "a restart skips the deletes in the journal"},
    BugInfo{Bug::restart_cuts_values, "restart-cuts-values",
            "a restart reads only the first 512 bytes of a value"},
    BugInfo{Bug::second_restart_loses_all, "second-restart-loses-all",
            "each restart but the first deletes the journal"},
    BugInfo{Bug::votes_for_stale_logs, "votes-for-any-log",
            "a node votes for a candidate however old its log is"},
    BugInfo{Bug::votes_twice, "votes-twice", "a node votes for every candidate of a term"},
    BugInfo{Bug::followers_read_alone, "followers-read-alone",
            "a follower serves reads from its own state"},
    BugInfo{Bug::followers_compare_alone, "followers-compare-alone",
            "a follower decides a CAS on its own state"},
    BugInfo{Bug::compares_too_early, "compares-early", "a CAS is a read, and then a write"},
    BugInfo{Bug::fails_pending_writes, "fails-pending-writes",
            "a node that does not lead refuses the writes that it still waits for"},
    BugInfo{Bug::no_truncation, "no-truncation", "a follower never drops conflicting entries"},
    BugInfo{Bug::snapshot_keeps_deleted, "snapshot-keeps-deleted",
            "a follower that installs a snapshot keeps the keys that it lacks"},
    BugInfo{Bug::add_fails, "add-fails", "no member can be added"},
    BugInfo{Bug::ignores_removals, "ignores-removals",
            "a removal is acknowledged, but the member stays"},
    BugInfo{Bug::waits_for_wall_clock, "waits-for-wall-clock",
            "a node takes no write while its wall clock is behind a time that it has shown"},
    BugInfo{Bug::orders_by_wall_clock, "orders-by-wall-clock",
            "a write is acknowledged but dropped if its key has a later one by the wall clock"},
    BugInfo{Bug::expires_by_wall_clock, "expires-by-wall-clock",
            "all values expire when the wall clock skips ten minutes"},
    BugInfo{Bug::lease_on_wall_clock, "lease-on-wall-clock",
            "the leader reads by a lease, and all timers use the wall clock"},
    BugInfo{Bug::no_connection_timeout, "no-connection-timeout",
            "a silent connection to a peer is never given up"},
};

inline constexpr std::array<std::span<const BugInfo>, 2> bug_tables{bugs, missing_mechanisms};

constexpr std::string_view id_of(Bug bug) {
  for (const auto& table : bug_tables)
    for (const BugInfo& each : table)
      if (each.bug == bug) return each.id;
  return {};
}

// The empty id is that of Bug::none.
constexpr std::optional<Bug> bug_with_id(std::string_view id) {
  for (const auto& table : bug_tables)
    for (const BugInfo& each : table)
      if (each.id == id) return each.bug;
  return id.empty() ? std::optional(Bug::none) : std::nullopt;
}

}  // namespace raft
