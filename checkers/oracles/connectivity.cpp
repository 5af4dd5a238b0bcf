#include "checkers/oracles/connectivity.h"

#include <algorithm>
#include <set>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/overload.h"
#include "checkers/oracles/scanning_oracle.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/fault_index.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

using Names = std::vector<std::string>;

constexpr std::size_t enough_asked = 20;
// A fault may end only once the network is in force, so that a node cannot catch up in between.
constexpr Nanos handover = std::chrono::milliseconds(500);

// A network while it was in force.
struct Stay {
  const FaultRecord* fault = nullptr;
  std::int64_t number = 0, of = 0;  // 0: a bare majority, which is in no list.
  Nanos alone_from{};               // Then the faults before it were healed.
  Names majority{};                 // The largest whole one; empty: there is none.
  Nanos alone_until = never;        // Then another fault began.
  std::size_t asked = 0, done = 0;  // Changes.

  Nanos from() const { return alone_from; }
  Nanos to() const { return fault->healing; }
  Nanos alone() const { return std::min(to(), alone_until) - from(); }
  Nanos limit() const { return number == 0 ? bare_majority_limit : connectivity_limit; }
  bool is_stuck() const {
    return !majority.empty() && done == 0 && asked >= enough_asked && alone() >= limit();
  }
  // No scenario means to disturb its own bare majority.
  bool is_stuck_in_scenario() const {
    return number == 0 && !round_of(*fault).empty() && done == 0 && asked >= enough_asked &&
           to() - from() >= limit();
  }
};

std::int64_t number_in(const Value& hit, const char* name) {
  const Value* number = hit.find(name);
  return number != nullptr && number->is_int() ? number->as_int() : 0;
}

// Whom each node reaches, in the order of the nodes; empty where the record does not tell.
std::vector<std::set<std::string>> views_of(const Value& hit, std::size_t nodes) {
  std::vector<std::set<std::string>> views;
  const Value* told = hit.find("views");
  if (told == nullptr || !told->is_list() || told->as_list().size() != nodes) return views;
  for (const Value& view : told->as_list()) {
    if (!view.is_list()) return {};
    std::set<std::string>& names = views.emplace_back();
    for (const Value& name : view.as_list())
      if (name.is_text()) names.insert(name.as_text());
  }
  return views;
}

Names whole_majority(const std::vector<std::set<std::string>>& views, const Names& nodes) {
  constexpr std::size_t most_nodes = 12;  // All sets of them are looked at.
  Names largest;
  if (views.size() > most_nodes) return largest;
  for (std::size_t set = 1; set < std::size_t{1} << views.size(); ++set) {
    Names names;
    for (std::size_t i = 0; i < views.size(); ++i)
      if ((set >> i & 1) != 0) names.push_back(nodes[i]);
    const auto reaches_all = [&](std::size_t i) {
      return (set >> i & 1) == 0 ||
             std::all_of(names.begin(), names.end(),
                         [&](const std::string& name) { return views[i].contains(name); });
    };
    bool whole = 2 * names.size() > nodes.size() && names.size() > largest.size();
    for (std::size_t i = 0; i < views.size() && whole; ++i) whole = reaches_all(i);
    if (whole) largest = std::move(names);
  }
  return largest;
}

std::vector<Stay> stays_of(const std::vector<FaultRecord>& faults, const Names& nodes) {
  std::vector<Stay> stays;
  const FaultIndex index(faults, [](const FaultRecord& /*any*/) { return true; });
  for (const FaultRecord& fault : faults) {
    if (!effects_of(fault).partial_network || !fault.verified || !fault.hit.is_object() ||
        fault.healing == never)
      continue;
    const Value* of_voters = fault.hit.find("majority");
    Stay stay{.fault = &fault,
              .number = number_in(fault.hit, "network"),
              .of = number_in(fault.hit, "of"),
              .alone_from = fault.applied,
              .majority = of_voters != nullptr
                              ? nodes_hit(*of_voters)
                              : whole_majority(views_of(fault.hit, nodes.size()), nodes)};
    const auto others = index.in_force(fault.applied, fault.healing);
    for (const FaultRecord* other : others)
      if (other->applied < fault.applied && other->healed < fault.applied + handover)
        stay.alone_from = std::max(stay.alone_from, std::min(other->healed, fault.healing));
    for (const FaultRecord* other : others) {
      if (other == &fault || other->healed <= stay.from() ||
          std::min(other->due, other->applied) >= stay.to() || effects_of(*other).clients_only)
        continue;
      // The voters were counted after that change, and are right until it is undone.
      const bool is_counted = of_voters != nullptr && other->verified &&
                              other->applied < fault.due && effects_of(*other).changes_membership;
      stay.alone_until = std::min(
          stay.alone_until, is_counted ? other->healing : std::min(other->due, other->applied));
    }
    stays.push_back(std::move(stay));
  }
  return stays;
}

std::string some_of(std::size_t some, std::size_t whole) {
  return std::to_string(some) + " of " + std::to_string(whole);
}

// "12 of the 90 partial networks were seen: 3, 17 ...; changes succeeded in 8 of 8 with a whole
// majority, and in 1 of 4 without one"
std::string coverage(const std::vector<Stay>& stays) {
  std::set<std::int64_t> seen;
  std::size_t due = 0, due_done = 0, others = 0, others_done = 0;
  for (const Stay& stay : stays) {
    if (stay.number == 0) continue;
    seen.insert(stay.number);
    (stay.majority.empty() ? others : due) += 1;
    (stay.majority.empty() ? others_done : due_done) += stay.done > 0 ? 1 : 0;
  }
  const std::size_t bare = stays.size() - due - others;
  const auto bare_done = std::ranges::count_if(
      stays, [](const Stay& stay) { return stay.number == 0 && stay.done > 0; });
  std::string bare_text = "writes succeeded in " +
                          some_of(static_cast<std::size_t>(bare_done), bare) + " bare majorities";
  if (seen.empty()) return bare_text;
  std::string numbers;
  for (const std::int64_t number : seen)
    numbers += (numbers.empty() ? "" : ", ") + std::to_string(number);
  std::string text = std::to_string(seen.size()) + " of the " +
                     std::to_string(std::ranges::max(stays, {}, &Stay::of).of) +
                     " partial networks were seen: " + numbers;
  if (due > 0)
    text += "; writes succeeded in " + some_of(due_done, due) + " with a connected majority";
  if (others > 0)
    text += (due > 0 ? ", and in " : "; writes succeeded in ") + some_of(others_done, others) +
            " without one, where they need not";
  return bare == 0 ? text : text + "; " + bare_text;
}

// A change that the scenario held in force throughout the stall. If its heal then fails, that is no
// cause of the stall.
bool is_held_through(const FaultRecord& change, const FaultRecord& network) {
  return !round_of(network).empty() && round_of(change) == round_of(network) &&
         effects_of(change).changes_membership && change.verified &&
         change.until.event == "healed" && change.healing >= network.healing;
}

std::optional<Verdict> check_stays(const std::vector<Stay>& stays,
                                   const std::vector<FaultRecord>& faults, const Names& nodes) {
  if (stays.empty()) return std::nullopt;
  Verdict verdict{.checker = "connectivity"};
  const auto stuck =
      std::find_if(stays.begin(), stays.end(), [](const Stay& stay) { return stay.is_stuck(); });
  if (stuck == stays.end()) {
    verdict.reason = coverage(stays);
    if (const auto it = std::ranges::find_if(stays, &Stay::is_stuck_in_scenario);
        it != stays.end()) {
      verdict.outcome = Outcome::unknown;
      verdict.cause = {"stall-beside-another-fault",
                       "a bare majority stalled while another fault was active"};
      verdict.reason = "No write succeeded for " + format_duration(it->to() - it->from()) + " in " +
                       it->fault->id;
    }
    return verdict;
  }
  verdict.reason = "No write succeeded for " + format_duration(stuck->alone()) + " from " +
                   format_duration(stuck->from()) + " on, in " +
                   (stuck->number == 0 ? "a bare majority"
                                       : "partial network " + std::to_string(stuck->number)) +
                   " (" + stuck->fault->id + "), though no fault kept " +
                   names_listed(stuck->majority) +
                   ", a majority, from running and reaching each other";
  verdict.onset =
      Onset{.last_good = stuck->from(), .first_symptom = stuck->from() + stuck->limit()};
  std::vector<FaultRecord> suspects = faults;
  std::erase_if(suspects, [&](const auto& it) { return is_held_through(it, *stuck->fault); });
  verdict.cause = excuse_for_silence(suspects, nodes.size(), verdict.onset->first_symptom);
  // A bare majority cannot do without a member whose data was corrupted.
  if (verdict.cause.empty() && stuck->number == 0) verdict.cause = excuse_for_data(faults);
  verdict.outcome = verdict.cause.empty() ? Outcome::invalid : Outcome::unknown;
  if (verdict.cause.empty()) verdict.anomaly = "no-progress";
  return verdict;
}

class ConnectivityScan final : public VerdictScan {
 public:
  explicit ConnectivityScan(const RunEvidence& run)
      : run_(run), stays_(stays_of(run.faults, run.nodes)) {
    for (const Stay& stay : stays_) sweep_.add(stay.from(), stay.to());
  }

  // A change counts where it was asked for and acknowledged while the network was in force.
  void see(const ClientEvent& event) override {
    if (!event.changes || stays_.empty()) return;
    silences_.see(event);
    for (const std::size_t i : sweep_.at(event.op.time)) {
      Stay& stay = stays_[i];
      if (event.op.kind == Kind::invoke && contains(stay.majority, event.op.node)) ++stay.asked;
      if (event.op.kind == Kind::ok && event.invocation.time >= stay.from()) ++stay.done;
    }
  }
  std::optional<Verdict> verdict(const History& /*outline*/) override {
    return excuse_by_overload(check_stays(stays_, run_.faults, run_.nodes), silences_.found(),
                              run_.cpu_waits);
  }

 private:
  const RunEvidence& run_;
  std::vector<Stay> stays_;
  IntervalSweep sweep_;
  Silences silences_{connectivity_limit};
};

struct ConnectivityOracle final : ScanningOracle {
  static constexpr std::string_view name = "connectivity";
  static constexpr std::string_view summary =
      "liveness: writes succeed in each partial network with a connected majority";
  static constexpr int rank = 2;

  std::unique_ptr<VerdictScan> scan(const RunEvidence& run) const override {
    return std::make_unique<ConnectivityScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "MAKES NO PROGRESS";
  }
  const char* claim() const override { return claim_name::progress; }
};

const Register<Oracle, ConnectivityOracle> connectivity_oracle_registered;

}  // namespace

std::optional<Verdict> judge_connectivity(const History& history,
                                          const std::vector<FaultRecord>& faults,
                                          const std::vector<std::string>& nodes,
                                          const std::function<bool(const std::string&)>& changes) {
  const RunEvidence run{.nodes = nodes, .faults = faults};
  ConnectivityScan scan(run);
  Scans(changes, scan).see_all(history);
  return scan.verdict(history);
}

}  // namespace clew
