#include "reports/files/text_brief.h"

#include <algorithm>

#include "checkers/oracles/log_quote.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/results/coverage_text.h"
#include "reports/results/findings.h"
#include "reports/results/gates.h"
#include "reports/results/lead.h"
#include "reports/results/main_gaps.h"
#include "reports/results/remarks.h"
#include "reports/results/split_brain_text.h"
#include "reports/results/story.h"
#include "reports/results/tolerated.h"
#include "reports/wording.h"

namespace clew {
namespace {

// The central lines, and the latest of the others.
void add_brief_window(std::vector<std::string>& out, std::vector<WindowLine> lines) {
  constexpr std::size_t most_lines = 8, time_width = 10;
  const std::size_t all = lines.size();
  for (auto line = lines.begin(); line != lines.end() && lines.size() > most_lines;)
    line = line->is_central ? line + 1 : lines.erase(line);
  out.push_back(all == lines.size()
                    ? "Window:"
                    : "Window (the report has " + counted(all - lines.size(), "more event") + "):");
  for (const WindowLine& line : lines) {
    const std::string time = at_second(line.at);
    out.push_back(std::string(time_width - std::min(time.size(), time_width), ' ') + time + "  " +
                  plain(line.text, 320));
  }
}

void add_other_findings(std::vector<std::string>& out, const Results& results,
                        const std::vector<RuledFinding>& findings) {
  const RuledFinding& first = findings.front();
  for (const RuledFinding& finding : findings) {
    if (finding.waiver) continue;
    if (&finding != &first)
      out.push_back((finding.window.to < first.window.to ? "Earlier: " : "Also: ") +
                    finding.headline + ". " + plain(finding.sentence, 200));
    if (std::string others = other_symptoms_sentence(results, finding); !others.empty())
      out.push_back(std::move(others));
  }
}

void add_brief_coverage(std::vector<std::string>& out, const Results& results) {
  std::vector<std::string> idle;
  for (const FaultCount& count : fault_counts(results))
    if (contains(results.warnings, shortfall_warning(count)))
      idle.push_back(plain(count.fault, 60) +
                     (count.verified == 0 ? ""
                                          : " (" + std::to_string(count.planned - count.verified) +
                                                " of " + counted(count.planned, "attempt") + ")"));
  if (!idle.empty()) out.push_back("faults that had no effect: " + plain(join(idle, ", ")));
  for (std::string& line : main_gap_lines(results)) out.push_back(std::move(line));
}

void add_brief_warnings(std::vector<std::string>& out, const Results& results) {
  constexpr std::size_t most = 10;
  std::vector<std::string> warnings = results.warnings;
  for (const FaultCount& count : fault_counts(results))
    std::erase(warnings, shortfall_warning(count));
  for (std::size_t i = 0; i < std::min(warnings.size(), most); ++i)
    out.push_back("warning: " + plain(with_readable_log(warnings[i]), 300));
  if (warnings.size() > most)
    out.push_back("(the report has " + counted(warnings.size() - most, "more warning") + ")");
}

}  // namespace

std::vector<std::string> brief_diagnosis(const Results& results,
                                         const std::vector<RuledFinding>& findings) {
  std::vector<std::string> out;
  if (!findings.empty()) {
    if (const std::string options = shown_options(results); !options.empty())
      out.push_back("with " + options);
    out.push_back(findings.front().headline + ".");
    if (const auto& split = findings.front().split_brain)
      out.push_back(split_brain_sentence(*split));
  }
  out.push_back(lead_sentence(results));
  if (!findings.empty() && findings.front().diagnosis.empty())
    out.push_back(plain(findings.front().evidence, 300));
  if (results.lost_writes && results.lost_writes->lost > 0)
    out.push_back(lost_writes_sentence(results));
  std::erase(out, "");
  return out;
}

std::vector<std::string> brief_details(const Results& results,
                                       const std::vector<RuledFinding>& findings) {
  std::vector<std::string> out;
  if (findings.empty()) {
    if (!results.system.empty()) out = claim_lines(results.claims);
    add_brief_coverage(out, results);
  } else {
    add_brief_window(out, chronology(results, findings.front()));
    add_other_findings(out, results, findings);
  }
  for (std::string& caveat : caveats(results)) out.push_back(std::move(caveat));
  for (const Gate& gate : results.gates) out.push_back(gate_line(gate));
  if (!results.tolerated.empty())
    out.push_back("tolerated " + tolerated_summary(results.tolerated));
  add_brief_warnings(out, results);
  return out;
}

}  // namespace clew
