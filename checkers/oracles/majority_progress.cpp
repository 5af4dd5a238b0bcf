#include "checkers/oracles/majority_progress.h"

#include <algorithm>
#include <bit>
#include <cstdint>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/progress.h"
#include "harness/fault_effects.h"

namespace clew {
namespace {

using NodeSet = std::uint32_t;  // A bit for each node.

constexpr std::size_t most_nodes = 12;  // All sets of them are looked at.
constexpr std::size_t enough_tries = 20;

// What was left of a cluster all through a stretch of time.
class Remains {
 public:
  Remains(const std::vector<std::string>& nodes, const std::vector<FaultRecord>& faults, Nanos from,
          Nanos to)
      : nodes_(nodes), cut_(nodes.size()) {
    for (const FaultRecord& fault : faults)
      if (!was_left_out(fault) && std::min(fault.due, fault.applied) < to && fault.healed > from)
        take(fault);
  }

  // The largest set of nodes that run and all reach each other, if it is a majority; empty: there
  // was none, or it is not known.
  NodeSet majority() const {
    NodeSet largest = 0;
    if (!known_) return largest;
    for (NodeSet set = 1; set < NodeSet{1} << nodes_.size(); ++set)
      if (std::popcount(set) > std::popcount(largest) && (set & down_) == 0 && is_whole(set))
        largest = set;
    return 2 * static_cast<std::size_t>(std::popcount(largest)) > nodes_.size() ? largest : 0;
  }

 private:
  void take(const FaultRecord& fault) {
    const FaultEffects effects = effects_of(fault);
    if (effects.clients_only) return;
    const std::vector<std::string> hit = nodes_hit(fault.hit);
    if (effects.stops_nodes && !hit.empty()) {
      down_ |= set_of(hit);
    } else if (effects.cut) {
      take_cut(*effects.cut);
    } else {
      known_ = false;
    }
  }

  void take_cut(const CutSides& cut) {
    const NodeSet first = set_of(cut.first), second = set_of(cut.second);
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      for (const auto& [one, other] : {std::pair{first, second}, std::pair{second, first}})
        if ((one >> i & 1) != 0) cut_[i] |= other;
    if (cut.clients_too) down_ |= first;
  }

  NodeSet set_of(const std::vector<std::string>& names) const {
    NodeSet set = 0;
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      if (std::find(names.begin(), names.end(), nodes_[i]) != names.end()) set |= NodeSet{1} << i;
    return set;
  }

  bool is_whole(NodeSet set) const {
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      if ((set >> i & 1) != 0 && (cut_[i] & set) != 0) return false;
    return true;
  }

  const std::vector<std::string>& nodes_;
  std::vector<NodeSet> cut_;  // Whom each node does not reach.
  NodeSet down_ = 0;
  bool known_ = true;
};

std::vector<std::string> names_in(NodeSet set, const std::vector<std::string>& nodes) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    if ((set >> i & 1) != 0) names.push_back(nodes[i]);
  return names;
}

}  // namespace

MajorityProgress::MajorityProgress(const std::vector<FaultRecord>& faults,
                                   const std::vector<std::string>& nodes)
    : faults_(faults), nodes_(nodes), kept_(nodes.size()) {
  for (const FaultRecord& fault : faults) heals_.push_back(fault.healed);
  std::ranges::sort(heals_, std::greater());
}

void MajorityProgress::see(const ClientEvent& event) {
  if (!event.changes || found_) return;
  const Nanos now = silence_.to = event.op.time;
  if (event.op.kind == Kind::invoke) note_try(event.op);
  if (event.op.kind != Kind::ok) return;
  found_ = check_silence();
  silence_ = {.from = now, .to = now};
  std::erase_if(tries_, [now](const Try& each) { return each.time < now; });
  std::ranges::fill(kept_, 0);
}

void MajorityProgress::note_try(const Op& invocation) {
  for (; !heals_.empty() && heals_.back() <= invocation.time; heals_.pop_back())
    std::ranges::fill(kept_, 0);
  const auto node =
      static_cast<std::size_t>(std::ranges::find(nodes_, invocation.node) - nodes_.begin());
  if (node < nodes_.size() && kept_[node]++ < enough_tries)
    tries_.push_back({invocation.time, node});
}

std::optional<Verdict> MajorityProgress::check_silence() const {
  if (silence_.first || silence_.to - silence_.from < progress_limit || nodes_.empty() ||
      nodes_.size() > most_nodes)
    return std::nullopt;
  std::vector<Nanos> begins{silence_.from};  // With each heal there may be a majority again.
  for (const FaultRecord& fault : faults_)
    if (fault.healed > silence_.from && fault.healed < silence_.to) begins.push_back(fault.healed);
  for (const Nanos from : begins) {
    const Nanos to = from + progress_limit;
    if (to > silence_.to) continue;
    const NodeSet majority = Remains(nodes_, faults_, from, to).majority();
    const auto tries = std::ranges::count_if(tries_, [&](const Try& each) {
      return each.time >= from && each.time <= to && (majority >> each.node & 1) != 0;
    });
    if (static_cast<std::size_t>(tries) < enough_tries) continue;
    Verdict verdict{.checker = "progress"};
    verdict.reason = "No write succeeded for " + format_duration(progress_limit) + " from " +
                     format_duration(from) + " on, though no fault kept " +
                     names_listed(names_in(majority, nodes_)) +
                     ", a majority, from running and reaching each other";
    verdict.onset = Onset{.last_good = silence_.from, .first_symptom = from};
    verdict.cause = excuse_for_silence(faults_, nodes_.size(), to);
    verdict.outcome = verdict.cause.empty() ? Outcome::invalid : Outcome::unknown;
    if (verdict.cause.empty()) verdict.anomaly = "no-progress";
    return verdict;
  }
  return std::nullopt;
}

std::optional<Verdict> MajorityProgress::verdict(const History& /*outline*/) {
  return found_ ? found_ : check_silence();
}

std::optional<Verdict> judge_majority_progress(
    const History& history, const std::vector<FaultRecord>& faults,
    const std::vector<std::string>& nodes, const std::function<bool(const std::string&)>& changes) {
  MajorityProgress progress(faults, nodes);
  Scans(changes, progress).see_all(history);
  return progress.verdict(history);
}

}  // namespace clew
