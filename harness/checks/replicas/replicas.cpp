#include "harness/checks/replicas/replicas.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/capabilities/groups.h"
#include "harness/checks/replicas/equal_members.h"
#include "harness/checks/replicas/replica_reads.h"
#include "harness/error.h"
#include "harness/roles.h"
#include "harness/secrets/redact.h"
#include "harness/store/run_journals.h"
#include "harness/util/polling.h"
#include "harness/verbs.h"
#include "nemesis/election.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

// During the load: at most 80 reads a second.
constexpr std::size_t sample_size = 32;
constexpr Nanos sample_gap = std::chrono::milliseconds(400);
constexpr Nanos sample_timeout = std::chrono::milliseconds(600);
constexpr Nanos routine_interval = std::chrono::seconds(2);
constexpr Nanos request_poll = std::chrono::milliseconds(50);
constexpr Nanos request_lifetime = std::chrono::seconds(5);
constexpr Nanos recovery_delay = std::chrono::milliseconds(200);

// At the end.
constexpr Nanos end_phase_limit = std::chrono::seconds(12);
constexpr Nanos time_per_node = std::chrono::seconds(2);
constexpr Nanos sweep_time = std::chrono::milliseconds(500);
constexpr Nanos longest_sweep = std::chrono::milliseconds(1200);
constexpr Nanos head_start_timeout = std::chrono::milliseconds(100);
constexpr int max_failures_in_a_row = 2;  // Of elections: the system is too slow for the rest too.

bool keeps_cluster_idle(const FaultRecord& fault) {
  if (fault.applied == never || fault.healed != never) return false;
  const FaultEffects effects = effects_of(fault);
  return effects.pauses_writes || (effects.pauses_clients && fault.target == "all");
}

}  // namespace

void Replicas::start() {
  arena_.asker = run_.clients();
  const auto check_doubt = [this](const std::vector<SeenState>& seen) {
    run_.found(compare_members(seen, run_.faults()));
  };
  states_.emplace(
      setting_.cluster, setting_.system, run_.clock(),
      [this](const SeenState& seen) { run_.record(member_journal, seen); }, check_doubt,
      LoadPause{.is_allowed = [this] { return may_pause_clients(); },
                .set = [this](bool paused) { pause_clients(paused); }},
      run_.groups());
  reads_by_group_ =
      has_groups(arena_.system) && dynamic_cast<HasPrimary&>(arena_.system).maps_keys();
  reads_keys_ = can_read_keys();
  if (reads_keys_) thread_ = std::jthread([this](const std::stop_token& stop) { watch(stop); });
}

bool Replicas::can_read_keys() const {
  if (states_->compares_under_load() || store_nodes(arena_.system, arena_.cluster).size() < 2 ||
      !has_registers(setting_.verbs))
    return false;
  // A node may lead one group, and pass the reads of the others on.
  if (has_groups(arena_.system) && !reads_by_group_) return reader_.reads_locally();
  // A read that may be stale says nothing about the leader's replica.
  return reader_.reads_locally() ||
         (why_no_elections(arena_.system).empty() && !arena_.system.facts().leader_holds_no_data &&
          !arena_.system.promise(false).weaker());
}

bool Replicas::has_fault(bool (*fits)(const FaultRecord&)) const {
  return run_.test_faults([fits](const auto& faults) { return std::ranges::any_of(faults, fits); });
}

// Not while a client-pause fault is due either: resuming would undo it.
bool Replicas::may_pause_clients() const {
  if (stopped_ || arena_.asker == nullptr || arena_.asker->last_change() < Nanos{0}) return false;
  return !has_fault([](const FaultRecord& fault) {
    return fault.healed == never && fault.error.empty() &&
           (fault.applied != never || (fault.due != never && effects_of(fault).pauses_clients));
  });
}

void Replicas::pause_clients(bool paused) const {
  Asker& asker = *arena_.asker;
  for (int client = 0; client < asker.clients(); ++client) asker.pause(client, paused);
}

void Replicas::on(const OperationEvent& event) {
  if (reads_keys_) ledger_.see(event.op);
}

void Replicas::on(const FaultEvent& event) {
  const FaultRecord& fault = event.fault;
  if (fault.applied == never || fault.healed == never) return;
  if (const FaultEffects effects = effects_of(fault); effects.clients_only || effects.observes_only)
    return;
  for (const std::string& node : nodes_hit(fault.hit)) {
    states_->expect_recovery(node);
    if (reader_.reads_locally()) request({node, aimed_group()}, recovery_delay);
  }
}

void Replicas::on(const LeaderEvent& event) {
  if (event.is_from_log || reader_.reads_locally() || !reads_keys_) return;
  {
    const std::lock_guard lock(mutex_);
    // They are for earlier leaders.
    std::erase_if(requests_, [&](const auto& it) { return it.first.second == event.span.group; });
  }
  if (ledger_.position() > 0) request({event.span.node, event.span.group}, Nanos{0});
}

void Replicas::end_load() {
  stopped_ = true;
  thread_.request_stop();
}

std::string Replicas::aimed_group() const {
  if (!reads_by_group_) return {};
  const std::string aim = run_.groups()->aim();
  const std::vector<std::string> all = run_.groups()->names();
  return aim.empty() && !all.empty() ? all.front() : aim;
}

void Replicas::select(const std::string& group) {
  arena_.groups = group.empty() ? nullptr : run_.groups();
  arena_.group = group;
  reader_.select(arena_.groups, group);
}

void Replicas::request(const Replica& replica, Nanos delay) {
  const std::lock_guard lock(mutex_);
  const Deadline now = Clock::now();
  requests_.try_emplace(replica, Request{.due = now + delay}).first->second.expires =
      now + request_lifetime;
}

// The node that has waited longest. Its request goes to the back, in case this attempt fails.
std::optional<Replicas::Replica> Replicas::take_request() {
  const std::lock_guard lock(mutex_);
  const Deadline now = Clock::now();
  std::erase_if(requests_, [&](const auto& each) { return each.second.expires < now; });
  const auto next =
      std::ranges::min_element(requests_, {}, [](const auto& each) { return each.second.due; });
  if (next == requests_.end() || next->second.due > now) return std::nullopt;
  next->second.due = now;
  return next->first;
}

void Replicas::watch(const std::stop_token& stop) {
  const auto nodes = client_nodes(arena_.system, arena_.cluster);
  Deadline next_turn = Clock::now() + routine(routine_interval);
  for (std::size_t turn = 0; sleep_for(routine(request_poll), stop);) {
    if (reader_.reads_locally() && Clock::now() >= next_turn) {
      request({nodes[turn++ % nodes.size()].name, aimed_group()}, Nanos{0});
      next_turn = Clock::now() + routine(routine_interval);
    }
    // An examination writes a marker, which could cure what only an idle cluster shows.
    if (has_fault(keeps_cluster_idle)) continue;
    const std::optional<Replica> replica = take_request();
    if (!replica) continue;
    Examination examination;
    try {
      select(replica->second);
      if (replica->second.empty() ||
          std::ranges::count(replicas_of(arena_), replica->first, &Node::name) > 0)
        examination = reader_.examine(arena_.cluster.node(replica->first), sample_size,
                                      Clock::now() + sample_timeout, stop);
    } catch (const std::exception& e) { examination.error = e.what(); }
    if (examination.keys > 0) {
      record(examination);
      const std::lock_guard lock(mutex_);
      requests_.erase(*replica);
    }
    sleep_for(examination.keys > 0 ? sample_gap : sample_gap / 4, stop);
  }
}

void Replicas::record(const Examination& examination) {
  run_.record(examination_journal, examination);
  if (examination.keys > 0) examined_.insert(examination.node);
  if (examination.divergence) run_.found(check_replica_reads({examination}));
}

bool Replicas::examines() const {
  if (states_->compares()) return true;
  if (!reads_keys_ || ledger_.position() == 0) return false;
  if (reader_.reads_locally()) return true;
  // Elections take time, which a run without faults need not spend.
  return store_nodes(arena_.system, arena_.cluster).size() >= 3 &&
         has_fault([](const FaultRecord& fault) {
           return fault.applied != never && !effects_of(fault).clients_only;
         });
}

void Replicas::examine() {
  if (setting_.stop.stop_requested() || !examines()) return;
  run_.record(phase_journal, {run_.now(), RunPhase::comparison});
  run_.announce("comparing the members");
  thread_ = {};
  if (!states_->compares()) return read_each_replica();
  for (const std::string& problem :
       states_->compare_settled([this] { return run_.recovers(); }, setting_.stop))
    if (!setting_.stop.stop_requested()) run_.report(Incident::Kind::failed_check, problem);
}

void Replicas::finish(const std::stop_token& /*hurry*/) {
  thread_ = {};
  states_->stop();
}

void Replicas::read_each_replica() {
  const std::stop_token& stop = setting_.stop;
  const Deadline end = Clock::now() + end_phase_limit;
  if (reads_by_group_) read_other_groups(Clock::now() + end_phase_limit / 2);
  select(aimed_group());
  const std::vector<Node> nodes = leader_first();
  auto remaining = static_cast<std::int64_t>(nodes.size());
  int failures = 0;
  for (const Node& node : nodes) {
    if (stop.stop_requested()) break;
    const Nanos share = std::clamp(left(end) / remaining--, time_per_node, 2 * time_per_node);
    const bool has_time = failures < max_failures_in_a_row && left(end) > sweep_time;
    Examination examination = has_time
                                  ? examine_last(node, std::min(end, Clock::now() + share), stop)
                                  : Examination{.time = run_.now(),
                                                .node = node.name,
                                                .error = "the other nodes took all the time"};
    examination.error = redacted(examination.error);
    failures = examination.keys > 0 || reader_.reads_locally() ? 0 : failures + 1;
    record(examination);
    if (!examined_.contains(node.name))
      run_.report(reader_.reads_locally() && setting_.system.facts().witnesses == 0
                      ? Incident::Kind::failed_check
                      : Incident::Kind::skipped_check,
                  "the replica on " + node.name + " was not examined: " + examination.error,
                  node.name);
  }
}

// There is no time to elect each replica of each group, so without local reads only leaders are
// read.
void Replicas::read_other_groups(Deadline end) {
  for (const std::string& group : run_.groups()->names()) try {
      if (group == aimed_group() || !run_.groups()->gets_load(group)) continue;
      if (setting_.stop.stop_requested() || left(end) < sweep_time) return;
      select(group);
      for (const Node& node : reader_.reads_locally()
                                  ? replicas_of(arena_)
                                  : std::vector{find_leader(arena_, Clock::now() + sweep_time)})
        record(reader_.examine(node, sample_size, Clock::now() + sweep_time, setting_.stop));
    } catch (const HarnessError&) {
      continue;
    }  // The coverage counts the replicas that were missed.
}

Examination Replicas::examine_last(const Node& node, Deadline deadline,
                                   const std::stop_token& stop) {
  const Election election{.node = node, .owner = "replica-check", .write = [this](const Node& via) {
                            reader_.write_marker(via, Clock::now() + head_start_timeout);
                          }};
  Examination examination{.time = run_.now(), .node = node.name, .group = arena_.group};
  try {
    do {
      if (!reader_.reads_locally()) {
        const std::string obstacle = election.hold(arena_, deadline - sweep_time / 2);
        election.end(arena_);
        if (!obstacle.empty()) {
          examination.error = "it could not be made leader: " + obstacle;
          break;
        }
      }
      const Deadline read_until =
          reader_.reads_locally()
              ? deadline
              : Clock::now() + std::clamp(left(deadline), sweep_time, longest_sweep);
      examination = reader_.examine(node, 2 * KeyLedger::max_keys, read_until, stop);
    } while (examination.keys == 0 && left(deadline) > sweep_time && sleep_for(request_poll, stop));
  } catch (const std::exception& e) { examination.error = e.what(); }
  return examination;
}

// The current leader needs no election.
std::vector<Node> Replicas::leader_first() const {
  const auto all = client_nodes(arena_.system, arena_.cluster);
  std::vector<Node> nodes =
      reads_by_group_ ? replicas_of(arena_) : std::vector(all.begin(), all.end());
  if (reader_.reads_locally()) return nodes;
  try {
    const int leader = find_leader(arena_, Clock::now() + sweep_time).id;
    std::stable_partition(nodes.begin(), nodes.end(),
                          [&](const Node& node) { return node.id == leader; });
  } catch (const HarnessError&) { return nodes; }  // Each election will report it.
  return nodes;
}

}  // namespace clew
