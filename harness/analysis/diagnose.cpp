#include "harness/analysis/diagnose.h"

#include <algorithm>
#include <optional>
#include <span>

#include "harness/analysis/later_reads.h"
#include "harness/records/controls.h"
#include "harness/records/diagnoses.h"
#include "reports/results/findings.h"
#include "reports/results/ruling.h"

namespace clew {
namespace {

// Whether another check shows that the cluster may have come apart by then.
bool forked_by(const Results& results, Nanos time) {
  return std::ranges::any_of(results.verdicts, [&](const Verdict& verdict) {
    return (verdict.anomaly == "two-leaders" || verdict.anomaly == "members-differ" ||
            verdict.anomaly == "replica-diverged") &&
           verdict.onset && verdict.onset->last_good <= time;
  });
}

// The counterexample with the gravest diagnosis leads the report.
void put_gravest_first(std::vector<Counterexample>& shown, const std::vector<RuledFinding*>& own) {
  const auto gravity = [](const RuledFinding* finding) {
    const auto* place = std::ranges::find(history_diagnoses, finding->diagnosis);
    return std::pair(place == history_diagnoses.end() ? -1 : place - history_diagnoses.begin(),
                     -finding->counterexample);
  };
  const int gravest = std::ranges::max(own, {}, gravity)->counterexample;
  std::rotate(shown.begin(), shown.begin() + gravest, shown.begin() + gravest + 1);
  for (RuledFinding* finding : own)
    if (int& place = finding->counterexample; place <= gravest)
      place = place == gravest ? 0 : place + 1;
}

void diagnose_counterexample(RuledFinding& finding, Counterexample& shown, const LaterReads& reads,
                             const Results& results) {
  std::optional<ReadDiagnosis> found;
  if (is_a_miss(shown.anomaly) || shown.anomaly == "double-cas") {
    found = reads.diagnose(shown);
  } else if (shown.anomaly == "duplicate-element" || shown.anomaly == "counted-too-much") {
    finding.diagnosis = "applied-twice";
    if (shown.anomaly == "counted-too-much")
      finding.evidence = "An increment counted twice, unless one that failed took effect.";
  } else {
    found = reads.disagreement(shown, finding.op);
    if (shown.anomaly == "aborted-read") finding.diagnosis = "dirty-read";
  }
  if (!found) return;
  if ((found->name.empty() || found->name == "stale-read") && forked_by(results, finding.at)) {
    found->evidence += " Another check shows that the replicas may have diverged by then.";
    found->name.clear();
  }
  finding.diagnosis = found->name;
  finding.evidence = found->evidence;
  finding.split_brain = found->split_brain;
  const auto call = std::ranges::find(shown.calls, found->op, &ShownCall::index);
  finding.op = call->index;
  finding.node = call->node;
  if (const KeyRead* first = found->first;
      first != nullptr && first->request->index != call->index) {
    finding.op = first->request->index;
    finding.node = first->server();
    finding.at = finding.window.to = first->returned;
  }
  if (found->last_good != never) finding.window.from = std::min(found->last_good, finding.at);
  if (found->split_brain)
    finding.window.from = std::min(finding.window.from, found->split_brain->from);
}

void diagnose_oracle(RuledFinding& finding, const LastSuccess& last_success,
                     const Results& results) {
  if (finding.window.from == Nanos{0} && finding.at != never)
    finding.window.from = last_success(finding);
  // A write that every replica has lost fails the comparison with the history too.
  const bool lost = results.lost_writes && results.lost_writes->lost > 0;
  if (finding.anomaly == "members-differ" || (finding.anomaly == "replica-diverged" && !lost))
    finding.diagnosis = "replica-divergence";
}

}  // namespace

bool succeeds_before(const Op& op, const RuledFinding& finding) {
  return op.process >= 0 && op.kind == Kind::ok && op.time < finding.at &&
         (finding.node.empty() || op.server() == finding.node);
}

void diagnose(Results& results, const History& history, const std::vector<ClusterEvent>& elections,
              bool by_later_reads, LastSuccess last_success) {
  list_findings(results);
  if (!last_success)
    last_success = [&history](const RuledFinding& finding) {
      Nanos last{};
      for (const Op& op : history.ops())
        if (succeeds_before(op, finding)) last = op.time;
      return last;
    };
  for (Verdict& verdict : results.verdicts) {
    std::vector<RuledFinding*> own;
    for (RuledFinding& it : results.findings)
      if (&results.verdicts[it.check] == &verdict) own.push_back(&it);
    if (own.empty()) continue;
    std::optional<LaterReads> reads;
    // Falsified reads show nothing about the system's writes.
    if (by_later_reads && verdict.checker == "linearizable" &&
        results.workload != replayed_reads_workload) {
      reads.emplace(history, verdict, results);
      results.lost_writes = reads->lost_writes();
    }
    for (RuledFinding* finding : own) {
      if (finding->counterexample == RuledFinding::none) {
        diagnose_oracle(*finding, last_success, results);
        continue;
      }
      auto& shown = verdict.counterexamples[static_cast<std::size_t>(finding->counterexample)];
      if (reads) diagnose_counterexample(*finding, shown, *reads, results);
      shown.sentence = titled_sentence(shown, *finding);
    }
    if (!verdict.counterexamples.empty()) put_gravest_first(verdict.counterexamples, own);
  }
  set_surroundings(results, elections);
  std::ranges::stable_sort(results.findings, {}, &RuledFinding::at);
}

}  // namespace clew
