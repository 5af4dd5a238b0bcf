#include "reports/results/findings.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/oracles/oracle.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/records/diagnoses.h"
#include "harness/util/text.h"
#include "reports/results/group_text.h"
#include "reports/results/node_parts.h"
#include "reports/results/reigns.h"
#include "reports/results/story.h"
#include "reports/results/suspects.h"
#include "reports/wording.h"

namespace clew {
namespace {

bool disturbs(const FaultRecord& fault) {
  return fault.verified && fault.applied != never && !only_observes(fault);
}

// A stall is dated by the last success before it. The fault that causes it may begin a little
// later, before the next requests.
Nanos end_of_onset(const Results& results, const RuledFinding& finding) {
  const FindingWindow& window = finding.window;
  const auto oracle = oracle_named(finding.checker);
  if (finding.op >= 0 || !oracle || oracle->claim() != std::string_view(claim_name::progress))
    return window.to;
  const Nanos between_requests =
      results.duration / static_cast<std::int64_t>(results.ops.total() + 1);
  return std::max(window.to, window.from + std::chrono::seconds(1) + 4 * between_requests);
}

bool may_separate(const FaultRecord& fault, const std::string& node, const std::string& leader) {
  const FaultEffects effects = effects_of(fault);
  const auto has = [](const std::vector<std::string>& side, const std::string& name) {
    return std::ranges::find(side, name) != side.end();
  };
  if (const auto& cut = effects.cut)
    return (has(cut->first, node) && has(cut->second, leader)) ||
           (has(cut->first, leader) && has(cut->second, node));
  const std::vector<std::string> hit = nodes_hit(fault.hit);
  return !effects.clients_only &&
         (effects.only_cuts_links || effects.partial_network || has(hit, node) || has(hit, leader));
}

std::vector<ClusterEvent> cluster_events(const Results& results, const std::string& group,
                                         const std::vector<ClusterEvent>& logged) {
  std::vector<ClusterEvent> events = logged;
  std::erase_if(events, [&](const ClusterEvent& it) { return it.group != group; });
  std::set<std::pair<std::string, std::int64_t>> known;
  for (const ClusterEvent& each : events) known.emplace(each.node, each.term);
  bool first = true;  // The leader at the start was elected before the run.
  for (const LeaderSpan& span : results.leaders) {
    if (span.group != group) continue;
    // Systems without terms report 0 for every leader.
    const bool fresh = known.emplace(span.node, span.term).second || span.term == 0;
    if (!std::exchange(first, false) && fresh)
      events.push_back({.at = span.from,
                        .kind = "election",
                        .node = span.node,
                        .term = span.term,
                        .group = group});
  }
  for (const FaultRecord& fault : results.faults) {
    const FaultEffects effects = effects_of(fault);
    if (!disturbs(fault) || fault.healed == never || !effects.stops_nodes || effects.freezes)
      continue;
    for (const std::string& node : nodes_hit(fault.hit))
      events.push_back({.at = fault.healed, .kind = "restart", .node = node});
  }
  std::ranges::stable_sort(events, {}, &ClusterEvent::at);
  return events;
}

std::string with_term(const std::string& node, std::int64_t term) {
  return plain(node, 40) + (term == 0 ? "" : " (term " + std::to_string(term) + ")");
}

std::string logged_event_words(const ClusterEvent& event) {
  const std::string& kind = event.kind;
  if (kind == "election")
    return "became the leader" + of_group(event.group) + with_term("", event.term);
  if (kind == "snapshot-taken") return "took a snapshot";
  if (kind == "snapshot-installed") return "installed a snapshot";
  return kind == "log-truncated" ? "truncated its log" : plain(kind, 40);
}

std::string label_and_span(const FaultRecord& fault) {
  return fault_label(fault) + " (" + span(fault.applied, fault.healed) + ")";
}

std::string origin_words(const FaultRecord& fault) {
  const std::string scenario = step_of(fault).scenario;
  return scenario.empty() ? " [" + plain(fault.id, 60) + "]"
                          : ", in the scenario " + plain(scenario, 60);
}

void add_restart_lines(std::vector<WindowLine>& lines, const Results& results,
                       const RuledFinding& finding) {
  std::map<Nanos, std::vector<std::string>> restarts;
  for (const ClusterEvent& event : finding.window.events)
    if (event.kind == "restart") restarts[event.at].push_back(plain(event.node, 40));
  Nanos last = never;
  for (const ClusterEvent& event : cluster_events(results, finding.group, {}))
    if (event.kind == "restart" && event.node == finding.node && event.at <= finding.window.to)
      last = event.at;
  if (last < finding.window.from) restarts[last].push_back(plain(finding.node, 40));
  for (const auto& [at, nodes] : restarts)
    lines.push_back({at, join(nodes, ", ") + " restarted", nullptr, at == last});
}

// " on n4, whose leader was n5 (term 5)"
std::string symptom_place(const RuledFinding& finding) {
  if (finding.node.empty()) return {};
  std::string out = " on " + plain(finding.node, 40);
  if (finding.leader.empty()) return out;
  if (finding.leader != finding.node)
    return out + ", whose leader" +
           (finding.group.empty() ? "" : " in group " + plain(finding.group, 40)) + " was " +
           with_term(finding.leader, finding.term);
  return out + ", which claimed to be the leader" + of_group(finding.group) +
         with_term("", finding.term);
}

// The checker names these for a loss, but a few operations cannot tell that from a late write.
bool is_unproven_loss(const RuledFinding& finding) {
  return finding.checker == "linearizable" && finding.diagnosis.empty() &&
         is_a_miss(finding.anomaly) && !is_old_read(finding.anomaly) &&
         (finding.anomaly != "lost-element" || !finding.evidence.empty());
}

}  // namespace

RuledFinding finding_of(const Verdict& verdict, const Counterexample& shown) {
  const auto [from, to] = window(shown);
  RuledFinding finding{.checker = verdict.checker,
                       .anomaly = shown.anomaly,
                       .key = shown.key,
                       .at = to,
                       .window = {.from = from, .to = to}};
  std::pair latest{false, Nanos::min()};
  for (std::size_t i = 0; i < shown.calls.size(); ++i) {
    const ShownCall& call = shown.calls[i];
    const std::pair rank{blocked_at(shown, i) != nullptr, call.returned};
    if (call.returned == never || rank < latest) continue;
    latest = rank;
    finding.op = call.index;
    finding.node = call.node;
  }
  return finding;
}

RuledFinding finding_of(const Results& results, const Verdict& verdict) {
  const Onset onset = verdict.onset.value_or(Onset{.first_symptom = never});
  RuledFinding finding{.checker = verdict.checker,
                       .anomaly = verdict.anomaly.empty() ? verdict.checker : verdict.anomaly,
                       .diagnosis = onset.diagnosis,
                       .at = onset.first_symptom,
                       .op = onset.op,
                       .node = onset.node,
                       .window = {.from = onset.last_good},
                       .group = onset.group};
  date_finding(finding, results);
  return finding;
}

void date_finding(RuledFinding& finding, const Results& results) {
  FindingWindow& window = finding.window;
  const auto& bins = results.performance.bins;
  window.to = bins.empty() ? results.duration : bins.back().to;
  for (const LeaderSpan& span : results.leaders) window.to = std::max(window.to, span.to);
  if (finding.at != never) finding.at = window.to = std::max(finding.at, Nanos{0});
  window.from = window.from == never ? Nanos{0} : std::clamp(window.from, Nanos{0}, window.to);
  if (const GroupSummary* group = group_named(results, finding.group)) finding.group = group->name;
}

std::vector<std::string> window_faults(const Results& results, const RuledFinding& finding) {
  const Nanos end = end_of_onset(results, finding);
  std::vector<const FaultRecord*> faults;
  for (const FaultRecord& fault : results.faults)
    // A fault acts before inject() returns, and so may its first symptom.
    if (disturbs(fault) && std::min(fault.due, fault.applied) <= end &&
        fault.healed >= finding.window.from)
      faults.push_back(&fault);
  std::ranges::stable_sort(faults, {}, &FaultRecord::applied);
  std::vector<std::string> ids;
  ids.reserve(faults.size());
  for (const FaultRecord* fault : faults) ids.push_back(fault->id);
  return ids;
}

void add_surroundings(RuledFinding& finding, const Results& results,
                      const std::vector<ClusterEvent>& logged) {
  FindingWindow& window = finding.window;
  window.faults = window_faults(results, finding);
  if (finding.group.empty()) finding.group = group_of_key(results, finding.key, finding.at);
  std::optional<ClusterEvent> before;
  for (ClusterEvent& event : cluster_events(results, finding.group, logged)) {
    // An election may be the symptom, whose time is that in its log line, just before the write.
    if (event.kind == "election" && finding.op < 0 && event.node == finding.node &&
        event.at - std::chrono::milliseconds(1) <= window.to)
      event.at = std::min(event.at, window.to);
    if (event.kind == "election" && event.at >= Nanos{0} && event.at < window.from) before = event;
    if (event.at >= window.from && event.at <= window.to) window.events.push_back(std::move(event));
  }
  if (before) finding.node_events.insert(finding.node_events.begin(), *before);
  if (finding.op < 0) return;
  if (const auto leader = leader_at(results, finding.node, finding.at, finding.at, finding.group)) {
    finding.leader = leader->node;
    finding.term = leader->term;
  }
}

void set_surroundings(Results& results, const std::vector<ClusterEvent>& logged) {
  for (RuledFinding& finding : results.findings) {
    finding.window = {.from = finding.window.from, .to = finding.window.to};
    finding.leader.clear();
    finding.term = 0;
    std::erase_if(finding.node_events, [](const auto& it) { return it.kind == "election"; });
  }
  for (RuledFinding& finding : results.findings) add_surroundings(finding, results, logged);
}

std::optional<LeaderSpan> leader_at(const Results& results, const std::string& node, Nanos from,
                                    Nanos to, const std::string& group) {
  constexpr Nanos poll_gap = std::chrono::milliseconds(250);
  if (node.empty()) return std::nullopt;
  std::optional<LeaderSpan> only;
  std::size_t claims = 0;
  bool has_just_led = false;  // A leader may go on serving after the last poll that saw it lead.
  for (const LeaderSpan& span : reigns(results, group)) {
    has_just_led |= span.node == node && span.to < from && from - span.to < poll_gap;
    if (span.from > to || span.to < from) continue;
    if (span.node == node) return span;
    only = span;
    ++claims;
  }
  if (has_just_led || claims != 1) return std::nullopt;
  for (const FaultRecord& fault : results.faults)
    if (in_force(fault, from, to) && may_separate(fault, node, only->node)) return std::nullopt;
  return only;
}

bool had_one_leader(const Results& results, const std::string& group,
                    const std::vector<std::string>& nodes, Nanos from, Nanos to) {
  std::vector<LeaderSpan> claims = results.leaders;
  std::erase_if(claims, [&](const LeaderSpan& it) {
    return it.group != group || it.from > to || it.to < from;
  });
  if (claims.size() != 1 || claims.front().from > from || claims.front().to < to) return false;
  return std::ranges::none_of(results.faults, [&](const FaultRecord& fault) {
    const FaultEffects effects = effects_of(fault);
    const bool only_skews_clocks = effects.clock_skew && !effects.stops_nodes;
    return fault.applied <= to && fault.healed >= from && !only_skews_clocks &&
           std::ranges::any_of(nodes, [&](const std::string& node) {
             return may_separate(fault, node, claims.front().node);
           });
  });
}

std::string finding_name(const RuledFinding& finding) {
  static const std::map<std::string_view, std::string_view> reworded{
      {"applied-twice", "write applied twice"},
      {"circular-swaps", "CAS cycle"},
      {"empty-but-not", "response that it is empty"},
      {"empty-node", "failed restart of an empty node"},
      {"found-after-all", "instance that had withdrawn"},
      {"half-transaction", "half a transaction"},
      {"never-announced", "instance that was never announced"},
      {"never-written", "value never written"},
      {"no-common-order", "two orders of one key's writes"},
      {"non-monotonic-read", "non-monotonic read"},
      {"not-found", "instance that was not found"},
      {"not-held", "release of what was not held"},
      {"out-of-order", "elements out of order"},
      {"outlived-its-time", "instance whose time was over"},
      {"read-from-future", "read from the future"},
      {"token-not-higher", "token that is not higher"}};
  if (is_unproven_loss(finding)) return "missed write";
  const std::string& name = finding.diagnosis.empty() ? finding.anomaly : finding.diagnosis;
  if (const auto other = reworded.find(name); other != reworded.end())
    return std::string(other->second);
  if (name.starts_with('G')) return plain(name, 60);  // Adya's names.
  return replace_all(plain(name.empty() ? "violation" : name, 60), "-", " ");
}

std::string titled_sentence(const Counterexample& shown, const RuledFinding& finding) {
  std::string sentence = shown.sentence;
  const std::size_t end = std::min(sentence.find(" on key "), sentence.find(": "));
  if (end != std::string::npos && (!finding.diagnosis.empty() || is_unproven_loss(finding)))
    sentence.replace(0, end, capitalized(finding_name(finding)));
  return sentence;
}

std::string without_faults(const Results& results, const RuledFinding& finding) {
  if (!finding.window.faults.empty() || results.system.empty()) return {};
  if (const FaultRecord* fault = unconfirmed_fault(results, finding))
    return label_and_span(*fault) + " had been injected, but was not seen to take effect.";
  const FaultRecord* last = nullptr;
  for (const FaultRecord& fault : results.faults)
    // One without evidence may have had an effect all the same.
    if (fault.applied <= finding.window.to && !only_observes(fault) &&
        (last == nullptr || fault.healed > last->healed))
      last = &fault;
  if (last == nullptr) return "No fault was needed: none had been injected by then.";
  return "No fault was seen to be active; the last one before was " + label_and_span(*last) + ".";
}

std::string lost_writes_sentence(const Results& results) {
  if (!results.lost_writes) return {};
  const LostWrites& count = *results.lost_writes;
  const std::string all = counted(count.acknowledged, "acknowledged write");
  if (count.lost == 0)
    return count.unconfirmed == 0 || std::ranges::any_of(results.findings,
                                                         [](const auto& finding) {
                                                           return !finding.diagnosis.empty();
                                                         })
               ? ""
               : "Reads missed " + grouped(count.unconfirmed) + " of " + all +
                     " without later reads that confirm or rule out a loss.";
  return "At least " + grouped(count.lost) + " of " + all + (count.lost == 1 ? " was" : " were") +
         " lost" + (count.keys > 1 ? ", on " + counted(count.keys, "key") : "") +
         (count.unconfirmed > 0 ? "; " + grouped(count.unconfirmed) + " more may be." : ".");
}

std::vector<WindowLine> chronology(const Results& results, const RuledFinding& finding) {
  const Nanos symptom = finding.window.to;
  std::vector<WindowLine> lines;
  for (const FaultRecord* fault : faults_of(results, finding))
    if (fault->verified)
      lines.push_back({fault->due <= symptom ? std::min(fault->applied, symptom) : fault->applied,
                       fault_label(*fault) +
                           (parameter_of(*fault, "storm").empty() ? "" : " again and again") +
                           (fault->healed == never ? "" : " until " + at_second(fault->healed)) +
                           origin_words(*fault) +
                           (loses_data(*fault) && !fault->evidence.empty()
                                ? " (" + plain(fault->evidence, 400) + ")"
                                : ""),
                       fault, lines.empty()});
  lines.push_back({finding.window.from, "last known to be good", nullptr, true});
  for (const ClusterEvent& event : finding.window.events)
    if (event.kind == "election")
      lines.push_back({event.at, plain(event.node, 40) + " " + logged_event_words(event)});
  for (const ClusterEvent& event : finding.node_events)
    lines.push_back({event.at, plain(event.node, 40) + " " + logged_event_words(event), nullptr,
                     event.node == finding.node});
  if (const auto& split = finding.split_brain; split && split->from <= finding.window.to)
    lines.push_back(
        {split->from, "both sides take writes, until " + at_second(split->to), nullptr, true});
  add_restart_lines(lines, results, finding);
  lines.push_back(
      {.at = symptom,
       .text = (finding.at == never
                    ? "the end of the run; the symptom has no timestamp, but showed before"
                    : "first symptom") +
               symptom_place(finding),
       .is_central = true,
       .is_symptom = true});
  std::ranges::stable_sort(lines, {}, &WindowLine::at);
  return lines;
}

}  // namespace clew
