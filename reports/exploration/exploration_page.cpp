#include <algorithm>

#include "harness/util/text.h"
#include "reports/exploration/exploration.h"
#include "reports/exploration/function_list.h"
#include "reports/html/frame.h"
#include "reports/html/svg.h"
#include "reports/results/lead.h"
#include "reports/results/main_gaps.h"
#include "reports/wording.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

void write_rows(Markup& page, const std::vector<std::string>& heads,
                const std::vector<std::vector<std::string>>& rows) {
  page.open("div", {{"class", "scroll"}}).open("table").open("thead").open("tr");
  for (const std::string& head : heads) page.element("th", head);
  page.close().close().open("tbody");
  for (const auto& row : rows) {
    page.open("tr");
    for (const std::string& cell : row) page.element("td", cell);
    page.close();
  }
  page.close().close().close();
}

// Relative, so that the store can be moved.
std::string link_to_report(const fs::path& run, const fs::path& from) {
  std::string link;
  for (const fs::path& part : fs::weakly_canonical(fs::absolute(run))
                                  .lexically_relative(fs::weakly_canonical(fs::absolute(from))))
    link += percent_encoded(part.string()) + "/";
  return link + "report.html";
}

void write_other_runs(Markup& page, const std::vector<OtherRun>& others) {
  if (others.empty()) return;
  page.open("details").element("summary", counted(others.size(), "more example"));
  for (const OtherRun& run : others) page.element("p", run.text).element("code", run.command);
  page.close();
}

void write_finding(Markup& page, const Exploration& exploration, const ExploredFinding& finding,
                   const fs::path& folder) {
  page.element("h2", headline(finding.results).words + ": " + finding.title());
  if (const auto shown = leading_findings(finding.results); !shown.empty())
    page.open("p").element("strong", cause_line(finding.results, shown.front())).close();
  page.element("p", lead_sentence(finding.results)).open("ul");
  for (const auto& [label, fact] : finding_facts(exploration, finding))
    page.open("li").text(label + ": ").element(label == "repeat" ? "code" : "span", fact).close();
  page.close();
  write_other_runs(page, finding.others);
  if (finding.folder.empty()) return;
  page.open("p");
  page.element("a", "The report of this run", {{"href", link_to_report(finding.folder, folder)}});
  page.close();
}

void write_troubles(Markup& page, const Exploration& it) {
  if (it.inconclusive == 0) return;
  page.element("h2", counted(it.inconclusive, "run") + " without a verdict");
  for (const ExploredTrouble& trouble : it.troubles) {
    page.open("details")
        .element("summary", counted(trouble.runs, "run") + ", such as: " + trouble.text)
        .element("code", trouble.command);
    write_other_runs(page, trouble.others);
    page.close();
  }
}

void write_tolerated(Markup& page, const Exploration& it) {
  if (it.tolerated.empty()) return;
  std::vector<std::vector<std::string>> rows;
  rows.reserve(it.tolerated.size());
  for (const Tolerated& group : it.tolerated)
    rows.push_back({group.rule, grouped(group.count), group.example, group.command});
  std::ranges::sort(rows);
  page.element("h2", "Tolerated");
  write_rows(page, {"rule", "times", "first time", "repeat"}, rows);
}

// A step for each situation, at the time of the search when it was first reached.
void plot_coverage(Markup& page, const std::vector<Nanos>& firsts, const Exploration& it) {
  constexpr double left = 34, right = 420, top = 28, bottom = 180;
  constexpr Paint axis{"lmax", "none", "#57606a"};
  const bool in_minutes = it.took > std::chrono::minutes(5);
  const auto units = [&](Nanos time) {
    return std::chrono::duration<double>(time).count() / (in_minutes ? 60 : 1);
  };
  const double end = std::max({units(it.took), firsts.empty() ? 0 : units(firsts.back()), 1.0});
  const auto all =
      static_cast<double>(std::max({it.situations.size(), firsts.size(), std::size_t{5}}));
  const auto x = [&](double time) { return left + (right - left) * time / end; };
  const auto y = [&](double count) { return bottom - (bottom - top) * count / all; };
  page.open("div", {{"class", "spark"}});
  open_svg(page, right + 24, bottom + 42,
           "The number of situations reached, over the search's time");
  svg_text(page, 0, 14, "situations reached, of " + grouped(it.situations.size()), {"m"});
  for (const double count : ticks(0, all, 5)) {
    svg_line(page, left, y(count), right, y(count), paint::grid);
    svg_text(page, left - 6, y(count) + 4, decimal(count, 0), {"m", "end"});
  }
  const std::vector<double> times = ticks(0, end, 6);
  for (const double time : times)
    svg_text(page, x(time), bottom + 17, tick_label(time, times.at(1), in_minutes ? "min" : "s"),
             {"m", "middle"});
  svg_text(page, x(end / 2), bottom + 36, "time of the search", {"m", "middle"});
  const auto trace = [&](const std::string& path, const Paint& with, double thickness) {
    page.leaf("path", {{"class", std::string(with.name)},
                       {"d", "M" + decimal(left, 0) + " " + path + "H" + decimal(right, 0)},
                       {"fill", "none"},
                       {"stroke", std::string(with.stroke)},
                       {"stroke-width", thickness}});
  };
  trace(decimal(top, 0) + "V" + decimal(bottom, 0), axis, 1);
  std::string steps = decimal(bottom, 0);
  double count = 0;
  for (const Nanos first : firsts)
    steps += "H" + decimal(x(units(first)), 1) + "V" + decimal(y(++count), 1);
  trace(steps, {"l50", "none", "#1f5aa6"}, 2);
  page.close().close();
}

void write_coverage(Markup& page, const Exploration& it) {
  std::vector<Nanos> firsts;
  firsts.reserve(it.reached_after.size());
  for (const auto& [name, time] : it.reached_after) firsts.push_back(time);
  std::ranges::sort(firsts);
  page.element("h2", "Coverage over time");
  plot_coverage(page, firsts, it);
  if (!firsts.empty())
    page.element("p", "The last new situation came after " + format_duration(firsts.back()) +
                          " of " + format_duration(it.took) + ".");

  std::vector<std::vector<std::string>> reached, missed;
  for (const Reached& each : it.situations)
    (each.count == 0 ? missed : reached)
        .push_back({each.name, each.count == 0 ? each.what : grouped(each.count)});
  for (const auto& [fault, count] : it.faults)
    (count == 0 ? missed : reached)
        .push_back({"the fault " + fault, count == 0 ? "it never took effect" : grouped(count)});
  for (const Untested& gap : it.untested.value_or(std::vector<Untested>{}))
    missed.push_back({gap.what, gap.why + (gap.enable.empty() ? "" : "; try " + gap.enable)});
  page.element("h2", "Never reached");
  write_rows(page, {"what", "details"}, missed);
  page.element("h2", "Reached");
  write_rows(page, {"what", "times"}, reached);
}

}  // namespace

std::string exploration_page(const Exploration& it, const fs::path& folder) {
  const Headline top = exploration_headline(it);
  return standalone_page(top.words + " " + exploration_title(it), [&](Markup& page) {
    page.open("h1");
    page.element("span", std::string(top.mark()) + " " + top.words,
                 {{"class", "v-" + std::string(top.name())}});
    page.text(" " + exploration_title(it)).close();
    page.element(
        "p", exploration_totals(it) + " An election took " + format_duration(it.election) + ".");
    page.element("p", exploration_origin(it));
    if (it.untested)
      for (const std::string& line : main_gap_lines(*it.untested)) page.element("p", line);
    for (const std::string& shard : it.missing) page.element("p", shard);
    for (const auto& [reason, runs] : it.waived)
      page.element("p", "Waived in " + counted(runs, "run") + ": " + reason);
    for (const ExploredFinding& finding : it.findings) write_finding(page, it, finding, folder);
    write_troubles(page, it);
    write_tolerated(page, it);
    write_coverage(page, it);
    write_function_list(page, it.code);
  });
}

}  // namespace clew
