#include "reports/results/reigns.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/fault_effects.h"
#include "harness/util/nearest.h"
#include "reports/results/group_text.h"
#include "reports/wording.h"

namespace clew {
namespace {

Nanos next_stop_of(const std::string& node, Nanos after, const Results& results) {
  Nanos first = never;
  for (const FaultRecord& fault : results.faults) {
    if (fault.applied < after || fault.applied >= first) continue;
    const FaultEffects effects = effects_of(fault);
    if (effects.stops_nodes && !effects.freezes && contains(nodes_hit(fault.hit), node))
      first = fault.applied;
  }
  return first;
}

// By time, node and term: the end of the last window that has it.
using KnownElections = std::map<std::tuple<Nanos, std::string, std::int64_t>, Nanos>;

KnownElections elections_of_findings(const Results& results, const std::string& group) {
  KnownElections known;
  for (const RuledFinding& finding : results.findings)
    for (const auto* events : {&finding.node_events, &finding.window.events})
      for (const ClusterEvent& it : *events) {
        if (it.kind != "election" || it.term == 0 || it.group != group) continue;
        Nanos& until = known[{it.at, it.node, it.term}];
        until = std::max(until, finding.window.to);
      }
  return known;
}

}  // namespace

std::vector<LeaderSpan> reigns(const Results& results, const std::string& group) {
  std::vector<LeaderSpan> all;
  std::ranges::copy_if(results.leaders, std::back_inserter(all),
                       [&](const LeaderSpan& it) { return it.group == group; });
  std::ranges::stable_sort(all, {}, &LeaderSpan::from);
  const KnownElections known = elections_of_findings(results, group);
  for (auto it = known.begin(); it != known.end(); ++it) {
    LeaderSpan won{.to = it->second, .certain = true, .group = group};
    std::tie(won.from, won.node, won.term) = it->first;
    const auto polled = std::ranges::find_if(all, [&](const LeaderSpan& span) {
      return span.term == won.term && span.node == won.node && span.to >= won.from;
    });
    if (polled != all.end()) {
      polled->from = std::min(polled->from, won.from);
      continue;
    }
    if (const auto next = std::next(it); next != known.end())
      won.to = std::min(won.to, std::get<0>(next->first));
    for (const LeaderSpan& span : results.leaders)
      if (span.group == group && span.from > won.from && span.term >= won.term)
        won.to = std::min(won.to, span.from);
    won.to = std::min(won.to, next_stop_of(won.node, won.from, results));
    all.push_back(won);
  }
  std::ranges::stable_sort(all, {}, &LeaderSpan::from);
  return all;
}

std::string role_sentence(const Results& results, const RuledFinding& finding) {
  constexpr Nanos recently = std::chrono::seconds(1);
  if (finding.op < 0 || finding.at == never) return {};
  const std::vector<LeaderSpan> all = reigns(results, finding.group);
  const LeaderSpan *own = nullptr, *newest = nullptr;
  for (const LeaderSpan& span : all) {
    if (span.from > finding.at || span.term == 0) continue;
    if (span.node == finding.node) own = &span;
    if (newest == nullptr || span.term > newest->term) newest = &span;
  }
  if (own == nullptr || finding.at - own->to > recently) return {};
  const std::string won = plain(newest->node, 40) + " had won term " + std::to_string(newest->term);
  const std::string before =
      format_duration(finding.at - newest->from) + " before the first symptom.";
  if (newest->term > own->term)
    return plain(own->node, 40) + (own->to >= finding.at ? " still claimed to lead" : " had led") +
           (finding.group.empty() ? "" : " group " + plain(finding.group, 40) + " in") + " term " +
           std::to_string(own->term) + ", but " + won + " already " + before;
  // The first poll is no election.
  const bool is_new =
      newest == own && finding.at - own->from < recently &&
      elections_of_findings(results, finding.group).contains({own->from, own->node, own->term});
  return is_new ? won + of_group(finding.group) + " only " + before : "";
}

}  // namespace clew
