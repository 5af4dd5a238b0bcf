#include "reports/results/findings.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/text.h"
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

std::vector<const FaultRecord*> faults_in(const Results& results, const RunFinding& finding) {
  std::vector<const FaultRecord*> faults;
  for (const std::string& id : finding.window.faults)
    if (const auto fault = std::ranges::find(results.faults, id, &FaultRecord::id);
        fault != results.faults.end())
      faults.push_back(&*fault);
  return faults;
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

std::vector<ClusterEvent> cluster_events(const Results& results,
                                         const std::vector<ClusterEvent>& logged) {
  std::vector<ClusterEvent> events = logged;
  std::set<std::pair<std::string, std::int64_t>> known;
  for (const ClusterEvent& each : logged) known.emplace(each.node, each.term);
  bool first = true;  // The leader at the start was elected before the run.
  for (const LeaderSpan& span : results.leaders) {
    // Systems without terms report 0 for every leader.
    const bool fresh = known.emplace(span.node, span.term).second || span.term == 0;
    if (!std::exchange(first, false) && fresh)
      events.push_back({.at = span.from, .kind = "election", .node = span.node, .term = span.term});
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
  if (kind == "election") return "became the leader" + with_term("", event.term);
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
                       const RunFinding& finding) {
  std::map<Nanos, std::vector<std::string>> restarts;
  for (const ClusterEvent& event : finding.window.events)
    if (event.kind == "restart") restarts[event.at].push_back(plain(event.node, 40));
  Nanos last = never;
  for (const ClusterEvent& event : cluster_events(results, {}))
    if (event.kind == "restart" && event.node == finding.node && event.at <= finding.window.to)
      last = event.at;
  if (last < finding.window.from) restarts[last].push_back(plain(finding.node, 40));
  for (const auto& [at, nodes] : restarts)
    lines.push_back({at, join(nodes, ", ") + " restarted", nullptr, at == last});
}

std::vector<RunFinding> all_findings(const Results& results) {
  if (!results.findings.empty()) return results.findings;
  std::vector<RunFinding> all;
  for (const Verdict& verdict : results.verdicts) {
    if (counted_outcome(results, verdict) != Outcome::invalid) continue;
    if (verdict.counterexamples.empty()) all.push_back(finding_of(results, verdict));
    for (const Counterexample& shown : verdict.counterexamples)
      all.push_back(finding_of(verdict, shown));
  }
  for (RunFinding& finding : all) add_surroundings(finding, results);
  std::ranges::stable_sort(all, {}, &RunFinding::at);
  return all;
}

}  // namespace

RunFinding finding_of(const Verdict& verdict, const Counterexample& shown) {
  const auto [from, to] = window(shown);
  RunFinding finding{.checker = verdict.checker,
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

RunFinding finding_of(const Results& results, const Verdict& verdict) {
  RunFinding finding{.checker = verdict.checker,
                     .anomaly = verdict.anomaly.empty() ? verdict.checker : verdict.anomaly};
  const auto& bins = results.performance.bins;
  finding.window.to = bins.empty() ? results.duration : bins.back().to;
  for (const LeaderSpan& span : results.leaders)
    finding.window.to = std::max(finding.window.to, span.to);
  if (!verdict.onset) return finding;
  const Onset& onset = *verdict.onset;
  finding.op = onset.op;
  finding.node = onset.node;
  if (onset.first_symptom != never)
    finding.at = finding.window.to = std::max(onset.first_symptom, Nanos{0});
  if (onset.last_good != never)
    finding.window.from = std::clamp(onset.last_good, Nanos{0}, finding.window.to);
  return finding;
}

void add_surroundings(RunFinding& finding, const Results& results,
                      const std::vector<ClusterEvent>& logged) {
  FindingWindow& window = finding.window;
  std::vector<const FaultRecord*> faults;
  for (const FaultRecord& fault : results.faults)
    // A fault acts before inject() returns, and so may its first symptom.
    if (disturbs(fault) && std::min(fault.due, fault.applied) <= window.to &&
        fault.healed >= window.from)
      faults.push_back(&fault);
  std::ranges::stable_sort(faults, {}, &FaultRecord::applied);
  for (const FaultRecord* fault : faults) window.faults.push_back(fault->id);
  std::optional<ClusterEvent> before;
  for (ClusterEvent& event : cluster_events(results, logged)) {
    // An election may be the symptom, whose time is that in its log line, just before the write.
    if (event.kind == "election" && finding.op < 0 && event.node == finding.node &&
        event.at - std::chrono::milliseconds(1) <= window.to)
      event.at = std::min(event.at, window.to);
    if (event.kind == "election" && event.at >= Nanos{0} && event.at < window.from) before = event;
    if (event.at >= window.from && event.at <= window.to) window.events.push_back(std::move(event));
  }
  if (before) finding.node_events.insert(finding.node_events.begin(), *before);
  if (finding.op < 0) return;
  if (const auto leader = leader_at(results, finding.node, finding.at, finding.at)) {
    finding.leader = leader->node;
    finding.term = leader->term;
  }
}

void set_surroundings(Results& results, const std::vector<ClusterEvent>& logged) {
  for (RunFinding& finding : results.findings) {
    finding.window = {.from = finding.window.from, .to = finding.window.to};
    finding.leader.clear();
    finding.term = 0;
    std::erase_if(finding.node_events, [](const auto& it) { return it.kind == "election"; });
  }
  for (RunFinding& finding : results.findings) add_surroundings(finding, results, logged);
}

RunFinding finding_for(const Results& results, const Counterexample& shown) {
  const Nanos at = window(shown).second;
  for (const RunFinding& finding : results.findings)
    if (finding.key == shown.key && finding.anomaly == shown.anomaly && finding.at == at)
      return finding;
  for (const RunFinding& finding : results.findings)  // Later reads may have found an earlier time.
    if (finding.key == shown.key && finding.anomaly == shown.anomaly && !finding.evidence.empty())
      return finding;
  RunFinding finding = finding_of(Verdict{}, shown);
  for (const Verdict& verdict : results.verdicts)
    for (const Counterexample& each : verdict.counterexamples)
      if (&each == &shown) finding.checker = verdict.checker;
  add_surroundings(finding, results);
  return finding;
}

std::vector<RunFinding> main_findings(const Results& results) {
  const std::vector<RunFinding> all = all_findings(results);
  if (all.empty()) return {};
  std::vector<RunFinding> main;
  if (const auto shown = counterexamples(results); !shown.empty())
    main.push_back(finding_for(results, *shown.front()));
  for (const RunFinding& finding : all) {
    const bool covered = std::ranges::any_of(main, [&](const RunFinding& other) {
      const bool earliest = &finding == &all.front() && finding.at < other.window.from;
      return other.checker == finding.checker && !earliest &&
             (finding.diagnosis.empty()
                  ? !other.diagnosis.empty() || other.anomaly == finding.anomaly
                  : other.diagnosis == finding.diagnosis);
    });
    if (!covered) main.push_back(finding);
  }
  return main;
}

static std::optional<LeaderSpan> span_of_leader(const Results& results, const std::string& node,
                                                Nanos from, Nanos to) {
  constexpr Nanos poll_gap = std::chrono::milliseconds(250);
  if (node.empty()) return std::nullopt;
  std::optional<LeaderSpan> only;
  std::size_t claims = 0;
  bool has_just_led = false;  // A leader may go on serving after the last poll that saw it lead.
  for (const LeaderSpan& span : reigns(results)) {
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

KnownLeader leader_at(const Results& results, const std::string& node, Nanos from, Nanos to) {
  KnownLeader leader{span_of_leader(results, node, from, to)};
  for (const LeaderSpan& span : results.leaders)
    if (leader.has_value() && span.node == leader->node && span.term == leader->term &&
        span.from <= to)
      leader.polled = &span;
  return leader;
}

std::string finding_name(const RunFinding& finding) {
  if (finding.diagnosis == "applied-twice") return "write applied twice";
  if (finding.diagnosis == "empty-node") return "failed restart of an empty node";
  const std::string& name = finding.diagnosis.empty() ? finding.anomaly : finding.diagnosis;
  return replace_all(plain(name.empty() ? "violation" : name, 60), "-", " ");
}

std::string symptom_words(const RunFinding& finding) {
  std::string out =
      finding.at == never ? "by " + at_second(finding.window.to) : "at " + at_second(finding.at);
  if (!finding.node.empty()) out += " on " + plain(finding.node, 40);
  if (finding.leader.empty()) return out;
  if (finding.leader != finding.node)
    return out + ", whose leader was " + with_term(finding.leader, finding.term);
  return out + ", which claimed to be the leader" + with_term("", finding.term);
}

std::string window_faults(const Results& results, const RunFinding& finding) {
  constexpr std::size_t most_named = 4;
  const std::vector<const FaultRecord*> faults = faults_in(results, finding);
  std::vector<std::string> parts;
  if (faults.size() <= most_named) {
    for (const FaultRecord* fault : faults)
      if (!is_subsumed(results, *fault)) parts.push_back(label_and_span(*fault));
    return join(parts, ", ");
  }
  std::map<std::string, std::uint64_t> kinds;
  for (const FaultRecord* fault : faults) ++kinds[plain(fault->fault, 40)];
  for (const auto& [kind, count] : kinds) parts.push_back(kind + " " + grouped(count));
  return grouped(faults.size()) + " faults in " + span(finding.window.from, finding.window.to) +
         " (" + plain(join(parts, ", "), 400) + ")";
}

std::string without_faults(const Results& results, const RunFinding& finding) {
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

std::vector<WindowLine> chronology(const Results& results, const RunFinding& finding) {
  std::vector<WindowLine> lines;
  for (const FaultRecord* fault : suspects(results, finding))
    if (!is_subsumed(results, *fault))
      lines.push_back({std::min(fault->applied, finding.window.to),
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
  std::ranges::stable_sort(lines, {}, &WindowLine::at);
  const std::string words = symptom_words(finding);
  const std::size_t place = words.find(" on ");
  lines.push_back(
      {finding.window.to,
       (finding.at == never ? "the end of the run; the symptom has no timestamp, but showed before"
                            : "first symptom") +
           (place == std::string::npos ? "" : words.substr(place)),
       nullptr, true});
  return lines;
}

}  // namespace clew
