#include <algorithm>

#include "harness/util/text.h"
#include "reports/exploration/exploration.h"
#include "reports/exploration/function_list.h"
#include "reports/exploration/sweep_report.h"
#include "reports/html/frame.h"
#include "reports/html/html.h"
#include "reports/html/svg.h"
#include "reports/results/defects.h"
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

void write_run_link(Markup& page, const fs::path& run, const fs::path& folder) {
  if (run.empty()) return;
  std::string link = link_to_report(run, folder);
  const bool has_report = page_of_run(run) != run;
  if (!has_report) link.erase(link.rfind('/') + 1);
  page.open("p")
      .element("a", has_report ? "The report of this run" : "The files of this run",
               {{"href", link}})
      .close();
}

void write_other_runs(Markup& page, const std::vector<OtherRun>& others, const fs::path& folder) {
  if (others.empty()) return;
  page.open("details").element("summary", counted(others.size(), "more example"));
  for (const OtherRun& run : others) {
    page.element("p", run.text).element("code", run.command, {{"class", "command"}});
    write_run_link(page, run.folder, folder);
  }
  page.close();
}

void write_finding(Markup& page, const Exploration& exploration, const ExploredFinding& finding,
                   const fs::path& folder) {
  page.open("article", {{"class", "finding"}});
  const std::string novelty =
      finding.novelty ? capitalized(std::string(to_string(*finding.novelty))) + " · " : "";
  page.element("h3",
               novelty + headline(finding.results).words + ": " + plain(finding.title(), 160));
  if (const auto shown = leading_findings(finding.results); !shown.empty())
    page.open("p").element("strong", shown.front().headline).close();
  page.element("p", lead_sentence(finding.results));
  if (!finding.folder.empty())
    page.open("p")
        .element("a", "The report of this run", {{"href", link_to_report(finding.folder, folder)}})
        .close();
  page.open("dl");
  for (const auto& [label, fact] : finding_facts(exploration, finding)) {
    const bool is_command = label == "repeat" || label == "in lab";
    page.element("dt", label)
        .open("dd")
        .element(is_command ? "code" : "span", fact, {{"class", is_command ? "command" : "fact"}})
        .close();
  }
  page.close();
  write_other_runs(page, finding.others, folder);
  if (!finding.diagram.svg.empty()) {
    // Several would push the sweep far down.
    const auto first = std::ranges::find_if(exploration.findings, &ExploredFinding::is_news);
    const bool is_open = first != exploration.findings.end() && &finding == &*first;
    is_open ? page.open("details", {{"open", "open"}}) : page.open("details");
    page.element("summary", "What the nodes did");
    html_diagram(page, finding.diagram, "Diagram of " + plain(finding.title(), 60));
    page.close();
  }
  page.close();
}

void write_banner(Markup& page, const Exploration& it) {
  const Headline top = exploration_headline(it);
  page.open("header", {{"class", "banner " + std::string(top.style())}}).open("h1");
  page.element("span", top.mark(), {{"class", "symbol"}, {"aria-hidden", "true"}});
  page.text(" " + top.words).close().open("div");
  page.element("p", exploration_title(it) + ", " + exploration_origin(it), {{"class", "job"}});
  page.element("p", exploration_totals(it), {{"class", "sentence"}});
  for (const std::string& loss : losses_in(it.comparison))
    page.open("p")
        .element("strong", capitalized(loss) + " on " + plain(it.comparison.build_before) + ".")
        .close();
  for (const AbsentFinding& finding : it.absent)
    page.element("p", "Not seen again: " + plain(finding.sentence(), 1000) + ".");
  if (it.untested)
    for (const std::string& line : main_gap_lines(*it.untested)) page.element("p", line);
  for (const std::string& shard : it.missing) page.element("p", shard);
  for (const auto& [reason, runs] : it.waived)
    page.element("p", "Waived in " + counted(runs, "run") + ": " + reason);
  if (const std::string advice = lab_advice(it); !advice.empty()) page.element("p", advice);
  page.close().close();
}

void write_figures(Markup& page, const Exploration& it) {
  std::uint64_t faults = 0;
  for (const auto& [fault, count] : it.faults) faults += count;
  page.open("section", {{"class", "figures"}, {"aria-label", "Key figures"}}).open("dl");
  html_figure(page, "runs", grouped(it.run_count()), "in " + whole_seconds(it.took));
  html_figure(page, "passed", grouped(it.passed));
  html_figure(page, "failed", grouped(it.failed));
  html_figure(page, "without a verdict", grouped(it.inconclusive));
  html_figure(page, "faults in force", grouped(faults));
  html_figure(page, "elections", grouped(it.elections),
              "of " + format_duration(it.election) + " each");
  html_figure(page, "situations", grouped(it.reached_after.size()),
              "of " + grouped(it.situations.size()));
  page.close().close();
}

void write_troubles(Markup& page, const Exploration& it, const fs::path& folder) {
  if (it.inconclusive == 0) return;
  page.element("h2", counted(it.inconclusive, "run") + " without a verdict", {{"id", "undecided"}});
  for (const ExploredTrouble& trouble : it.troubles) {
    page.open("details")
        .element("summary", counted(trouble.runs, "run") + ", such as: " + trouble.text)
        .element("code", trouble.command, {{"class", "command"}});
    write_run_link(page, trouble.folder, folder);
    write_other_runs(page, trouble.others, folder);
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
  page.element("h2", "Tolerated", {{"id", "tolerated"}});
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
  page.element("h2", "Coverage over time", {{"id", "coverage"}});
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
  for (const Untested& gap : gaps_of_all_runs(it))
    missed.push_back({gap.what, gap.why + (gap.enable.empty() ? "" : "; try " + gap.enable)});
  if (const std::string lacking = it.shortfall(); !lacking.empty())
    page.element("p", "Not shown: " + plain(lacking, 1000) + ".");
  html_claims(page, it.examined_claims());
  page.element("h3", "Never reached");
  write_rows(page, {"what", "details"}, missed);
  decltype(missed) partial;
  for (const auto& [gap, runs] : partial_gaps(it))
    partial.push_back({gap.what, "in " + grouped(runs) + " of " +
                                     counted(it.runs_with_coverage, "run") + ": " + gap.why});
  if (!partial.empty()) {
    page.open("details").element("summary", "What only some runs left untested");
    write_rows(page, {"what", "details"}, partial);
    page.close();
  }
  page.open("details").element("summary", "What was reached, and how often");
  write_rows(page, {"what", "times"}, reached);
  page.close();
}

}  // namespace

std::string exploration_page(const Exploration& it, const fs::path& folder) {
  const bool has_sweep = !it.sweep.operations.empty();
  std::vector<PageSection> sections;
  if (!it.findings.empty()) sections.push_back({"findings", "Findings"});
  if (!it.comparison.now.empty()) sections.push_back({"builds", "Builds"});
  if (has_sweep) sections.push_back({"sweep", "Sweep"});
  if (it.inconclusive > 0) sections.push_back({"undecided", "Without a verdict"});
  if (!it.tolerated.empty()) sections.push_back({"tolerated", "Tolerated"});
  sections.push_back({"coverage", "Coverage"});
  const std::string title = exploration_headline(it).words + " " + exploration_title(it);
  return standalone_page(title, sections, [&](Markup& page) {
    write_banner(page, it);
    write_figures(page, it);
    if (!it.sources.empty()) page.element("p", "Rounds by source: " + source_summary(it) + ".");
    if (!it.findings.empty()) page.element("h2", "Findings", {{"id", "findings"}});
    for (const bool is_news : {true, false})
      for (const ExploredFinding& finding : it.findings)
        if (finding.is_news() == is_news) write_finding(page, it, finding, folder);
    if (!it.comparison.now.empty()) {
      page.element("h2", "This build and the one before", {{"id", "builds"}});
      write_comparison(page, it.comparison);
    }
    if (has_sweep) page.element("h2", "Sweep", {{"id", "sweep"}});
    write_sweep(page, it.sweep);
    write_troubles(page, it, folder);
    write_tolerated(page, it);
    write_coverage(page, it);
    write_function_list(page, it.code);
  });
}

}  // namespace clew
