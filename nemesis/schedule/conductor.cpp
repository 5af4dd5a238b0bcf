#include "nemesis/schedule/conductor.h"

#include <signal.h>

#include <algorithm>
#include <map>
#include <utility>

#include "harness/error.h"
#include "harness/util/polling.h"
#include "harness/util/priority.h"
#include "nemesis/schedule/failed_steps.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr auto inject_patience = std::chrono::seconds(5);
constexpr Nanos leader_patience = std::chrono::seconds(3);              // For one to be elected.
constexpr Nanos recovery_patience = std::chrono::seconds(5);            // Between two rounds.
constexpr Nanos silence_patience = progress_limit + recovery_patience;  // Then it is a finding.
constexpr Nanos step_patience = std::chrono::milliseconds(500);
constexpr Nanos tolerated_delay = std::chrono::seconds(3);  // A minute has so much to spare.
constexpr auto heal_patience = std::chrono::seconds(10);
constexpr Nanos heal_evidence_patience = std::chrono::seconds(5);
constexpr Nanos look_every = std::chrono::milliseconds(10);
constexpr int heal_tries = 3;
constexpr std::size_t most_round_threads = 64;

// In the simulator, where each look costs real time, a long wait has fewer of them.
Nanos next_look(Nanos began, Nanos now) {
  return now + std::clamp((now - began) / 4, look_every, routine(look_every));
}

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

bool aims_at_leader(const FaultRecord& plan) {
  return !parse_hit_target(plan.target) && (plan.target.find("leader") != std::string::npos ||
                                            plan.target.find("follower") != std::string::npos);
}

// How long a cluster gets to recover: some seconds, and while it is stalled until that is a
// finding.
class RecoveryTime {
 public:
  explicit RecoveryTime(Nanos since) : since_(since), end_(since + recovery_patience) {}

  bool is_over(Nanos now, bool stalled) {
    if (stalled && now < since_ + silence_patience) end_ = now + recovery_patience;
    return now >= end_;
  }

 private:
  Nanos since_, end_;
};

bool is_first_round(const FaultRecord& plan) { return round_of(plan).ends_with("#1"); }

// Until when inject() may take. What needs a leader waits for one, rather than being lost; nor is a
// short step of a scenario lost, and all that waits for it, because the machine is busy.
Nanos latest_start(const FaultRecord& plan, const Fault& fault) {
  if (plan.planned_heal == never) return never;
  const double time = static_cast<double>((plan.planned_heal - plan.due).count());
  return plan.due + Nanos(static_cast<std::int64_t>(time * fault.inject_share())) +
         (aims_at_leader(plan) ? leader_patience : Nanos{0}) +
         (round_of(plan).empty() ? Nanos{0} : step_patience);
}

}  // namespace

std::vector<std::string> heal_everything(Arena& arena) {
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
    for (const Node& server : arena.cluster.servers(node)) {
      ProcessStatus found;
      note(server.text() + " could not be started again", failure_of([&] {
             found = arena.cluster.status(server);
             if (found.life == Life::gone) arena.system.start(arena.cluster, server);
           }));
      // The faults have put back what they took down: this is a crash, or a heal that failed.
      if (found.life == Life::gone) note(server.text() + " was found dead", found.ending);
    }
  }
  return problems;
}

Conductor::Conductor(Arena arena, std::vector<FaultRecord> schedule, Journal& journal,
                     std::function<Nanos()> now, std::uint64_t seed,
                     std::function<void(const FaultRecord&)> observer)
    : arena_(std::move(arena)),
      journal_(journal),
      now_(std::move(now)),
      seed_(seed),
      observer_(std::move(observer)),
      events_(schedule, now_),
      records_(std::move(schedule)) {
  for (const FaultRecord& fault : records_) {
    entries_.emplace_back().fault = make_fault(fault);
    in_rounds_ = in_rounds_ || !round_of(fault).empty();
    if (fault.latest != never) end_ = std::max(end_, fault.latest);
    if (fault.planned_heal != never) end_ = std::max(end_, fault.planned_heal);
  }
  deal_into_lanes();
  for (const FaultRecord& fault : records_) journal_.write(fault, "planned", now_());
}

// An entry goes behind those of its class that are over before it begins, as far
// as the plan can tell.
void Conductor::deal_into_lanes() {
  std::multimap<std::string, std::size_t> of_class;
  for (std::size_t i = 0; i < records_.size(); ++i) {
    const FaultRecord& fault = records_[i];
    auto [it, end] = of_class.equal_range(fault.fault);
    while (it != end && lanes_[it->second].free_at > fault.planned) ++it;
    const bool waits = !fault.on.event.empty();
    if (waits || it == end) {
      if (!waits) of_class.emplace(fault.fault, lanes_.size());
      lanes_.push_back({.records = {i}, .free_at = fault.planned_heal});
    } else {
      lanes_[it->second].records.push_back(i);
      lanes_[it->second].free_at = fault.planned_heal;
    }
  }
}

Conductor::~Conductor() {
  if (!threads_.empty() || !round_threads_.empty()) stop_and_heal();
}

void Conductor::start() {
  for (const Lane& lane : lanes_)
    threads_.emplace_back([this, &lane](const std::stop_token& stop) { play(lane, stop); });
}

void Conductor::play(const Lane& lane, const std::stop_token& stop) {
  raise_thread_priority();  // A fault that waits for an event races with what follows it.
  for (const std::size_t index : lane.records) {
    const bool due = await_turn(index, stop);
    if (due) play_one(index, stop);
    entry(index).over = true;
    if (!due) return;
  }
}

std::vector<FaultRecord> Conductor::play_round(std::vector<FaultRecord> round,
                                               const std::stop_token& stop) {
  std::size_t first = 0;
  {
    const std::lock_guard lock(mutex_);
    first = records_.size();
    for (const FaultRecord& fault : round) {
      std::unique_ptr<Fault> made = make_fault(fault);
      entries_.emplace_back().fault = std::move(made);
      records_.push_back(fault);
    }
  }
  events_.expect_round(round, first);
  for (const FaultRecord& fault : round) journal_.write(fault, "planned", now_());
  while (round_threads_.size() > most_round_threads) round_threads_.pop_front();
  std::vector<std::stop_source> stops;
  for (std::size_t i = 0; i < round.size(); ++i) {
    round_threads_.emplace_back(
        [this, index = first + i](const std::stop_token& own) { play({.records = {index}}, own); });
    stops.push_back(round_threads_.back().get_stop_source());
  }
  const auto stop_all = [&stops] {
    for (std::stop_source& each : stops) each.request_stop();
  };
  const std::stop_callback stopped(stop, stop_all), frozen(freezing_.get_token(), stop_all);
  for (bool over = false; !over;) {
    std::this_thread::sleep_for(look_every);
    over = true;
    for (std::size_t i = 0; i < round.size(); ++i) {
      over = entry(first + i).over && over;
      round[i] = record(first + i);
    }
    for (std::size_t i = 0; i < round.size(); ++i)
      if (waits_in_vain(round[i], round)) stops[i].request_stop();
  }
  return round;
}

bool Conductor::await_calm(Nanos pause, const std::stop_token& stop, Nanos quiet) {
  RecoveryTime time(now_());
  bool going_on = sleep_until(last_heal_.load() + pause, stop);
  while (going_on && !frozen_ && !has_recovered("", quiet) && !time.is_over(now_(), is_stalled()))
    going_on = sleep_until(now_() + look_every, stop);
  if (arena_.asker != nullptr && now_() >= next_straggler_wait_ &&
      !arena_.asker->all_answered_since(last_heal_))
    next_straggler_wait_ = now_() + recovery_patience;
  return going_on && !frozen_;
}

// Until the clock and the event that it waits for have come.
bool Conductor::await_turn(std::size_t index, const std::stop_token& stop) {
  const FaultRecord plan = record(index);
  // No upgrade may be put off until it is too late.
  if (plan.on.event.empty() && effects_of(plan).upgrades) {
    update(index, "", [](FaultRecord& changed) { changed.due = changed.planned; });
    return sleep_until(plan.planned, stop);
  }
  if (plan.on.event.empty()) {
    // Others may have waited for the cluster meanwhile.
    do {
      if (!await_time(plan, stop)) return false;
      if (in_rounds_) await_recovery(plan, stop);
    } while (now_() < plan.planned + late_.load());
    if (!round_of(plan).empty()) latest_round_ = plan.planned;
    update(index, "", [&, late = late_.load()](FaultRecord& changed) {
      changed.due = plan.planned + late;
      if (plan.planned_heal != never) changed.planned_heal = plan.planned_heal + late;
    });
    return !stop.stop_requested();
  }
  std::optional<Event> event;
  Nanos late{};
  do {
    late = late_;
    const Nanos latest = plan.latest == never ? never : plan.latest + late;
    event = events_.await(index, Events::Edge::on, latest, stop);
  } while (!event && !stop.stop_requested() && late != late_.load());
  const bool round_is_over = !round_of(plan).empty() && plan.planned < latest_round_.load();
  if (!event || round_is_over) {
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
  update(index, "", [&](FaultRecord& changed) {
    changed.due = due;
    changed.cause = event->text;
    if (plan.lasts != never) changed.planned_heal = due + plan.lasts;
  });
  return sleep_until(due, stop);
}

// Until it is due, which may become sooner meanwhile.
bool Conductor::await_time(const FaultRecord& plan, const std::stop_token& stop) {
  if (!sleep_until(plan.planned + std::min(late_.load(), tolerated_delay), stop)) return false;
  while (now_() < plan.planned + late_.load()) {
    if (is_first_round(plan)) catch_up(plan);
    if (!sleep_until(std::min(now_() + look_every, plan.planned + late_.load()), stop))
      return false;
  }
  return true;
}

// Or the last scenarios would never be played. Not for those that come again: the quiet between
// rounds is what shows their damage.
void Conductor::catch_up(const FaultRecord& plan) {
  const std::lock_guard lock(recovering_);
  if (!is_all_over_before(plan.planned) || !has_recovered(round_of(plan))) return;
  late_ = std::min(late_.load(), std::max(now_() - plan.planned, tolerated_delay));
}

bool Conductor::is_all_over_before(Nanos planned) const {
  const std::lock_guard lock(mutex_);
  return std::all_of(records_.begin(), records_.end(), [&](const FaultRecord& other) {
    return other.planned >= planned || other.healed != never || !other.error.empty();
  });
}

// A round in a cluster that is still busy with the one before shows nothing, and may keep it so for
// the whole run: it waits until that is over and changes succeed again. All that comes later comes
// as much later.
void Conductor::await_recovery(const FaultRecord& plan, const std::stop_token& stop) {
  const std::lock_guard lock(recovering_);
  const Nanos since = now_();
  if (since < plan.planned + late_.load() || plan.planned <= waited_for_) return;
  waited_for_ = plan.planned;
  RecoveryTime time(since);
  while (true) {
    const bool over = time.is_over(now_(), is_stalled());
    late_ = now_() - plan.planned;  // At once: who waits for an event gives up later.
    if (has_recovered(round_of(plan)) || (overtime_ == 0 && over)) return;
    if (!sleep_until(now_() + look_every, stop)) return;
  }
}

// Negative where none has succeeded yet, zero where nobody can tell.
Nanos Conductor::last_change() const {
  return arena_.asker == nullptr ? Nanos{0} : arena_.asker->last_change();
}

// No change has succeeded since the last heal, but for what may have been under way.
bool Conductor::awaits_change(Nanos quiet) const {
  const Nanos last = last_change(), healed = last_heal_;
  return last != Nanos{0} && healed != Nanos{0} && last < healed + quiet;
}

// Changes used to succeed, all is healed, and none does. The next fault might cure it, unseen.
bool Conductor::is_stalled() const {
  if (last_change() < Nanos{0} || !awaits_change(usual_quiet)) return false;
  const std::lock_guard lock(mutex_);
  return std::none_of(records_.begin(), records_.end(), [](const FaultRecord& other) {
    return other.applied != never && other.healed == never;
  });
}

bool Conductor::has_recovered(const std::string& round, Nanos quiet) const {
  if (awaits_change(quiet)) return false;
  const Nanos healed = last_heal_;
  if (last_change() != Nanos{0} && now_() < healed + straggler_wait_ &&
      now_() >= next_straggler_wait_ && !arena_.asker->all_answered_since(healed))
    return false;
  const std::lock_guard lock(mutex_);
  return std::none_of(records_.begin(), records_.end(), [&](const FaultRecord& other) {
    const bool under_way = other.due <= now_() && other.healing == never && other.error.empty();
    return under_way && round_of(other) != round;
  });
}

void Conductor::play_one(std::size_t index, const std::stop_token& stop) {
  if (frozen_) return;
  const FaultRecord plan = record(index);
  const bool late = now_() >= latest_start(plan, *entry(index).fault);
  // A round that has begun is played to its end.
  const bool too_late = late_.load() > Nanos{0} && plan.on.event.empty() && plan.due > end_;
  // What one is given more time for, others would hide.
  if (late || too_late || overtime_ > 0) {
    update(index, "failed", [&](FaultRecord& out) {
      out.error = late       ? "left out: the one before it had taken too long"
                  : too_late ? "left out: the rounds before it had taken all the time"
                             : "left out: another one was not done yet";
    });
    return;
  }
  const bool applied = inject(index);
  events_.settled(index, Events::Edge::on);
  if (applied) watch(index, stop);
  if (!frozen_) heal(index);  // Also what got half way.
  events_.settled(index, Events::Edge::until);
}

Order Conductor::order_of(std::size_t index, const FaultRecord& plan) const {
  Order order{
      .id = plan.id, .kind = plan.kind, .target = target_at(plan.target, entry(index).node)};
  // Who was just elected is hit before all others know of it.
  const std::string elected = plan.on.event == "leader" ? entry(index).node : "";
  if (plan.target == "leader" && is_target(entry(index).fault->targets(), elected, {}))
    order.target = elected;
  const auto target = parse_hit_target(plan.target);
  if (!target) return order;
  const std::vector<std::string> hit = events_.hit_by(target->id);
  if (hit.empty()) throw HarnessError(target->id + " has hit no node");
  order.target.clear();
  for (const Node& node : arena_.cluster.nodes())
    if (target->others != (std::find(hit.begin(), hit.end(), node.name) != hit.end()))
      order.target += (order.target.empty() ? "" : "+") + node.name;
  return order;
}

bool Conductor::inject(std::size_t index) {
  const FaultRecord plan = record(index);
  const Deadline deadline =
      Clock::now() + std::clamp<Nanos>(latest_start(plan, *entry(index).fault) - now_(), Nanos{0},
                                       inject_patience);
  // A stream for each: what one fault met does not change what the next one draws.
  Rng rng = Rng::stream(seed_, "fault " + plan.id);
  Value hit;
  const std::string leader = events_.leader_now();
  const std::string error = failure_of([&] {
    Order order = order_of(index, plan);
    order.key = entry(index).key;
    hit = entry(index).fault->inject(arena_, order, rng, deadline);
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
  events_.applied(record(index));
  return true;
}

// Until it is time to heal. The evidence is looked at once more right before:
// by then it tells the whole story ("1,204 frames dropped").
void Conductor::watch(std::size_t index, const std::stop_token& stop) {
  bool seen = false;
  const auto look = [&](bool last) {
    const Evidence evidence = look_safely([&] { return entry(index).fault->verify(arena_); });
    if (!evidence.holds && (seen || !last)) return;
    update(index, evidence.holds && !seen ? "verified" : "", [&](FaultRecord& changed) {
      changed.verified = evidence.holds;
      changed.evidence = evidence.text;
    });
    seen = seen || evidence.holds;
  };
  const Nanos began = now_();
  do { look(false); } while (!seen && !await_heal(index, next_look(began, now_()), stop));
  if (seen) await_heal(index, never, stop);
  await_done(*entry(index).fault, stop);
  // What lasts until another fault is healed shares that one's overtime.
  const auto is_awaited = [&] { return !events_.await(index, Events::Edge::until, now_(), stop); };
  if (record(index).until.event == "healed")
    while (overtime_ > 0 && is_awaited() && sleep_until(now_() + look_every, stop)) {}
  look(true);
}

void Conductor::await_done(Fault& fault, const std::stop_token& stop) {
  const Nanos latest = now_() + fault.overtime();
  const auto done = [&] {
    try {
      return fault.is_done(arena_);
    } catch (const std::exception&) { return false; }
  };
  if (done()) return;
  ++overtime_;
  while (now_() < latest && !done() && sleep_until(now_() + look_every, stop)) {}
  --overtime_;
}

// True when it is time to heal: the clock says so, or what was to end it, or a
// stop. False when `latest` came first.
bool Conductor::await_heal(std::size_t index, Nanos latest, const std::stop_token& stop) {
  const FaultRecord plan = record(index);
  const Nanos until = std::min(latest, plan.planned_heal);
  if (plan.until.event.empty()) {
    if (!sleep_until(until, stop)) return true;
  } else if (const auto event = events_.await(index, Events::Edge::until, until, stop)) {
    sleep_until(std::min(plan.planned_heal, event->time + plan.until.delay), stop);
    return true;
  }
  return stop.stop_requested() || now_() >= plan.planned_heal;
}

void Conductor::heal(std::size_t index) {
  if (record(index).applied != never) last_heal_ = now_();
  update(index, "", [now = now_()](FaultRecord& changed) { changed.healing = now; });
  std::string error;
  const bool was_frozen = frozen_;
  for (int tries = 0; tries < heal_tries; ++tries) {
    error = failure_of([&] { entry(index).fault->heal(arena_, Clock::now() + heal_patience); });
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
    return;
  }
  FaultRecord told = record(index);
  told.healed = healed;
  events_.healed(told);
  entry(index).over = true;
  const Evidence evidence = await_healed(index);
  update(index, "healed", [&](FaultRecord& changed) {
    changed.healed = healed;
    changed.verified_healed = evidence.holds;
    changed.heal_evidence = evidence.text;
    changed.heal_code = evidence.code;
  });
}

// Not cut short by a stop: the last faults of a run are healed only then.
Evidence Conductor::await_healed(std::size_t index) {
  const Nanos began = now_(), full_wait = began + heal_evidence_patience;
  Nanos give_up = full_wait;
  {
    const std::lock_guard lock(mutex_);
    const FaultRecord& mine = records_[index];
    for (const FaultRecord& other : records_)  // The next one of this class must not be late.
      if (mine.on.event.empty() && other.on.event.empty() && other.fault == mine.fault &&
          other.planned > mine.planned)
        give_up = std::min(give_up, other.planned + late_.load());
  }
  const std::stop_source nobody;
  while (true) {
    const Evidence evidence =
        look_safely([&] { return entry(index).fault->verify_healed(arena_); });
    entry(index).hurried = !evidence.holds && give_up < full_wait;
    if (evidence.holds || now_() >= give_up) return evidence;
    sleep_until(next_look(began, now_()), nobody.get_token());
  }
}

// A second look, before heal_everything() could hide a heal that failed.
void Conductor::verify_hurried_heals() {
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    if (!std::exchange(entry(i).hurried, false)) continue;
    const Evidence evidence = look_safely([&] { return entry(i).fault->verify_healed(arena_); });
    if (!evidence.holds) continue;
    update(i, "", [&](FaultRecord& changed) {
      changed.verified_healed = true;
      changed.heal_evidence = "at the end of the load: " + evidence.text;
      changed.heal_code = evidence.code;
    });
    // The observer has heard of this heal already.
    const std::string error = failure_of([&] { journal_.write(record(i), "healed", now_()); });
    const std::lock_guard lock(mutex_);
    if (!error.empty()) problems_.push_back(records_[i].id + " healed: " + error);
  }
}

bool Conductor::sleep_until(Nanos when, const std::stop_token& stop) const {
  if (when == never) return clew::sleep_until(Deadline::max(), stop);
  for (Nanos now = now_(); now < when && !stop.stop_requested(); now = now_())
    sleep_for(when - now, stop);
  return !stop.stop_requested();
}

Conductor::Entry& Conductor::entry(std::size_t index) const {
  const std::lock_guard lock(mutex_);
  return entries_[index];
}

FaultRecord Conductor::record(std::size_t index) const {
  const std::lock_guard lock(mutex_);
  return records_[index];
}

// No event: only remembered. A full disk or an observer that throws must not
// keep a fault from being healed in time: it is a problem to tell at the end.
void Conductor::update(std::size_t index, std::string_view event,
                       const std::function<void(FaultRecord&)>& change) {
  FaultRecord copy;
  {
    const std::lock_guard lock(mutex_);
    change(records_[index]);
    copy = records_[index];
  }
  if (event.empty()) return;
  for (const std::string& error : {failure_of([&] { journal_.write(copy, event, now_()); }),
                                   failure_of([&] { observer_(copy); })}) {
    if (error.empty()) continue;
    const std::lock_guard lock(mutex_);
    problems_.push_back(copy.id + " " + std::string(event) + ": " + error);
  }
}

void Conductor::freeze() {
  frozen_ = true;
  freezing_.request_stop();
  arena_.downs->freeze();  // Also for what a fault does by itself while it is in force.
  arena_.sleeps->freeze();
  for (std::jthread& thread : threads_) thread.request_stop();
}

std::vector<std::string> Conductor::stop_and_heal() {
  for (std::jthread& thread : threads_) thread.request_stop();
  threads_.clear();  // Each heals what it has in force before it ends.
  round_threads_.clear();
  verify_hurried_heals();
  std::vector<std::string> problems = heal_everything(arena_);
  // What could not be healed while others were in force may be now.
  for (std::size_t i = 0; i < entries_.size(); ++i)
    if (entry(i).unhealed || (record(i).applied != never && record(i).healed == never)) heal(i);
  const std::lock_guard lock(mutex_);
  problems.insert(problems.end(), problems_.begin(), problems_.end());
  problems_.clear();
  return problems;
}

std::vector<FaultRecord> Conductor::records() const {
  const std::lock_guard lock(mutex_);
  return records_;
}

}  // namespace clew
