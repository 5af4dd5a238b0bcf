#include "reports/results/lead.h"

#include <algorithm>

#include "harness/util/text.h"
#include "reports/results/findings.h"
#include "reports/results/reigns.h"
#include "reports/results/split_brain_text.h"
#include "reports/results/story.h"
#include "reports/results/suspects.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {

std::vector<RunFinding> leading_findings(const Results& results) {
  std::vector<RunFinding> findings = main_findings(results);
  std::stable_partition(findings.begin(), findings.end(), [&](const RunFinding& finding) {
    const auto verdict = std::ranges::find(results.verdicts, finding.checker, &Verdict::checker);
    return verdict == results.verdicts.end() || !is_waived(results, *verdict);
  });
  return findings;
}

std::string cause_line(const Results& results, const RunFinding& finding) {
  std::string out = finding_name(finding);
  if (out.front() >= 'a' && out.front() <= 'z') out.front() -= 'a' - 'A';
  if (finding.split_brain) {
    out += ": " + split_brain_words(*finding.split_brain);
  } else {
    if (!finding.node.empty()) out += " on " + plain(finding.node, 40);
    out += (finding.at == never ? " by " : " at ") + at_second(finding.window.to);
  }
  std::vector<const FaultRecord*> faults = suspects(results, finding);
  if (const FaultRecord* unconfirmed = unconfirmed_fault(results, finding);
      faults.empty() && unconfirmed != nullptr)
    faults.push_back(unconfirmed);
  if (faults.empty()) return results.system.empty() ? out : out + ", with no fault active";
  const FaultRecord& fault = *faults.front();
  out += (fault.healed < (finding.split_brain ? finding.split_brain->from : finding.window.to)
              ? ", after "
              : ", during ") +
         fault_label(fault) + " (" + span(fault.applied, fault.healed) + ")";
  const std::size_t all = finding.window.faults.size();
  return all > 1 ? out + " and " + counted(all - 1, "other fault") : out;
}

std::string check_sentence(const Results& results, const RunFinding& finding) {
  const auto verdict = std::ranges::find(results.verdicts, finding.checker, &Verdict::checker);
  if (verdict == results.verdicts.end() || !verdict->counterexamples.empty() ||
      verdict->reason.empty())
    return {};
  const std::vector<Symptom>& all = verdict->symptoms;
  if (all.empty()) return plain(with_fault_labels(results, verdict->reason), 900) + ".";
  // With known issues, the first is one that is not waived.
  const auto own =
      std::ranges::find(all, finding.node, [](const Symptom& it) { return it.onset.node; });
  return plain((own == all.end() || !results.known_issues.empty() ? all.front() : *own).sentence,
               900) +
         (all.size() > 1 ? " (and " + counted(all.size() - 1, "other symptom") + ")." : ".");
}

std::string lead_sentence(const Results& results) {
  std::string sentence = results.sentence + " ";
  if (const auto shown = counterexamples(results); !shown.empty())
    if (const std::string around = circumstances(results, *shown.front()); !around.empty())
      sentence = replace_all(sentence, around + " ", "");
  const std::vector<RunFinding> findings = leading_findings(results);
  for (const RunFinding& finding : findings) {
    const std::string own = check_sentence(results, finding);
    if (own.empty()) continue;
    const auto verdict = std::ranges::find(results.verdicts, finding.checker, &Verdict::checker);
    // Hashes only show that replicas differ. A read of a replica names the key and the values.
    const bool names_key =
        findings.front().anomaly == "members-differ" && finding.anomaly == "replica-diverged";
    sentence = replace_all(sentence, plain(verdict->reason, 900) + ". ",
                           &finding == &findings.front() || names_key ? own + " " : "");
  }
  if (!findings.empty())
    if (const std::string role = role_sentence(results, findings.front()); !role.empty())
      sentence += role + " ";
  if (!sentence.empty()) sentence.pop_back();
  return plain(findings.empty() ? sentence : with_fault_labels(results, sentence), 2000);
}

std::string shown_options(const Results& results, std::size_t limit) {
  std::vector<std::string> words = split_by(results.options, " ");
  std::erase_if(words, [](const std::string& word) { return word.starts_with("--schedule="); });
  return plain(join(words, " "), limit);
}

}  // namespace clew
