#include <algorithm>
#include <span>

#include "harness/util/text.h"
#include "reports/html/html.h"
#include "reports/html/svg.h"
#include "reports/results/findings.h"
#include "reports/results/recording.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::size_t most_window_events = 300, most_window_logs = 200;

void window_row(Markup& page, const WindowLine& line) {
  page.open("tr", {{"class", line.is_symptom ? "bad" : ""}});
  cell(page, at_second(line.at), "num");
  page.open("td");
  if (line.fault != nullptr) {
    page.open("svg", {{"class", "chip"}, {"width", 10}, {"height", 10}, {"aria-hidden", "true"}});
    svg_rect(page, 0, 0, 10, 10, fault_paint(line.fault->fault), 2);
    page.close();
  }
  page.text(line.text).close().close();
}

// The chronology, with `logs` merged into it by time.
void window_table(Markup& page, const std::string& label, const std::vector<WindowLine>& lines,
                  std::span<const LogLine> logs) {
  open_scroll(page, label);
  page.open("table", {{"class", "window"}});
  table_head(page, {"#time", "event"});
  page.open("tbody");
  const std::size_t skipped = lines.size() - std::min(lines.size(), most_window_events);
  for (std::size_t i = skipped; i < lines.size(); ++i) {
    for (; !logs.empty() && logs.front().at <= lines[i].at; logs = logs.subspan(1)) {
      page.open("tr", {{"class", "log"}});
      cell(page, at_second(logs.front().at), "num");
      cell(page, plain(logs.front().source(), 80) + ": " + logs.front().text, "code");
      page.close();
    }
    window_row(page, lines[i]);
  }
  close_table(page);
  if (skipped > 0)
    page.element("p", counted(skipped, "earlier event") + " left out; results.json has all.",
                 {{"class", "note"}});
}

void window_with_logs(Markup& page, const RuledFinding& finding, const std::string& label,
                      const std::vector<WindowLine>& lines, const NodeLogs& logs) {
  const auto first = std::ranges::lower_bound(logs.lines, finding.window.from, {}, &LogLine::at);
  const auto last = std::ranges::upper_bound(logs.lines, finding.window.to, {}, &LogLine::at);
  if (first >= last) return;
  const std::span<const LogLine> all(first, last);
  const std::size_t shown = std::min(all.size(), most_window_logs);
  page.open("details", {{"class", "data"}});
  page.element("summary", "The same with the servers' logs (" +
                              std::string(shown < all.size() ? "the last " : "") +
                              counted(shown, "line") + ")");
  window_table(page, label + ", with logs", lines, all.last(shown));
  page.close();
}

void finding_article(Markup& page, const Results& results, const RuledFinding& finding,
                     const NodeLogs& logs, std::size_t number) {
  const std::string title = (finding.key.empty() ? "" : "Key " + plain(finding.key, 60) + ": ") +
                            finding.headline + (finding.waiver ? " (waived)" : "");
  page.open(number == 1 ? "article" : "details", {{"class", "finding"},
                                                  {"data-from", micros_text(finding.window.from)},
                                                  {"data-to", micros_text(finding.window.to)},
                                                  {"data-op", std::to_string(finding.op)}});
  page.element(number == 1 ? "h3" : "summary", title);
  const bool is_in_banner = number == 1 && !finding.waiver;
  for (const std::string& line : {is_in_banner ? "" : finding.sentence,
                                  plain(finding.evidence, 600), without_faults(results, finding)})
    if (!line.empty()) page.element("p", line);
  if (const std::vector<RuledFinding> others = other_symptoms(results, finding); !others.empty()) {
    page.element("p", "Other symptoms:").open("ul", {{"class", "symptoms"}});
    for (const RuledFinding& other : others) page.element("li", finding_text(results, other));
    page.close();
  }
  const std::vector<WindowLine> lines = chronology(results, finding);
  const std::string label = "Window of finding " + std::to_string(number);
  window_table(page, label, lines, {});
  window_with_logs(page, finding, label, lines, logs);
  page.close();
}

}  // namespace

void html_findings(Markup& page, const Results& results, const Recording& recording) {
  const std::vector<RuledFinding> findings = leading_findings(results);
  if (findings.empty()) return;
  page.open("section", {{"id", "findings"}});
  page.element("h2", findings.size() == 1 ? "Finding" : "Findings");
  if (const std::string lost = lost_writes_sentence(results); !lost.empty())
    page.open("p").element("strong", lost).close();
  for (std::size_t i = 0; i < findings.size(); ++i)
    finding_article(page, results, findings[i], recording.logs, i + 1);
  if (const std::vector<std::string> toml = suggested_waivers(results); !toml.empty()) {
    page.open("details", {{"class", "data"}});
    page.element("summary", "To waive what is known, in the system's TOML file or a matrix");
    page.element("pre", join(toml, "\n")).close();
  }
  page.close();
}

}  // namespace clew
