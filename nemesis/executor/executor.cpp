#include "nemesis/executor/executor.h"

#include <signal.h>

#include <algorithm>
#include <utility>

#include "harness/capabilities/code_stalls.h"
#include "harness/capabilities/groups.h"
#include "harness/error.h"
#include "harness/fault_state/awaits_writes.h"
#include "harness/fault_state/round_step.h"
#include "harness/roles.h"
#include "harness/secrets/redact.h"
#include "harness/util/polling.h"
#include "harness/util/text.h"
#include "nemesis/ends_by_itself.h"
#include "nemesis/progress_wait.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr auto inject_patience = std::chrono::seconds(5);
constexpr Nanos leader_patience = std::chrono::seconds(3);  // For one to be elected.
constexpr Nanos step_patience = std::chrono::milliseconds(500);
constexpr auto heal_patience = std::chrono::seconds(10);
constexpr Nanos heal_evidence_patience = std::chrono::seconds(5);
constexpr int heal_tries = 3;

Nanos next_look(Nanos began, Nanos now) { return now + poll_pause(look_every, now - began); }

// What a fault cannot tell is no evidence, and no reason not to heal it.
template <class Look>
Evidence look_safely(const Look& look) {
  try {
    return look();
  } catch (const std::exception& e) {
    return {.text = std::string("cannot be determined: ") + e.what()};
  }
}

// "" when it went well.
template <class Step>
std::string failure_of(const Step& step) {
  try {
    step();
    return {};
  } catch (const std::exception& e) { return *e.what() != '\0' ? e.what() : "unknown error"; }
}

const HitsLater* if_it_hits_later(const Fault& fault) {
  const auto* face = dynamic_cast<const HitsLater*>(&fault);
  return face != nullptr && face->hits_later() ? face : nullptr;
}

bool aims_at_leader(const FaultRecord& plan) {
  const TargetParts target(plan.target);
  return target.has("leader") || target.has("follower");
}

// Until when inject() may take. What needs a leader waits for one, rather than being lost; nor is a
// short step of a scenario lost, and all that waits for it, because the machine is busy.
Nanos latest_start(const FaultRecord& plan, const Fault& fault, const Arena& arena) {
  if (plan.planned_heal == never) return never;
  const double time = static_cast<double>((plan.planned_heal - plan.due).count());
  return plan.due + Nanos(static_cast<std::int64_t>(time * fault.inject_share())) +
         (aims_at_leader(plan) ? arena.stretched(leader_patience) : Nanos{0}) +
         (round_of(plan).empty() ? Nanos{0} : step_patience);
}

}  // namespace

std::vector<std::string> heal_everything(Arena& arena, const std::vector<std::string>& killed,
                                         const std::vector<std::string>& replaced) {
  std::vector<std::string> problems;
  const auto note = [&](const std::string& what, const std::string& error) {
    if (!error.empty()) problems.push_back(what + ": " + error);
  };
  if (Network* network = arena.cluster.network())
    note("links could not be healed", failure_of([&] { network->remove_all(); }));
  for (const Node& node : arena.cluster.nodes()) {
    note("the disk of " + node.name + " could not be healed", failure_of([&] {
           if (Disk* disk = arena.cluster.disk(node)) disk->set({});
         }));
    note(node.name + " could not be woken",
         failure_of([&] { arena.cluster.signal(node, SIGCONT); }));
    if (contains(replaced, node.name)) continue;
    for (const Node& server : arena.cluster.servers(node)) {
      ProcessStatus found;
      note(server.text() + " could not be started again", failure_of([&] {
             found = arena.cluster.status(server);
             if (found.life == Life::gone) arena.system.start(arena.cluster, server);
           }));
      // The faults have put back what they took down: this is a crash, or a heal that failed.
      if (found.life == Life::gone &&
          !(found.ending == "killed by SIGKILL" && contains(killed, node.name)))
        note(server.text() + found_dead, found.ending);
    }
  }
  return problems;
}

FaultExecutor::FaultExecutor(Arena arena, FaultJournal& journal, std::function<Nanos()> now,
                             std::uint64_t seed, std::function<void(const FaultRecord&)> observer)
    : arena_(std::move(arena)),
      journal_(journal),
      now_(std::move(now)),
      seed_(seed),
      observer_(std::move(observer)),
      events_({}, now_, arena_.groups) {}

std::size_t FaultExecutor::add(const std::vector<FaultRecord>& faults) {
  std::unique_lock lock(mutex_);
  const std::size_t first = records_.size();
  for (const FaultRecord& fault : faults) {
    std::unique_ptr<Fault> made = make_fault(fault);
    entries_.emplace_back().fault = std::move(made);
    records_.push_back(fault);
  }
  lock.unlock();
  for (const FaultRecord& fault : faults) journal_.write(fault, "planned", now_());
  return first;
}

void FaultExecutor::choose_group(std::vector<FaultRecord>& round) const {
  if (arena_.groups == nullptr) return;
  std::string common;
  for (FaultRecord& step : round) {
    if (step.group.empty()) step.group = group_in_target(step.target, arena_.system);
    if (common.empty()) common = step.group;
  }
  if (common.empty()) common = arena_.groups->next_turn();
  for (FaultRecord& step : round)
    if (step.group.empty()) step.group = common;
}

void FaultExecutor::aim(std::size_t index, const std::string& group) {
  if (group.empty() || arena_.groups == nullptr) return;
  update(index, "", [&](FaultRecord& aimed) { aimed.group = group; });
  entry(index).arena.emplace(arena_).group = group;
  events_.aim(record(index).id, group);
  arena_.groups->aim_at(group);
}

// A fault outside a round follows the event or the fault that it has waited for.
std::string FaultExecutor::group_for(std::size_t index) const {
  const FaultRecord plan = record(index);
  for (const std::string& group :
       {plan.group, group_in_target(plan.target, arena_.system), entry(index).group,
        events_.group_of_fault(plan.on.names_fault() ? plan.on.match : plan.on.after),
        events_.group_of_fault(parse_hit_target(plan.target).value_or(HitTarget{}).id)})
    if (!group.empty()) return group;
  return arena_.groups->next_turn();
}

Arena& FaultExecutor::arena_of(std::size_t index) {
  std::optional<Arena>& own = entry(index).arena;
  return own ? *own : arena_;
}

void FaultExecutor::allow_for(Nanos failover) {
  constexpr Nanos::rep slowest = 10;
  *arena_.slowness = std::max(arena_.slowness->load(),
                              static_cast<int>(std::min(1 + failover / leader_patience, slowest)));
}

void FaultExecutor::make_due(std::size_t index, Nanos late) {
  update(index, "", [&](FaultRecord& changed) {
    changed.due = changed.planned + late;
    if (changed.planned_heal != never) changed.planned_heal += late;
  });
}

bool FaultExecutor::await_event(std::size_t index, const std::atomic<Nanos>& delay,
                                const std::stop_token& stop,
                                const std::function<bool()>& is_obsolete) {
  const FaultRecord plan = record(index);
  if (!entry(index).arena)
    aim(index, plan.group.empty() ? group_in_target(plan.target, arena_.system) : plan.group);
  std::optional<Event> event;
  Nanos late{};
  do {
    late = delay;
    const Nanos latest = plan.latest == never ? never : plan.latest + late;
    event = events_.await(index, Events::Edge::on, latest, stop);
  } while (!event && !stop.stop_requested() && late != delay.load());
  if (!event || (is_obsolete && is_obsolete())) {
    // No news where the run ends before its round.
    update(index, stop.stop_requested() && !round_of(plan).empty() ? "" : "failed",
           [&](FaultRecord& failed) {
             failed.error = "could not be applied: the event that it waited for did not occur: " +
                            sentence_of(plan.on);
           });
    return false;
  }
  const Nanos due = std::max(event->time + plan.on.delay, plan.planned);
  entry(index).key = event->key;
  entry(index).node = event->node;
  entry(index).group = event->group;
  update(index, "", [&](FaultRecord& changed) {
    changed.due = due;
    changed.cause = event->text;
    if (plan.lasts != never) changed.planned_heal = due + plan.lasts;
  });
  return sleep_until(due, stop);
}

void FaultExecutor::leave_out(std::size_t index, const std::string& why) {
  update(index, "failed", [&](FaultRecord& out) { out.error = "left out: " + why; });
}

void FaultExecutor::execute(std::size_t index, const std::stop_token& stop,
                            std::function<Nanos()> next_due) {
  if (record(index).looks_first) look_before(index, stop);
  if (frozen_) return;
  if (record(index).looks_first && stop.stop_requested()) return;
  const Nanos now = now_();
  if (now >= left_out_from_ && !effects_of(record(index)).observes_only)
    return leave_out(index, "the run goes on without further faults");
  if (now >= latest_start(record(index), *entry(index).fault, arena_))
    return leave_out(index, "the one before it had taken too long");
  // It would hide what the other one has more time for.
  if (overtime_ > 0) return leave_out(index, "another one was not done yet");
  entry(index).next_due = std::move(next_due);
  const bool applied = inject(index);
  events_.settled(index, Events::Edge::on);
  if (applied) watch(index, stop);
  if (!frozen_) heal(index);  // Also what got half way.
  events_.settled(index, Events::Edge::until);
  entry(index).next_due = nullptr;
}

void FaultExecutor::look(const std::stop_token& stop) {
  Nanos since{};
  inspect([&](const std::vector<FaultRecord>& all) {
    for (const FaultRecord& it : all)
      if (it.applied != never && !effects_of(it).observes_only)
        since = std::max(since, it.healed == never ? it.applied : it.healed);
  });
  const Nanos began = now_();
  ++looking_;
  while (!frozen_ && owes_service_(since) && sleep_until(next_look(began, now_()), stop)) {}
  --looking_;
}

// The fault keeps its length.
void FaultExecutor::look_before(std::size_t index, const std::stop_token& stop) {
  const Nanos began = now_();
  look(stop);
  update(index, "", [waited = now_() - began](FaultRecord& changed) {
    changed.due += waited;
    if (changed.planned_heal != never) changed.planned_heal += waited;
  });
}

Order FaultExecutor::order_of(std::size_t index, const FaultRecord& plan) const {
  Order order{
      .id = plan.id, .kind = plan.kind, .target = target_at(plan.target, entry(index).node)};
  // Who was just elected is hit before all others know of it.
  const std::string elected = plan.on.event == trigger_event::leader ? entry(index).node : "";
  if (plan.target == "leader" && is_target(entry(index).fault->targets(), elected, {}))
    order.target = elected;
  const auto target = parse_hit_target(plan.target);
  if (!target) return order;
  const std::vector<std::string> hit = events_.hit_by(target->id);
  if (hit.empty()) throw HarnessError(target->id + " has hit no node");
  order.target.clear();
  for (const Node& node : store_nodes(arena_.system, arena_.cluster))
    if (target->others != (std::find(hit.begin(), hit.end(), node.name) != hit.end()))
      order.target += (order.target.empty() ? "" : "+") + node.name;
  return order;
}

bool FaultExecutor::inject(std::size_t index) {
  if (arena_.groups != nullptr) aim(index, group_for(index));
  const FaultRecord plan = record(index);
  const Deadline deadline =
      Clock::now() + std::clamp<Nanos>(latest_start(plan, *entry(index).fault, arena_) - now_(),
                                       Nanos{0}, arena_.stretched(inject_patience));
  // A stream for each: what one fault met does not change what the next one draws.
  Rng rng = Rng::stream(seed_, "fault " + plan.id);
  Value hit;
  const std::string leader = events_.leader_now(plan.group);
  const std::string error = failure_of([&] {
    Order order = order_of(index, plan);
    order.key = entry(index).key;
    hit = entry(index).fault->inject(arena_of(index), order, rng, deadline);
  });
  const Nanos applied = now_();
  if (!error.empty()) {
    hit = entry(index).fault->partly_hit();  // Not in update(), which holds the mutex.
    update(index, "failed", [&](FaultRecord& failed) {
      failed.error = "could not be applied: " + error;
      failed.hit = std::move(hit);
    });
    return false;
  }
  update(index, "applied", [&](FaultRecord& changed) {
    changed.applied = applied;
    // It lasts as long as planned, however long it waited for a leader.
    if (aims_at_leader(plan) && plan.planned_heal != never)
      changed.planned_heal += applied - plan.due;
    changed.leader = leader;
    changed.hit = std::move(hit);
  });
  if (if_it_hits_later(*entry(index).fault) == nullptr) events_.applied(record(index));
  return true;
}

// Until it is time to heal. The evidence is looked at once more right before:
// by then it tells the whole story ("1,204 frames dropped").
void FaultExecutor::watch(std::size_t index, const std::stop_token& stop) {
  bool seen = false;
  const HitsLater* late = if_it_hits_later(*entry(index).fault);
  const auto look = [&](bool last) {
    const Evidence evidence =
        look_safely([&] { return entry(index).fault->verify(arena_of(index)); });
    if (!evidence.holds && (seen || !last)) return;
    update(index, evidence.holds && !seen ? "verified" : "", [&](FaultRecord& changed) {
      changed.verified = evidence.holds;
      changed.evidence = evidence.text;
      if (late != nullptr && evidence.holds) changed.hit = late->hit_so_far();
    });
    if (late != nullptr && evidence.holds && !seen) {
      FaultRecord told = record(index);
      told.applied = now_();
      events_.applied(told);
    }
    seen = seen || evidence.holds;
  };
  const Nanos began = now_();
  do { look(false); } while (!seen && !await_heal(index, next_look(began, now_()), stop));
  const auto* task = dynamic_cast<const EndsByItself*>(entry(index).fault.get());
  if (seen && (task == nullptr || !task->ends_by_itself())) await_heal(index, never, stop);
  if (arena_.groups != nullptr && awaits_writes(record(index))) await_groups(stop);
  entry(index).has_stalled = !await_done(index, stop) &&
                             entry(index).fault->overtime() >= ProgressWait::in_partial_network;
  // What lasts until another fault is healed shares that one's overtime.
  const auto is_awaited = [&] { return !events_.await(index, Events::Edge::until, now_(), stop); };
  if (record(index).until.event == trigger_event::healed)
    while (overtime_ > 0 && is_awaited() && sleep_until(now_() + look_every, stop)) {}
  look(true);
}

// A fault hits nodes, and so all their groups. The writes of one say nothing about the others.
void FaultExecutor::await_groups(const std::stop_token& stop) {
  const Nanos began = now_();
  ++looking_;
  while (!frozen_ && arena_.groups->owe_service() && sleep_until(next_look(began, now_()), stop)) {}
  --looking_;
}

// False if its overtime ran out.
bool FaultExecutor::await_done(std::size_t index, const std::stop_token& stop) {
  Fault& fault = *entry(index).fault;
  const Nanos began = now_(), latest = began + fault.overtime();
  const auto done = [&] {
    try {
      return fault.is_done(arena_of(index));
    } catch (const std::exception&) { return false; }
  };
  if (done()) return true;
  ++overtime_;
  while (now_() < latest && !done() && sleep_until(next_look(began, now_()), stop)) {}
  --overtime_;
  return now_() < latest;
}

// True when it is time to heal: the clock says so, or what was to end it, or a
// stop. False when `latest` came first.
bool FaultExecutor::await_heal(std::size_t index, Nanos latest, const std::stop_token& stop) {
  const FaultRecord plan = record(index);
  const Nanos until = std::min(latest, plan.planned_heal);
  if (plan.until.event.empty()) {
    if (!sleep_until(until, stop)) return true;
  } else if (const auto event = events_.await(index, Events::Edge::until, until, stop)) {
    update(index, "", [](FaultRecord& changed) { changed.saw_until = true; });
    sleep_until(std::min(plan.planned_heal, event->time + plan.until.delay), stop);
    return true;
  }
  return stop.stop_requested() || now_() >= plan.planned_heal;
}

void FaultExecutor::heal(std::size_t index) {
  if (record(index).applied != never) last_heal_ = now_();
  update(index, "", [now = now_()](FaultRecord& changed) { changed.healing = now; });
  if (std::exchange(entry(index).has_stalled, false)) on_stall_();
  const bool is_futile = is_quorum_lost_ && effects_of(record(index)).changes_membership;
  std::string error = is_futile ? "the cluster has lost its quorum" : "";
  const bool was_frozen = frozen_;
  for (int tries = 0; tries < heal_tries && !is_futile; ++tries) {
    error = failure_of([&] {
      entry(index).fault->heal(arena_of(index), Clock::now() + arena_.stretched(heal_patience));
    });
    if (error.empty() || (frozen_ && !was_frozen)) break;  // Frozen servers cannot help.
  }
  const Nanos healed = now_();
  if (record(index).applied != never) last_heal_ = healed;
  entry(index).unhealed = !error.empty();
  if (!error.empty()) {
    update(index, "failed", [&](FaultRecord& failed) {
      failed.error += (failed.error.empty() ? "" : "; ") + ("could not be healed: " + error);
    });
    return;
  }
  if (record(index).applied == never) {  // It failed, so nothing is in force.
    update(index, "", [&](FaultRecord& changed) { changed.healed = healed; });
    return journal_again(index, "failed");  // A later check must know how long the attempt took.
  }
  FaultRecord told = record(index);
  told.healed = healed;
  events_.healed(told);
  entry(index).healed = true;
  const Evidence evidence = await_healed(index);
  const HitsLater* late = if_it_hits_later(*entry(index).fault);
  update(index, "healed", [&](FaultRecord& changed) {
    changed.healed = healed;
    changed.verified_healed = evidence.holds;
    changed.heal_evidence = evidence.text;
    changed.heal_code = evidence.code;
    if (late != nullptr && changed.verified) changed.hit = late->hit_so_far();
    changed.spared = evidence.spared;
  });
}

// Not cut short by a stop: the last faults of a run are healed only then.
Evidence FaultExecutor::await_healed(std::size_t index) {
  const Nanos began = now_(), full_wait = began + arena_.stretched(heal_evidence_patience);
  const auto& next_due = entry(index).next_due;
  const Nanos give_up = next_due ? std::min(full_wait, next_due()) : full_wait;
  const std::stop_source nobody;
  while (true) {
    Evidence evidence =
        look_safely([&] { return entry(index).fault->verify_healed(arena_of(index)); });
    entry(index).hurried = !evidence.holds && give_up < full_wait;
    if (evidence.holds || now_() >= give_up) return evidence;
    sleep_until(next_look(began, now_()), nobody.get_token());
  }
}

// A second look, before heal_everything() could hide a heal that failed.
void FaultExecutor::verify_hurried_heals() {
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    if (!std::exchange(entry(i).hurried, false)) continue;
    const Evidence evidence =
        look_safely([&] { return entry(i).fault->verify_healed(arena_of(i)); });
    if (evidence.holds) record_late_evidence(i, evidence);
  }
}

// A request without a clear response may take effect at any time, so the member lists decide at the
// end.
void FaultExecutor::settle_failed_change(std::size_t index) {
  const FaultRecord change = record(index);
  if (change.error.empty() || change.hit.is_nil() || change.verified_healed ||
      !effects_of(change).changes_membership)
    return;
  const auto look = [&] { return entry(index).fault->verify_healed(arena_of(index)); };
  Evidence evidence = look_safely(look);
  if (!evidence.holds && !entry(index).unhealed) {
    heal(index);
    evidence = look_safely(look);
  }
  if (evidence.holds) record_late_evidence(index, evidence);
}

void FaultExecutor::record_late_evidence(std::size_t index, const Evidence& evidence) {
  update(index, "", [&](FaultRecord& changed) {
    changed.healed = std::min(changed.healed, now_());
    changed.verified_healed = true;
    changed.heal_evidence = "at the end of the load: " + evidence.text;
    changed.heal_code = evidence.code;
  });
  journal_again(index, "healed");
}

// The observer has heard of this event already.
void FaultExecutor::journal_again(std::size_t index, const std::string& event) {
  const std::string error = failure_of([&] { journal_.write(record(index), event, now_()); });
  const std::lock_guard lock(mutex_);
  if (!error.empty()) problems_.push_back(records_[index].id + " " + event + ": " + error);
}

bool FaultExecutor::sleep_until(Nanos when, const std::stop_token& stop) const {
  if (when == never) return clew::sleep_until(Deadline::max(), stop);
  for (Nanos now = now_(); now < when && !stop.stop_requested(); now = now_())
    sleep_for(when - now, stop);
  return !stop.stop_requested();
}

FaultExecutor::Entry& FaultExecutor::entry(std::size_t index) const {
  const std::lock_guard lock(mutex_);
  return entries_[index];
}

FaultRecord FaultExecutor::record(std::size_t index) const {
  const std::lock_guard lock(mutex_);
  return records_[index];
}

// No event: only remembered. A full disk or an observer that throws must not
// keep a fault from being healed in time: it is a problem to tell at the end.
void FaultExecutor::update(std::size_t index, std::string_view event,
                           const std::function<void(FaultRecord&)>& change) {
  FaultRecord copy;
  {
    const std::lock_guard lock(mutex_);
    FaultRecord& record = records_[index];
    change(record);
    // They may quote a server.
    for (std::string* text :
         {&record.cause, &record.evidence, &record.heal_evidence, &record.error})
      *text = redacted(*text);
    copy = record;
  }
  if (event.empty()) return;
  for (const std::string& error : {failure_of([&] { journal_.write(copy, event, now_()); }),
                                   failure_of([&] { observer_(copy); })}) {
    if (error.empty()) continue;
    const std::lock_guard lock(mutex_);
    problems_.push_back(copy.id + " " + std::string(event) + ": " + error);
  }
}

void FaultExecutor::freeze() {
  frozen_ = true;
  freezing_.request_stop();
  arena_.downs->freeze();  // Also for what a fault does by itself while it is in force.
  arena_.sleeps->freeze();
}

std::vector<std::string> FaultExecutor::heal_all() {
  verify_hurried_heals();
  std::vector<std::string> killed, replaced;  // By faults that a freeze has left in force.
  for (const FaultRecord& fault : records())
    if (fault.due != never && fault.healed == never && effects_of(fault).restarts_servers &&
        frozen_)
      std::ranges::copy(
          nodes_hit(fault.hit),
          std::back_inserter(effects_of(fault).changes_membership ? replaced : killed));
  std::vector<std::string> problems = heal_everything(arena_, killed, replaced);
  // What could not be healed while others were in force may be now.
  for (std::size_t i = 0; i < entries_.size(); ++i)
    if (entry(i).unhealed || (record(i).applied != never && record(i).healed == never)) heal(i);
  for (std::size_t i = 0; i < entries_.size() && !frozen_; ++i) settle_failed_change(i);
  const std::lock_guard lock(mutex_);
  problems.insert(problems.end(), problems_.begin(), problems_.end());
  problems_.clear();
  return problems;
}

void FaultExecutor::refute(const std::string& id, const std::string& why) {
  const std::lock_guard lock(mutex_);
  for (FaultRecord& fault : records_) {
    if (fault.id != id) continue;
    fault.verified = false;
    fault.evidence += "; but " + why;
    journal_.write(fault, "failed", now_());
  }
}

std::vector<FaultRecord> FaultExecutor::records() const {
  const std::lock_guard lock(mutex_);
  return records_;
}

}  // namespace clew
