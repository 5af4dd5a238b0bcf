#include "reports/html/html.h"

#include <algorithm>
#include <array>
#include <utility>

#include "harness/fault_uses.h"
#include "reports/html/html_split_brain.h"
#include "reports/html/page_template.h"
#include "reports/html/svg.h"
#include "reports/reporter.h"
#include "reports/results/coverage_text.h"
#include "reports/results/findings.h"
#include "reports/results/gates.h"
#include "reports/results/headline.h"
#include "reports/results/lead.h"
#include "reports/results/recording.h"
#include "reports/results/recovery.h"
#include "reports/results/remarks.h"
#include "reports/results/story.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {

namespace {

void head(Markup& page, const Results& results) {
  page.open("head");
  page.leaf("meta", {{"charset", "utf-8"}});
  page.leaf("meta",
            {{"http-equiv", "Content-Security-Policy"}, {"content", std::string(page_policy())}});
  page.leaf("meta", {{"name", "viewport"}, {"content", "width=device-width, initial-scale=1"}});
  page.leaf("meta", {{"name", "color-scheme"}, {"content", "light dark"}});
  const Headline above = headline(results);
  page.element("title", std::string(above.mark()) + " " + above.words + " · " + job_title(results));
  page.open("style").raw(page_style()).close();
  page.close();
}

void contents(Markup& page, const Results& results, const Recording& recording) {
  page.open("nav", {{"aria-label", "Contents"}});
  page.element("strong", "clew");
  const auto link = [&](bool present, std::string_view id, std::string_view label) {
    if (present) page.text(" ").element("a", label, {{"href", "#" + std::string(id)}});
  };
  link(!recording.diagrams.empty(), "diagram", "Diagram");
  link(!leading_findings(results).empty(), "findings", "Findings");
  link(recording.no_return.has_value(), "no-return", "Point of no return");
  link(!counterexamples(results).empty(), "counterexample", "Counterexample");
  const bool lanes = recording.operations.count > 0;
  link(lanes || !results.leaders.empty() || !fault_kinds(results.faults).empty(), "timeline",
       "Timeline");
  link(!results.groups.empty(), "groups", "Groups");
  link(!results.performance.bins.empty(), "performance", "Performance");
  link(key_count(results).total > 0, "keys", "Keys");
  link(!results.coverage.situations.empty(), "coverage", "Coverage");
  link(!results.verdicts.empty(), "checkers", "Checks");
  link(!results.faults.empty(), "faults", "Faults");
  link(lanes && !recording.logs.lines.empty(), "logs", "Logs");
  link(recording.job.size() > 1, "trend", "Trend");
  link(true, "operations", "Operations");
  link(true, "reproduce", "Reproduce");
  link(true, "help", "Help");
  page.close();
}

// What qualifies the verdict stands far down, so the first screen points to it.
void point_to_limits(Markup& page, const Results& results) {
  if (!has_coverage(results)) return;
  std::uint64_t incidents = 0;
  for (const Tolerated& group : results.tolerated) incidents += group.count;
  const std::size_t gaps = joined_gaps(results.coverage.untested).size();
  if (incidents + gaps == 0) return;
  page.open("p", {{"id", "limits"}, {"class", "job"}});
  if (incidents > 0)
    page.text("Tolerated: ")
        .element("a", counted(incidents, "incident"), {{"href", "#tolerated"}})
        .text(". ");
  if (gaps > 0)
    page.text("Not tested: ")
        .element("a", counted(gaps, "topic"), {{"href", "#not-tested"}})
        .text(".");
  page.close();
}

void recovery_figure(Markup& page, const Results& results) {
  const std::optional<RecoveryTime> slowest = slowest_recovery(results);
  if (!slowest) return;
  if (!slowest->reached)
    return html_figure(page, "longest recovery",
                       slowest->time == never ? "never" : "> " + format_duration(slowest->time),
                       recovery_text(*slowest));
  std::vector<Nanos> times;
  for (const RecoveryTime& it : recovery_times(results))
    if (it.reached) times.push_back(it.time);
  std::ranges::sort(times);
  html_figure(page, "longest recovery", format_duration(slowest->time),
              "after " + plain(slowest->after, 60) +
                  (times.size() < 2 ? ""
                                    : "; median of " + grouped(times.size()) + ": " +
                                          format_duration(times[(times.size() - 1) / 2])));
}

}  // namespace

void html_figure(Markup& page, std::string_view name, const std::string& value,
                 const std::string& detail) {
  page.open("div").element("dt", name).open("dd").text(value);
  if (!detail.empty()) page.text(" ").element("small", detail);
  page.close().close();
}

void html_banner(Markup& page, const Results& results) {
  const Headline above = headline(results);
  page.open("header", {{"class", "banner " + std::string(above.style())}});
  page.open("h1");
  page.element("span", above.mark(), {{"class", "symbol"}, {"aria-hidden", "true"}});
  page.text(" " + above.words);
  page.close();
  page.open("div");
  if (const auto findings = leading_findings(results); !findings.empty() && !is_waived(results)) {
    page.open("p", {{"id", "cause"}}).element("strong", findings.front().headline).close();
    html_split_brain(page, results, findings.front());
  }
  page.element("p", job_title(results), {{"class", "job"}});
  constexpr std::size_t one_line = 60;
  const std::string options = shown_options(results, 4000);
  if (!options.empty() && options.size() <= one_line)
    page.open("p").element("code", options).close();
  if (!results.sentence.empty()) page.element("p", lead_sentence(results), {{"class", "sentence"}});
  if (results.sentence.find(results.cause) == std::string::npos &&
      !results.cause.is(cause_code::vacuous))
    page.element("p", "Cause: " + plain(results.cause, 400), {{"class", "cause"}});
  if (results.outcome != Outcome::invalid || is_waived(results))
    for (const std::string& line : claim_lines(results.claims))
      page.element("p", line, {{"class", "job"}});
  if (is_waived(results))
    page.element("p", "Waived: " + waiver_reasons(results), {{"class", "job"}});
  point_to_limits(page, results);
  if (options.size() > one_line)
    page.open("details").element("summary", "Options of this run").element("code", options).close();
  for (const auto& [name, text] : results.environment)
    if (name == server_settings_fact)
      page.open("details")
          .element("summary", "Server settings of this run")
          .element("code", plain(text, 2000))
          .close();
  page.close().close();
}

void html_warnings(Markup& page, const Results& results) {
  const bool said = results.cause.is(cause_code::vacuous);  // In the sentence above.
  if ((said || results.vacuous.empty()) && results.warnings.empty()) return;
  page.open("ul", {{"class", "warnings"}});
  const auto list = [&](const std::vector<std::string>& texts, std::string_view before) {
    for (std::size_t i = 0; i < std::min<std::size_t>(texts.size(), 30); ++i)
      page.element("li", std::string(before) + plain(texts[i], 400));
    if (texts.size() > 30) page.element("li", grouped(texts.size() - 30) + " more");
  };
  if (!said) list(results.vacuous, "Not tested: ");
  list(results.warnings, "Warning: ");
  page.close();
}

void html_key_figures(Markup& page, const Results& results) {
  const Tally& ops = results.ops;
  const Performance& perf = results.performance;
  const KeyCount keys = key_count(results);
  page.open("section", {{"class", "figures"}, {"aria-label", "Key figures"}}).open("dl");
  html_figure(page, "operations", grouped(ops.total()),
              ops.total() > 0 ? "in " + format_duration(results.duration) : "");
  html_figure(
      page, "ok", percent(ops.ok, ops.total()),
      percent(ops.fail, ops.total()) + " fail, " + percent(ops.info, ops.total()) + " info");
  if (keys.total > 0)
    html_figure(page, "keys", grouped(keys.total),
                keys.invalid > 0 ? grouped(keys.invalid) + " ✗"
                                 : (keys.unknown > 0 ? grouped(keys.unknown) + " ?" : "all ✓"));
  if (results.lost_writes && results.lost_writes->lost > 0)
    html_figure(page, "acknowledged writes lost", "≥ " + grouped(results.lost_writes->lost),
                "of " + grouped(results.lost_writes->acknowledged));
  std::uint64_t planned = 0, verified = 0;
  for (const FaultRecord& fault : results.faults) {
    if (uses_of(fault).is_marker) continue;
    ++planned;
    verified += fault.verified ? 1 : 0;
  }
  html_figure(page, "faults in force", grouped(verified),
              planned == 0 ? "none planned" : "of " + grouped(planned) + " planned");
  if (!results.leaders.empty())
    html_figure(page, "leader changes", std::to_string(results.leader_changes));
  html_figure(page, "p99, quiet", latency(perf.p99_quiet), latency(perf.p99_fault) + " in faults");
  html_figure(page, "no write acknowledged for", latency(perf.longest_outage),
              "no successful read for " + latency(perf.longest_read_outage));
  recovery_figure(page, results);
  Nanos checking{};
  bool exact = true;
  for (const Verdict& verdict : results.verdicts) {
    checking += verdict.check_time;
    exact = exact && verdict.exact;
  }
  if (!results.verdicts.empty())
    html_figure(page, "checked in", format_duration(checking), exact ? "exact" : "not exact");
  for (const Gate& gate : results.gates)
    html_figure(page, "gate " + plain(gate.text, 60),
                std::string(gate_mark(gate)) + " " + std::string(gate_words(gate)),
                plain(gate.measured, 200));
  if (has_seed(results)) html_figure(page, "seed", std::to_string(results.seed));
  page.close().close();
}

void html_help(Markup& page) {
  page.open("section", {{"id", "help"}}).element("h2", "Help");
  const std::array<std::pair<std::string_view, std::string_view>, 8> texts{
      {{"ok, fail, info",
        "ok: it took effect, and the response is known. fail: it certainly did not take effect and "
        "never will, such as a failed compare-and-set. info: the outcome is unknown, such as after "
        "a timeout; it may take effect at any later time, or never."},
       {"Linearizable",
        "Every operation appears to happen at one instant between its request and its response. So "
        "all operations can be put into one order that respects real time: what completed before "
        "another began comes first. Replaying that order on a single, correct object gives exactly "
        "the responses the clients got. If no such order exists, the system showed something that "
        "one correct copy never could: not linearizable. If the search hit a limit: unknown."},
       {"Reading a counterexample",
        "A bar is an operation, from request to response; bars that overlap were concurrent and "
        "may take effect in either order. The numbers show the longest order that works and the "
        "state after each step. A red bar fits nowhere; its reason is beneath. A bar that fades "
        "out got no response."},
       {"Reading the diagram",
        "Each node is a line, and time runs down. An arrow is a message, named by its Raft type or "
        "else by its size. Red arrows are the chain that ends at the wrong response, and the last "
        "message of each other node that can have reached its node by then. They show what the "
        "node could know, and prove no cause. A break in the lines folds the messages and fsyncs "
        "that it counts. clew report RUN --diagram FROM..TO draws any other stretch."},
       {"Reading the timeline",
        "Each lane is a client, with the node that it used first; a client whose response was lost "
        "stays in its lane, and has a new process number in history.jsonl. Seen from afar, a "
        "column shows how its time "
        "was "
        "shared out among outcomes, the unusual ones on top and never less than a pixel. Seen from "
        "near, each operation is a bar, and an unknown outcome fades out: it may still take "
        "effect. "
        "Above are the faults that were seen to be in force, and what each node was: leader of a "
        "term, down, paused, with its clock off. Drag to pan, Shift and drag to zoom into a "
        "stretch, "
        "Ctrl and the wheel to zoom. Keys: + and - zoom, a and d pan, 0 shows the whole run, e "
        "goes "
        "to the next counterexample, [ and ] to a fault, arrows walk from operation to operation. "
        "A red triangle marks the first symptom of a finding. The address keeps the view: a copied "
        "link opens it again."},
       {"Reading the charts",
        "Latencies are those of ok operations, on a logarithmic scale: p99 is what 99 of 100 "
        "stayed under. Percentiles of an interval with fewer than 20 operations mean little. "
        "Availability counts ok operations and failed compare-and-sets; below 100 %, clients saw "
        "errors or timeouts. Red at the bottom: intervals without any success. Shaded: active "
        "faults. Clients wait for a response before their next request, so a slow system also gets "
        "fewer requests."},
       {"What still holds",
        "Consistency models that ignore real time, key by key. Sequential consistency: one order "
        "of all operations keeps each client's own order and explains every response. Monotonic "
        "reads: a client that saw a value never sees an older one. Monotonic writes: a client's "
        "writes take effect in its order. Read your writes: a client never sees less than it "
        "wrote. Writes follow reads: what a client writes comes after what it saw. Each is checked "
        "by itself, on top of monotonic writes; a client whose response was lost counts as a new "
        "one. A stale read returned a value that had certainly been overwritten before the read "
        "began."},
       {"Vacuous",
        "Nothing was really tested: no read or no write succeeded, or none of the planned faults "
        "was seen to take effect. Such a run is never a pass."}}};
  for (const auto& [term, text] : texts)
    page.open("details").element("summary", term).element("p", text).close();
  page.close();
}

void html_sign_off(Markup& page, const Results& results) {
  page.open("section", {{"class", "sign-off"}}).element("h2", "Sign-off");
  page.element("p", "Scope: " + job_title(results) +
                        (has_seed(results) ? ", seed " + std::to_string(results.seed) : "") + ", " +
                        counted(results.ops.total(), "operation") +
                        ". Result: " + headline(results).words + ".");
  page.element("p",
               "Name ______________________   Date ______________   Signature "
               "______________________");
  page.close();
}

namespace {

// Says so where the page has less than was recorded.
void left_out(Markup& page, const Results& results, const Recording& recording) {
  const Operations& ops = recording.operations;
  std::vector<std::string> parts;
  if (ops.values_left_out > 0)
    parts.push_back("the values of " + counted(ops.values_left_out, "operation"));
  if (recording.detail >= Detail::no_logs) parts.push_back("the logs");
  if (recording.detail >= Detail::no_logs && !results.findings.empty())
    parts.push_back("the diagrams");
  const bool excerpt = recording.excerpt && recording.detail < Detail::failing_operations;
  if (recording.excerpt && ops.count > 0)
    page.element("p",
                 "This run is long, so the timeline is an excerpt: it has " + grouped(ops.count) +
                     " of its " + counted(ops.count + ops.left_out, "operation") + ", from " +
                     span(recording.excerpt->from, recording.excerpt->to) +
                     " and from the counterexamples. The verdict, the totals and the charts cover "
                     "all of them.",
                 {{"class", "note"}});
  if (ops.left_out > 0 && !excerpt)
    parts.push_back(counted(ops.left_out, "operation") +
                    (ops.count > 0 && !recording.excerpt ? " on keys that did not fail" : ""));
  if (parts.empty()) return;
  std::string list = parts.front();
  for (std::size_t i = 1; i < parts.size(); ++i)
    list += (i + 1 < parts.size() ? ", " : " and ") + parts[i];
  page.element("p",
               "Left out, to keep this page small: " + list +
                   ". The totals and the counterexamples are of all; history.jsonl and the folder "
                   "nodes have the rest, and --report-max-mb lets more in.",
               {{"class", "note"}});
}

// One self-contained page that asks nobody for anything. It is whole without JavaScript; its
// script adds what needs one: every operation, zoom, search, links into the middle.
class Html : public Reporter {
 public:
  static constexpr std::string_view name = "html";
  static constexpr std::string_view summary = "one page for people: report.html";
  static constexpr std::array<OptionSpec, 0> options{};
  explicit Html(const Options&) {}

  std::string_view file_name() const override { return "report.html"; }

  bool shows_recording() const override { return true; }

  std::string render(const Results& results) const override { return render(results, {}); }

  std::string render(const Results& results, const Recording& recording) const override {
    Markup page;
    page.raw("<!DOCTYPE html>\n").open("html", {{"lang", "en"}});
    head(page, results);
    page.open("body");
    contents(page, results, recording);
    page.open("main");
    html_banner(page, results);
    html_diagrams(page, recording);
    html_findings(page, results, recording);
    html_no_return(page, recording);
    html_warnings(page, results);
    html_key_figures(page, results);
    html_counterexamples(page, results, recording);
    html_timeline(page, results, recording);
    html_groups(page, results);
    left_out(page, results, recording);
    html_performance(page, results, recording);
    html_keys(page, results);
    html_coverage(page, results);
    html_checkers(page, results);
    html_faults(page, results);
    html_logs(page, results, recording);
    html_trend(page, results, recording);
    html_operations(page, results);
    html_reproduce(page, results);
    html_help(page);
    html_sign_off(page, results);
    page.close();
    if (recording.operations.count > 0) html_data(page, results, recording);
    page.open("script").raw(page_script()).close();
    page.close().close();
    return page.take();
  }
};

const Register<Reporter, Html> html_registered;

}  // namespace
}  // namespace clew
