#include "nemesis/executor/events.h"

#include <algorithm>
#include <utility>

#include "harness/capabilities/groups.h"
#include "harness/error.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/nearest.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr auto settle_patience = std::chrono::seconds(2);

}  // namespace

Events::Events(const std::vector<FaultRecord>& schedule, std::function<Nanos()> now,
               const Groups* groups)
    : now_(std::move(now)), groups_(groups) {
  expect_round(schedule, 0);
}

void Events::expect_round(const std::vector<FaultRecord>& round, std::size_t first) {
  const std::lock_guard lock(mutex_);
  first_open_ = expectations_.size();
  acks_awaited_ = 0;
  invoked_.clear();
  for (std::size_t i = 0; i < round.size(); ++i) {
    for (const Edge edge : {Edge::on, Edge::until}) {
      const Trigger& trigger = edge == Edge::on ? round[i].on : round[i].until;
      if (trigger.event.empty()) continue;
      place_[{first + i, edge}] = expectations_.size();
      expect(round[i], trigger, edge);
    }
  }
}

void Events::expect(const FaultRecord& fault, const Trigger& trigger, Edge edge) {
  Expectation expectation{.trigger = trigger, .owner = fault.id, .edge = edge};
  if (trigger.has_pattern()) {
    (trigger.event == trigger_event::log ? wants_logs_ : wants_fsyncs_) = true;
    expectation.line.emplace(trigger.match, "fault " + fault.id);
  }
  if (edge == Edge::on) expectation.latest = fault.latest;
  if (trigger.event == trigger_event::ack) ++acks_awaited_;
  if (trigger.event == trigger_event::leader) wants_leaders_ = true;
  if (trigger.event == trigger_event::reached) wants_situations_ = true;
  if (trigger.event == trigger_event::file) wants_files_ = true;
  expectations_.push_back(std::move(expectation));
  fired_.emplace_back();
}

void Events::aim(const std::string& id, const std::string& group) {
  const bool gets_load = groups_->gets_load(group);
  const std::lock_guard lock(mutex_);
  aims_[id] = {group, gets_load};
}

std::string Events::group_of_fault(const std::string& id) const {
  const std::lock_guard lock(mutex_);
  const auto found = aims_.find(id);
  return found == aims_.end() ? "" : found->second.group;
}

// Under the recorder's lock, for every event of the history: the common case is a glance.
void Events::told(const Op& completion, bool changes) {
  if (acks_awaited_.load(std::memory_order_relaxed) == 0) return;
  if (completion.process == nemesis_process) return;
  const Nanos invoked = track_request(completion);
  if (completion.kind != Kind::ok) return;
  tell({.kind = "ack",
        .subject = completion.f,
        .node = completion.server(),
        .key = completion.key,
        .text = completion.f + (completion.key.empty() ? "" : " of " + completion.key) +
                " acknowledged by " + completion.server(),
        .time = completion.time,
        .changes = changes,
        .invoked = invoked,
        .home = completion.node,
        .group = groups_ == nullptr ? "" : groups_->group_of(completion.key)});
}

// When the request of `op` was sent; zero if that was before this round.
Nanos Events::track_request(const Op& op) {
  const std::lock_guard lock(mutex_);
  if (op.kind == Kind::invoke) return invoked_[op.process] = op.time;
  const auto open = invoked_.extract(op.process);
  return open ? open.mapped() : Nanos{0};
}

// Responses that were in flight say nothing of the cluster under the fault. A hundred clients have
// enough of them to end a scenario before its election.
bool Events::was_in_flight(const Expectation& expectation, const Event& ack) const {
  if (round_of({.id = expectation.owner}).empty()) return false;
  const auto precedes = [&](const std::string& fault) {
    const auto applied = applied_.find(fault);
    return applied != applied_.end() && ack.invoked < applied->second;
  };
  return precedes(expectation.owner) || precedes(expectation.trigger.after);
}

void Events::log_line(const std::string& node, const std::string& line) {
  tell({.kind = "log",
        .subject = line,
        .node = node,
        .text = node + " logged: " + line.substr(0, 200),
        .time = now_()});
}

void Events::leader(const LeaderSpan& span) {
  {
    const std::lock_guard lock(mutex_);
    auto& [leader, won] = elections_[span.group];
    // Without terms, only a change of the node shows an election.
    if (span.term == 0 ? span.node == leader : !won.emplace(span.term, span.node).second) return;
    if (span.term == 0 || won.rbegin()->second == span.node)
      leader = span.node;  // Not one of the past.
  }
  tell({.kind = "leader",
        .subject = "any",
        .node = span.node,
        .text = span.node + " leads" + (span.group.empty() ? "" : " group " + span.group) +
                (span.term == 0 ? "" : " in term " + std::to_string(span.term)),
        .time = span.from,
        .group = span.group});
  if (groups_ == nullptr || groups_->aim() == span.group) on_recovery_();
}

void Events::reached(const std::string& situation, const std::string& node) {
  tell({.kind = "reached",
        .subject = situation,
        .node = node,
        .text = situation + (node.empty() ? "" : " at " + node),
        .time = now_()});
}

void Events::sent(const std::string& node, const std::string& message, Nanos time) {
  tell({.kind = "send",
        .subject = message,
        .node = node,
        .text = node + " sent " + (message == "any" ? "data" : "a Raft message: " + message),
        .time = time});
}

bool Events::awaits_message() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(expectations_, [&](const Expectation& it) {
    return it.trigger.event == trigger_event::send && !it.fired && is_armed(it) &&
           now_() < it.latest;
  });
}

void Events::applied(const FaultRecord& fault) {
  {
    const std::lock_guard lock(mutex_);
    hit_[fault.id] = nodes_hit(fault.hit);
    applied_[fault.id] = fault.applied;
  }
  tell({.kind = "applied",
        .subject = fault.id,
        .text = fault.id + " applied",
        .time = fault.applied});
  on_arming_();
}

void Events::healed(const FaultRecord& fault) {
  tell({.kind = "healed", .subject = fault.id, .text = fault.id + " healed", .time = fault.healed});
  on_recovery_();
}

void Events::fsync(const std::string& node, const std::string& path) {
  std::unique_lock lock(mutex_);
  const bool is_rare = fsyncs_.is_rare_after_counting(path);
  lock.unlock();
  tell_and_wait({.kind = "fsync",
                 .subject = path,
                 .node = node,
                 .text = "fsync of " + path + " at " + node,
                 .time = now_(),
                 .is_rare = is_rare});
}

// A crash right after a rare operation is one before the next.
void Events::file_operation(const std::string& node, const std::string& operation,
                            const std::string& path) {
  const std::string subject = operation + " " + path;
  std::unique_lock lock(mutex_);
  const bool is_rare = (operation != "write" && operation != "fsync") ||
                       (operation == "fsync" && file_operations_.is_rare_after_counting(path));
  const bool follows_rare = std::exchange(follows_rare_operation_[node], is_rare);
  lock.unlock();
  tell_and_wait({.kind = trigger_event::file,
                 .subject = subject,
                 .node = node,
                 .text = node + " was about to " + subject,
                 .time = now_(),
                 .is_rare = is_rare || follows_rare});
}

void Events::tell_and_wait(const Event& event) {
  if (!tell(event)) return;
  std::unique_lock lock(mutex_);
  settled_.wait_for(lock, settle_patience, [&] {
    return std::all_of(expectations_.begin() + static_cast<std::ptrdiff_t>(first_open_),
                       expectations_.end(), [](const Expectation& each) {
                         return !each.trigger.is_of_disk() || !each.fired || each.settled;
                       });
  });
}

void Events::settled(std::size_t index, Edge edge) {
  const std::lock_guard lock(mutex_);
  const auto it = place_.find({index, edge});
  if (it == place_.end()) return;
  expectations_[it->second].settled = true;
  settled_.notify_all();
}

void Events::observe(const std::string& after, std::function<void(const Event&)> listener) {
  const std::lock_guard lock(mutex_);
  observed_after_ = after;
  observer_ = std::move(listener);
  wants_logs_ = wants_logs_ || observer_ != nullptr;
}

bool Events::tell(const Event& event) {
  const bool is_aside = !event.group.empty() && event.group != groups_->aim();
  const std::lock_guard lock(mutex_);
  if (const auto begin = applied_.find(observed_after_);
      observer_ && !is_aside &&
      (begin == applied_.end() ? observed_after_.empty() : event.time >= begin->second))
    observer_(event);
  bool fired = false;
  for (std::size_t i = first_open_; i < expectations_.size(); ++i) {
    Expectation& expectation = expectations_[i];
    if (expectation.fired || !matches(expectation, event)) continue;
    if (++expectation.seen < expectation.trigger.count) continue;
    expectation.fired = event;
    fired = true;
    // What comes later anyway nobody waits for.
    expectation.settled = expectation.trigger.delay > Nanos{0};
    if (event.kind == "ack") --acks_awaited_;
    fired_[i].notify_all();
  }
  return fired;
}

bool Events::is_of_other_group(const Expectation& expectation, const Event& event) const {
  const auto aim = aims_.find(expectation.owner);
  return aim != aims_.end() && aim->second.group != event.group &&
         (event.kind == trigger_event::leader ||
          (event.kind == trigger_event::ack && aim->second.gets_load));
}

bool Events::matches(const Expectation& expectation, const Event& event) const {
  const Trigger& trigger = expectation.trigger;
  if (trigger.event != event.kind || !is_armed(expectation) ||
      is_of_other_group(expectation, event))
    return false;
  if (!trigger.node.empty() && !is_at(trigger.node, event)) return false;
  if (trigger.is_of_disk() && trigger.match == "rare") return event.is_rare;
  if (trigger.has_pattern()) return expectation.line->search(event.subject).has_value();
  // Older messages are reported late.
  if (trigger.event == trigger_event::send)
    return trigger.match == event.subject && event.time >= armed_at(expectation);
  if (trigger.event == trigger_event::ack && was_in_flight(expectation, event)) return false;
  if (trigger.match == "change" && event.changes) return true;
  return trigger.match == "any" || trigger.match == event.subject;
}

Nanos Events::armed_at(const Expectation& expectation) const {
  const auto applied_at = [&](const std::string& id) {
    const auto found = applied_.find(id);
    return found == applied_.end() ? Nanos{0} : found->second;
  };
  return std::max(applied_at(expectation.trigger.after),
                  expectation.edge == Edge::until ? applied_at(expectation.owner) : Nanos{0});
}

// What ends a fault counts from when it was applied. A step of a round is healed only once, so a
// later step that is slow to start must not miss that.
bool Events::is_armed(const Expectation& expectation) const {
  const bool comes_once = expectation.trigger.event == trigger_event::healed &&
                          !round_of({.id = expectation.owner}).empty();
  if (expectation.edge == Edge::until && !comes_once && !hit_.contains(expectation.owner))
    return false;
  return expectation.trigger.after.empty() || hit_.contains(expectation.trigger.after);
}

// A follower that redirects never responds, so its clients count for it. But "not-hit" waits for
// a successor, and only the node that responded can show one.
bool Events::is_at(const std::string& where, const Event& event) const {
  const auto target = parse_hit_target(where);
  if (!target) return where == event.node || where == event.home;
  const auto it = hit_.find(target->id);
  if (it == hit_.end()) return false;
  if (target->others) return !contains(it->second, event.node);
  return contains(it->second, event.node) || contains(it->second, event.home);
}

std::optional<Event> Events::await(std::size_t index, Edge edge, Nanos latest,
                                   const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  const std::size_t place = place_.at({index, edge});
  const Expectation& expectation = expectations_[place];
  const auto has_fired = [&] { return expectation.fired.has_value(); };
  if (latest == never) {
    fired_[place].wait(lock, stop, has_fired);
  } else {
    fired_[place].wait_for(lock, stop, std::max(latest - now_(), Nanos{0}), has_fired);
  }
  return expectation.fired;
}

std::vector<std::string> Events::hit_by(const std::string& id) const {
  const std::lock_guard lock(mutex_);
  const auto it = hit_.find(id);
  return it == hit_.end() ? std::vector<std::string>{} : it->second;
}

std::string Events::leader_now(const std::string& group) const {
  const std::lock_guard lock(mutex_);
  const auto found = elections_.find(group);
  return found == elections_.end() ? "" : found->second.leader;
}

}  // namespace clew
