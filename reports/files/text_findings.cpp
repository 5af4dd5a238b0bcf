#include "reports/files/text_findings.h"

#include <algorithm>
#include <map>

#include "harness/util/text.h"
#include "reports/results/findings.h"
#include "reports/wording.h"

namespace clew {
namespace {

// ", with 21 faults (pause 20, power-loss 1)"
std::string kinds_of_faults(const Results& results, const RuledFinding& finding) {
  const std::vector<const FaultRecord*> faults = faults_of(results, finding);
  if (faults.empty()) return {};
  std::map<std::string, std::uint64_t> kinds;
  for (const FaultRecord* fault : faults) ++kinds[plain(fault->fault, 40)];
  std::vector<std::string> parts;
  parts.reserve(kinds.size());
  for (const auto& [kind, count] : kinds) parts.push_back(kind + " " + grouped(count));
  return ", with " + counted(faults.size(), "fault") + " (" + plain(join(parts, ", "), 400) + ")";
}

}  // namespace

std::vector<std::string> first_finding_lines(const Results& results, const RuledFinding& finding) {
  constexpr std::size_t kept_first = 10, kept_last = 12, time_width = 10;
  std::vector<std::string> out;
  for (const std::string& line : {plain(finding.evidence, 600), lost_writes_sentence(results),
                                  without_faults(results, finding)})
    if (!line.empty()) out.push_back(line);
  if (results.system.empty()) return out;  // A history from elsewhere has no faults or leaders.
  const std::vector<WindowLine> lines = chronology(results, finding);
  const bool cut = lines.size() > kept_first + kept_last + 1;
  const bool named = !finding.diagnosis.empty() || !finding.key.empty();
  out.push_back("Window" + (named ? " of the " + finding.name : "") +
                (cut ? kinds_of_faults(results, finding) : "") + ":");
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (cut && i == kept_first) {
      out.push_back("  (" + counted(lines.size() - kept_first - kept_last, "event") +
                    " more in the report)");
      i = lines.size() - kept_last;
    }
    const std::string time = at_second(lines[i].at);
    out.push_back(std::string(time_width - std::min(time.size(), time_width), ' ') + time + "  " +
                  lines[i].text);
  }
  return out;
}

std::vector<std::string> other_finding_lines(const Results& results,
                                             const std::vector<RuledFinding>& findings) {
  std::vector<std::string> out;
  for (const RuledFinding& finding : findings) {
    if (&finding != &findings.front())
      out.push_back((finding.window.to < findings.front().window.to ? "Earlier" : "Also") +
                    std::string(finding.waiver ? ", waived: " : ": ") +
                    finding_text(results, finding));
    for (const RuledFinding& symptom : other_symptoms(results, finding))
      out.push_back("Another symptom: " + finding_text(results, symptom));
  }
  return out;
}

}  // namespace clew
