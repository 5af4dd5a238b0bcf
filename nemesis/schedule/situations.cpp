#include "nemesis/schedule/situations.h"

#include <algorithm>
#include <array>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/systems/common_log_patterns.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// Stores flush in the background for about this long after an event.
constexpr Nanos right_after = std::chrono::milliseconds(500);
constexpr Nanos while_joining = std::chrono::seconds(2);  // A new member has to catch up first.
// One snapshot causes several fsyncs.
constexpr Nanos same_snapshot = std::chrono::milliseconds(100);

struct LifeEvent {
  const char *name, *what, *noun;
};
constexpr std::array life_events{
    LifeEvent{"election", "a node is elected", "its election"},
    LifeEvent{"log-truncated", "an uncommitted log suffix is overwritten", "a log truncation"},
    LifeEvent{"snapshot-taken", "a node takes a snapshot", "taking a snapshot"},
    LifeEvent{"snapshot-transfer", "a node begins to receive the leader's snapshot",
              "the start of a snapshot transfer"},
    LifeEvent{"snapshot-installed", "a node installs the leader's snapshot",
              "installing a snapshot"},
    LifeEvent{"compaction", "the store is compacted on request", "a compaction"},
    LifeEvent{"membership-change", "a member is removed or added", "a membership change"},
};

std::string crash_after(const std::string& event) { return event + "+crash"; }
std::string lead_after(const std::string& situation) { return situation + "+lead"; }
std::string event_of(const std::string& situation) {
  return situation.substr(0, situation.find('+'));
}

std::vector<Reached> all_situations() {
  std::vector<Reached> all{{"writes-in-flight", "the leader changes with writes in flight"},
                           {"even-size", "the cluster has an even number of members"},
                           {"needed-voter", "an election needs the vote of a node that was away"},
                           {"membership-change+needed-voter",
                            "an election needs a node that missed a membership change"}};
  for (const LifeEvent& event : life_events) {
    const std::string name = event.name, noun = event.noun;
    all.push_back({name, event.what});
    if (name == "log-truncated" || name == "snapshot-installed")  // A restart may cure the damage.
      all.push_back({lead_after(name), "a node leads and serves after " + noun});
    all.push_back({crash_after(name), "a node crashes right after " + noun});
    if (name == "snapshot-transfer") continue;  // The next snapshot replaces what is left of it.
    all.push_back({lead_after(crash_after(name)),
                   "a node that crashed right after " + noun + " leads and serves"});
  }
  return all;
}

}  // namespace

const std::vector<std::string>& situation_names() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const Reached& each : all_situations()) all.push_back(each.name);
    return all;
  }();
  return names;
}

std::vector<std::string> situation_events() {
  std::vector<std::string> names;
  names.reserve(life_events.size());
  for (const LifeEvent& event : life_events) names.emplace_back(event.name);
  return names;
}

Situations::Situations(std::vector<std::string> nodes, const LogPatterns& patterns,
                       std::function<Nanos()> now, Listener listener)
    : now_(std::move(now)), listener_(std::move(listener)) {
  for (std::string& node : nodes) nodes_.try_emplace(std::move(node));
  if (nodes_.size() % 2 == 0) counts_["even-size"] = 1;
  const LogPatterns usual = common_log_patterns();
  add_pattern("snapshot-taken", patterns.snapshot_taken, usual.snapshot_taken);
  add_pattern("snapshot-installed", patterns.snapshot_installed, usual.snapshot_installed);
  add_pattern("snapshot-transfer", patterns.snapshot_transfer, usual.snapshot_transfer);
  add_pattern("log-truncated", patterns.log_truncated, usual.log_truncated);
}

void Situations::add_pattern(const std::string& situation, const std::string& declared,
                             const std::string& usual) {
  Pattern pattern{.situation = situation, .declared = !declared.empty()};
  const std::string text = declared.empty() ? usual : declared;
  if (text.find_first_of("\\^$.?*+()[]{}") == std::string::npos) {
    pattern.texts = split_by(text, "|");
  } else {
    pattern.regex.emplace(text, "the log pattern " + situation);
  }
  patterns_.push_back(std::move(pattern));
}

void Situations::see_write(const Op& event) {
  const std::lock_guard lock(mutex_);
  writes_in_flight_ += event.kind == Kind::invoke ? 1 : -1;
  if (event.kind == Kind::info) write_timed_out_ = true;
  if (event.kind != Kind::ok) return;
  write_timed_out_ = false;
  if (event.node != leader_.node) return;
  for (const std::string& situation : std::exchange(nodes_[event.node].owed, {}))
    ++counts_[situation];
}

void Situations::see(const LeaderSpan& leader) {
  {
    const std::lock_guard lock(mutex_);
    // A run reports the elections of the group that it aims at, once that has had a leader.
    if (leader.group != leader_.group) leader_ = {.node = "none"};
    const bool first = leader_.node.empty();
    if (leader.term < leader_.term || (leader.term == leader_.term && leader.node == leader_.node))
      return;
    if (!first && leader.node != leader_.node && (writes_in_flight_ > 0 || write_timed_out_))
      ++counts_["writes-in-flight"];
    leader_ = leader;
    if (first) return;  // It was elected before the run.
  }
  happen("election", leader.node);
}

void Situations::see(const FaultRecord& fault) {
  if (fault.applied == never) return;
  const FaultEffects effects = effects_of(fault);
  const bool crashes = effects.stops_nodes && effects.restarts_servers && !effects.graceful;
  const bool changes_members = effects.changes_membership && fault.kind != "shrink";
  const bool compacts = effects.compacts && fault.verified;
  if (!crashes && !changes_members && !compacts && !effects.needs_voter) return;
  {
    const std::lock_guard lock(mutex_);
    // The heal of a membership change is another one.
    const bool rejoined = changes_members && fault.healed != never && fault.kind != "replace";
    if (!faults_counted_.insert(fault.id + (rejoined ? " healed" : "")).second) return;
    if (changes_members) members_changed_ = now_();
    if (changes_members && !rejoined && nodes_.size() % 2 == 1) ++counts_["even-size"];
  }
  if (effects.needs_voter) return need_voter(fault.applied);
  if (changes_members) return happen_everywhere("membership-change");
  if (compacts) return happen_everywhere("compaction");
  // A power loss holds all fsyncs for a while before it strikes.
  const Nanos struck = effects.loses_unsynced_writes
                           ? std::clamp(fault.due, fault.applied - right_after, fault.applied)
                           : fault.applied;
  for (const std::string& server : nodes_hit(fault.hit))
    crash(server.substr(0, server.find('/')), struck);
}

void Situations::see_log(const std::string& node, std::string_view line) {
  const auto in_line = [&](const std::string& text) { return line.find(text) != line.npos; };
  for (const Pattern& pattern : patterns_) {
    if (pattern.regex ? !pattern.regex->search(line)
                      : std::none_of(pattern.texts.begin(), pattern.texts.end(), in_line))
      continue;
    happen(pattern.situation, node);
    const std::lock_guard lock(mutex_);
    snapshot_logged_ = snapshot_logged_ || pattern.situation == "snapshot-taken";
  }
}

void Situations::see_fsync(const std::string& node, std::string_view path) {
  // Not the folder: etcd keeps its database in "snap".
  if (ascii_lower(path.substr(path.rfind('/') + 1)).find("snap") == std::string::npos) return;
  {
    const std::lock_guard lock(mutex_);
    const auto& events = nodes_[node].events;
    const auto last = events.find("snapshot-taken");
    if (last != events.end() && now_() - last->second < same_snapshot) return;
  }
  happen("snapshot-taken", node);
}

void Situations::happen(const std::string& situation, const std::string& node) {
  {
    const std::lock_guard lock(mutex_);
    ++counts_[situation];
    NodeLife& life = nodes_[node];
    if (situation == "snapshot-installed") life.owed.clear();  // It replaces a damaged state.
    life.events[situation] = now_();
    life.owed.insert(lead_after(situation));
  }
  listener_(situation, node);
}

void Situations::happen_everywhere(const std::string& situation) {
  {
    const std::lock_guard lock(mutex_);
    ++counts_[situation];
    for (auto& [name, life] : nodes_) life.events[situation] = now_();
  }
  listener_(situation, "");
}

void Situations::need_voter(Nanos time) {
  const std::lock_guard lock(mutex_);
  ++counts_["needed-voter"];
  if (members_changed_ && time - *members_changed_ < right_after)
    ++counts_["membership-change+needed-voter"];
}

void Situations::crash(const std::string& node, Nanos time) {
  const std::lock_guard lock(mutex_);
  NodeLife& life = nodes_[node];
  if (leader_.node == node) leader_.node = "none";
  for (const auto& [event, when] : std::exchange(life.events, {})) {
    life.owed.erase(lead_after(event));
    if (time - when > (event == "membership-change" ? while_joining : right_after)) continue;
    ++counts_[crash_after(event)];
    life.owed.insert(lead_after(crash_after(event)));
  }
}

std::uint64_t Situations::count(const std::string& situation) const {
  const std::lock_guard lock(mutex_);
  const auto found = counts_.find(situation);
  return found == counts_.end() ? 0 : found->second;
}

bool Situations::is_observable(const std::string& situation) const {
  const std::string event = event_of(situation);
  return count(event) > 0 || std::none_of(patterns_.begin(), patterns_.end(), [&](const auto& it) {
           return it.situation == event && !it.declared;
         });
}

bool Situations::logs_snapshots() const {
  const std::lock_guard lock(mutex_);
  return snapshot_logged_;
}

std::vector<Reached> Situations::all() const {
  std::vector<Reached> all = all_situations();
  for (Reached& each : all) each.count = count(each.name);
  return all;
}

std::string Situations::log_key_of(const std::string& situation) {
  const std::string event = event_of(situation);
  return event.starts_with("snapshot-") || event == "log-truncated" ? event : "";
}

}  // namespace clew
