#include "reports/results/finding_account.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "checkers/oracles/oracle.h"
#include "checkers/ruling/rules.h"
#include "harness/error.h"
#include "harness/fault_effects.h"
#include "harness/records/controls.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/results/findings.h"
#include "reports/results/split_brain_text.h"
#include "reports/results/story.h"
#include "reports/results/suspects.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

void add_faults_of(RuledFinding& finding, const Results& results) {
  std::vector<std::string>&in_force = finding.faults_in_force, &healed = finding.faults_healed;
  in_force = healed = {};
  const Nanos at = finding.window.to;
  const Nanos from = finding.split_brain ? std::min(finding.split_brain->from, at) : at;
  RuledFinding dated = finding;  // The window of an earlier release may lack some faults.
  dated.window.faults = window_faults(results, finding);
  for (const FaultRecord* fault : suspects(results, dated))
    if (!is_subsumed(results, *fault))
      (fault->healed < from ? healed : in_force).push_back(fault->id);
  const FaultRecord* unconfirmed = unconfirmed_fault(results, finding);
  if (unconfirmed == nullptr || !in_force.empty()) return;
  if (unconfirmed->healed >= from)
    in_force.push_back(unconfirmed->id);
  else if (healed.empty())
    healed.push_back(unconfirmed->id);
}

// Each upgrade takes its nodes to the next of the run's versions.
std::map<std::string, std::string> versions_at(Nanos time, const Results& results) {
  const std::vector<std::string> steps =
      split_by(replace_all(results.system_version, " to ", ".."), "..");
  std::map<std::string, std::size_t> upgrades;
  for (const FaultRecord& fault : results.faults)
    if (fault.applied != never && std::min(fault.due, fault.applied) <= time &&
        effects_of(fault).upgrades)
      for (const std::string& node : nodes_hit(fault.hit)) ++upgrades[node];
  std::map<std::string, std::string> versions;
  if (!upgrades.empty() && steps.size() > 1)
    for (const std::string& node : results.nodes)
      versions[node] = steps[std::min(upgrades[node], steps.size() - 1)];
  return versions;
}

// ", with version 1 on n2, n3 and version 2 on n1"
std::string version_clause(const RuledFinding& finding) {
  std::map<std::string, std::vector<std::string>> nodes;
  for (const auto& [node, version] : finding.versions) nodes[version].push_back(node);
  if (nodes.size() == 1) return ", after the upgrade to version " + plain(nodes.begin()->first, 60);
  std::string clause;
  for (const auto& [version, names] : nodes)
    clause += (clause.empty() ? ", with version " : " and version ") + plain(version, 60) + " on " +
              plain(join(names, ", "), 100);
  return clause;
}

// A fault may act before its injection returns, which is the time that it has on record.
std::string fault_at(const FaultRecord& fault, Nanos symptom) {
  const bool is_under_way = fault.due <= symptom && symptom < fault.applied;
  return (fault.verified ? "" : "unconfirmed ") + fault_label(fault) + " (" +
         (is_under_way ? "being injected, in force " : "") + span(fault.applied, fault.healed) +
         ")";
}

// ", during A, B and 2 more faults"
std::string fault_clause(const std::string& preposition,
                         const std::vector<const FaultRecord*>& faults, std::size_t max_named,
                         Nanos symptom) {
  if (faults.empty()) return {};
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < std::min(faults.size(), max_named); ++i)
    parts.push_back(fault_at(*faults[i], symptom));
  if (faults.size() > max_named) parts.push_back(counted(faults.size() - max_named, "more fault"));
  const std::string last = parts.back();
  parts.pop_back();
  return ", " + preposition + " " + (parts.empty() ? last : join(parts, ", ") + " and " + last);
}

std::string headline_of(const RuledFinding& finding, const Results& results) {
  std::string out = capitalized(finding.name) +
                    (finding.group.empty() ? "" : " in group " + plain(finding.group, 40)) +
                    place_and_time(finding);
  if (finding.split_brain) out += ": " + split_brain_words(*finding.split_brain);
  if (const auto oracle = oracle_named(finding.checker); oracle && !oracle->setting().empty())
    return out + ", " + std::string(oracle->setting());
  // A fault from before the window is named only for lack of any other.
  std::vector<std::string> healed = finding.faults_healed;
  std::erase_if(healed, [&](const std::string& id) {
    return !contains(window_faults(results, finding), id) &&
           (!finding.faults_in_force.empty() || id != finding.faults_healed.front());
  });
  const Nanos at = finding.window.to;
  const std::string faults =
      fault_clause("during", faults_named(results, finding.faults_in_force), 2, at) +
      fault_clause("after", faults_named(results, healed), 1, at);
  if (results.workload == replayed_reads_workload)
    return out + faults + ", in a control run in which clew falsified reads";
  if (finding.rule == control_rule)
    return out + faults + ", in a control run in which clew made the disks lose writes";
  return out + (faults.empty() && !results.system.empty() ? ", with no fault active" : faults) +
         version_clause(finding);
}

std::string counterexample_sentence(const RuledFinding& finding, const Counterexample& shown) {
  if (shown.sentence.empty())
    return "No order of the operations on key " + plain(shown.key, 60) +
           " explains what the clients saw.";
  std::string sentence = plain(titled_sentence(shown, finding), 600);
  if (finding.op < 0) return sentence;
  const auto call = std::ranges::find(shown.calls, finding.op, &ShownCall::index);
  if (call != shown.calls.end()) {
    // Checkers date an operation by its request, and a finding is dated by the response.
    const std::string requested = format_duration(call->invoked);
    return call->returned == finding.at && requested != format_duration(finding.at) &&
                   sentence.find(" at " + requested) != sentence.npos
               ? sentence + " The wrong response came at " + at_second(finding.at) + "."
               : sentence;
  }
  const std::size_t title_end = sentence.find(": ");
  return sentence.insert(title_end == sentence.npos ? 0 : title_end + 2,
                         "operation " + std::to_string(finding.op) + place_and_time(finding) +
                             " was the first that did not see an earlier write. "
                             "Here is a later example: ");
}

std::string sentence_of(const RuledFinding& finding, const Results& results) {
  if (const Counterexample* shown = counterexample_of(results, finding))
    return counterexample_sentence(finding, *shown);
  std::string text = finding.sentence;
  if (text.empty()) text = results.verdicts.at(finding.check).reason;
  if (text.empty()) return "No order of the operations explains what the clients saw.";
  return text.ends_with('.') ? plain(text, 901) : plain(text, 900) + ".";
}

}  // namespace

void write_account(RuledFinding& finding, const Results& results) {
  finding.sentence = with_fault_labels(results, sentence_of(finding, results));
  finding.name = finding_name(finding);
  add_faults_of(finding, results);
  finding.versions = versions_at(finding.window.to, results);
  finding.headline = headline_of(finding, results);
}

const Counterexample* counterexample_of(const Results& results, const RuledFinding& finding) {
  if (finding.counterexample == RuledFinding::none) return nullptr;
  const auto& all = results.verdicts.at(finding.check).counterexamples;
  return &all.at(static_cast<std::size_t>(finding.counterexample));
}

RuledFinding finding_for(const Results& results, const Counterexample& shown) {
  for (const RuledFinding& finding : results.findings)
    if (counterexample_of(results, finding) == &shown) return finding;
  for (const Verdict& verdict : results.verdicts)
    for (const Counterexample& each : verdict.counterexamples) {
      if (&each != &shown) continue;
      RuledFinding finding = finding_of(verdict, shown);
      finding.check = static_cast<std::size_t>(&verdict - results.verdicts.data());
      finding.counterexample = static_cast<int>(&each - verdict.counterexamples.data());
      add_surroundings(finding, results);
      write_account(finding, results);
      return finding;
    }
  throw HarnessError("a counterexample is not of these results");
}

std::vector<const FaultRecord*> faults_named(const Results& results,
                                             const std::vector<std::string>& ids) {
  std::vector<const FaultRecord*> faults;
  for (const std::string& id : ids)
    if (const auto it = std::ranges::find(results.faults, id, &FaultRecord::id);
        it != results.faults.end())
      faults.push_back(&*it);
  return faults;
}

std::vector<const FaultRecord*> faults_of(const Results& results, const RuledFinding& finding) {
  std::vector<std::string> ids = finding.faults_in_force;
  ids.insert(ids.end(), finding.faults_healed.begin(), finding.faults_healed.end());
  return faults_named(results, ids);
}

std::string place_and_time(const RuledFinding& finding) {
  return (finding.node.empty() ? "" : " on " + plain(finding.node, 40)) +
         (finding.at == never ? " by " : " at ") + at_second(finding.window.to);
}

std::string finding_text(const Results& results, const RuledFinding& finding) {
  return results.system.empty() ? finding.sentence : finding.headline + ". " + finding.sentence;
}

}  // namespace clew
