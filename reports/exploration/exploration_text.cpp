// A search in the terminal. The verdict and the news come first, and the page has the details.

#include <algorithm>

#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/exploration/exploration.h"
#include "reports/results/defects.h"
#include "reports/results/lead.h"
#include "reports/results/main_gaps.h"
#include "reports/results/tolerated.h"
#include "reports/wording.h"

namespace clew {
namespace {

std::string labelled(const std::string& label, const std::string& text) {
  constexpr std::size_t width = 10;
  return "  " + label + std::string(width - std::min(width - 1, label.size()), ' ') +
         plain(text, 4000) + "\n";
}

std::string news_text(const Exploration& exploration, const ExploredFinding& finding) {
  const std::vector<RuledFinding> shown = leading_findings(finding.results);
  std::string text = "\n" +
                     (finding.novelty ? std::string(to_string(*finding.novelty)) + ": " : "") +
                     headline(finding.results).words + "  " + plain(finding.title()) + "\n  " +
                     (shown.empty() ? "" : shown.front().headline + ".\n  ") +
                     lead_sentence(finding.results) + "\n";
  for (const auto& [label, fact] : finding_facts(exploration, finding))
    if (contains({"known bug", "follows", "lab", "warning", "repeat", "in lab"}, label))
      text += labelled(label, fact);
  return text;
}

// A cause that showed in other circumstances too is most likely one bug, so it is told once.
std::string all_news_text(const Exploration& it) {
  std::vector<std::pair<std::string, std::string>> by_cause;
  for (const ExploredFinding& finding : it.findings) {
    if (!finding.is_news()) continue;
    const auto same =
        std::ranges::find(by_cause, finding.cause, [](const auto& each) { return each.first; });
    if (same == by_cause.end() || finding.circumstances.empty())
      by_cause.emplace_back(finding.cause, news_text(it, finding));
    else
      same->second += labelled("also", finding.circumstances + ": " + repeat_command(it, finding));
  }
  std::string text;
  for (const auto& [cause, its] : by_cause) text += its;
  return text;
}

std::string changes_text(const Exploration& it) {
  std::string text;
  for (const std::string& loss : losses_in(it.comparison))
    text += labelled(it.comparison.is_known ? "known" : "worse",
                     loss + " on " + it.comparison.build_before);
  if (const auto untimed = untimed_operations(it.comparison); !untimed.empty())
    text += labelled("not timed",
                     "too few tries to compare with the build before: " + join(untimed, ", "));
  for (const ExploredFinding& finding : it.findings)
    if (!finding.is_news())
      text += labelled("known", plain(finding.title()) + ": " + repeat_command(it, finding));
  for (const AbsentFinding& finding : it.absent) text += labelled("not seen", finding.sentence());
  return text;
}

std::string doubts_text(const Exploration& it) {
  std::string text;
  for (const ExploredTrouble& trouble : it.troubles)
    text += labelled("unknown", counted(trouble.runs, "run") + ": " + plain(trouble.text, 600)) +
            (trouble.folder.empty() ? labelled("repeat", trouble.command)
                                    : labelled("see", page_of_run(trouble.folder).string()));
  for (const std::string& shard : it.missing) text += labelled("missing", shard);
  if (!it.findings.empty()) return text;
  if (const std::string lacking = it.shortfall(); !lacking.empty())
    text += labelled("not shown", lacking);
  for (const std::string& line : claim_lines(it.examined_claims())) text += "  " + line + "\n";
  if (it.untested)
    for (const std::string& line : main_gap_lines(*it.untested)) text += "  " + line + "\n";
  return text;
}

}  // namespace

std::string exploration_text(const Exploration& it, const std::filesystem::path& folder) {
  const Headline top = exploration_headline(it);
  std::string text = std::string(top.mark()) + " " + top.words + "  " +
                     plain(exploration_title(it)) + "  " + plain(exploration_origin(it)) + "\n";
  text += all_news_text(it);
  if (std::ranges::any_of(it.findings, &ExploredFinding::is_news)) text += "\n";
  text += changes_text(it) + "  " + exploration_totals(it) + "\n" + doubts_text(it);
  if (const std::string advice = lab_advice(it); !advice.empty()) text += labelled("slow", advice);
  for (const auto& [reason, runs] : it.waived)
    text += labelled("waived", counted(runs, "run") + ": " + reason);
  if (!it.tolerated.empty()) text += labelled("tolerated", tolerated_summary(it.tolerated));
  return text + labelled("report", (folder / "report.html").string());
}

}  // namespace clew
