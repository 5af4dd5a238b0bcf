#include <algorithm>

#include "harness/util/program_name.h"
#include "harness/util/text.h"
#include "reports/html/html.h"
#include "reports/results/findings.h"
#include "reports/results/recording.h"
#include "reports/results/remarks.h"
#include "reports/results/responses.h"
#include "reports/results/story.h"
#include "reports/wording.h"

namespace clew {
namespace {

// A drawing has so many `rows` for faults.
void omitted_faults(Markup& page, const Results& results, const RuledFinding& finding,
                    std::size_t rows) {
  std::vector<std::string> omitted;
  std::size_t drawn = 0;
  for (const FaultRecord* fault : drawn_faults(results, finding))
    if (++drawn > rows) omitted.push_back(fault_label(*fault));
  if (!omitted.empty())
    page.element("figcaption", "The drawing omits " + counted(omitted.size(), "fault") + ": " +
                                   plain(join(omitted, "; "), 200));
}

constexpr std::size_t most_shown = 10;
constexpr std::size_t longest_table = 200;
constexpr std::size_t steps_shown = 8;

void size_line(Markup& page, const Counterexample& shown) {
  page.open("p", {{"class", "note"}});
  page.text(how_small(shown) + " ");
  if (shown.calls.size() > most_drawn_calls)
    page.text("Drawn are the " + std::to_string(most_drawn_calls) + " around the failure. ");
  if (!shown.cycle.empty()) {
    page.text(
        "Each numbered operation must come before the next one, and the last before the first.");
  } else if (!shown.order.empty() || !shown.blocked.empty()) {
    page.text(
        "Green numbers: an order that works, with the state after each step. ✗: an operation that "
        "fits nowhere.");
  }
  page.close();
}

std::string who(const ShownCall& call) {
  return " by " + client_name(call) + (call.node.empty() ? "" : " on " + plain(call.node, 40));
}

// The drawing in words.
void why_no_order_works(Markup& page, const Counterexample& shown) {
  if (shown.blocked.empty()) return;
  page.open("div", {{"class", "why"}}).element("h4", "Why no order works");
  page.open("ul", {{"class", "reasons"}});
  const std::size_t steps = shown.order.size();
  const std::size_t first = steps > steps_shown ? steps - steps_shown : 0;
  if (first > 0) page.element("li", "… after " + counted(first, "earlier step"));
  for (std::size_t k = first; k < steps; ++k) {
    const ShownCall& call = shown.calls[shown.order[k].call];
    page.open("li");
    page.element("span", std::to_string(k + 1), {{"class", "step"}});
    page.text(" ").element("code", call_text(call.text, 80));
    page.text(who(call) + ". State: " + plain(shown.order[k].state, 80));
    page.close();
  }
  for (std::size_t i = 0; i < std::min<std::size_t>(shown.blocked.size(), 20); ++i) {
    const ShownCall& call = shown.calls[shown.blocked[i].call];
    page.open("li");
    page.element("span", "✗", {{"class", "cross"}});
    page.text(" ").element("code", call_text(call.text, 80));
    page.text(who(call) + (call.outcome == Kind::info ? ": " : " fits nowhere: ") +
              plain(shown.blocked[i].reason, 300));
    page.close();
  }
  if (shown.blocked.size() > 20)
    page.element("li", "and " + counted(shown.blocked.size() - 20, "other operation") + ".");
  page.close().close();
}

void cycle(Markup& page, const Counterexample& shown) {
  if (shown.cycle.empty()) return;
  page.element("h4", "Why no order works");
  page.open("ol", {{"class", "reasons"}});
  for (std::size_t i = 0; i < std::min<std::size_t>(shown.cycle.size(), 50); ++i) {
    const Edge& edge = shown.cycle[i];
    page.open("li");
    page.element("code", call_text(shown.calls[edge.from].text, 80));
    page.text(" comes before ");
    page.element("code", call_text(shown.calls[edge.to].text, 80));
    page.text(": " + plain(edge.why, 200));
    page.close();
  }
  page.close();
}

// In small: the drawing shows the first order alone.
void other_orders(Markup& page, const Counterexample& shown) {
  if (shown.other_orders.empty()) return;
  page.open("details");
  page.element("summary", counted(shown.other_orders.size(), "other order") +
                              " as long, and why each comes to an end");
  page.open("ol", {{"class", "reasons"}});
  for (const LegalOrder& other : shown.other_orders) {
    page.open("li");
    const std::size_t steps = other.order.size();
    if (steps > steps_shown) page.text("… ");
    for (std::size_t k = steps > steps_shown ? steps - steps_shown : 0; k < steps; ++k) {
      page.element("code", call_text(shown.calls[other.order[k].call].text, 60));
      page.text(" [" + plain(other.order[k].state, 40) + "], ");
    }
    page.text("then ");
    for (std::size_t i = 0; i < std::min<std::size_t>(other.blocked.size(), 5); ++i) {
      if (i > 0) page.text("; ");
      page.element("span", "✗", {{"class", "cross"}});
      page.text(" ");
      page.element("code", call_text(shown.calls[other.blocked[i].call].text, 60));
      page.text(": " + plain(other.blocked[i].reason, 200));
    }
    if (other.blocked.size() > 5)
      page.text("; " + counted(other.blocked.size() - 5, "other operation") + " blocked, too");
    page.close();
  }
  page.close().close();
}

void argument(Markup& page, const Counterexample& shown) {
  if (shown.let_then.empty()) return;
  page.element("h4", "The argument");
  page.open("p", {{"class", "argument"}});
  const std::size_t lines = std::min<std::size_t>(shown.let_then.size(), 50);
  for (std::size_t i = 0; i < lines; ++i) {
    if (i > 0) page.leaf("br");
    page.text(call_text(shown.let_then[i], 1000));
  }
  page.close();
}

void calls_table(Markup& page, const Results& results, const Counterexample& shown) {
  const auto [first, last] = shown_range(shown, longest_table);
  page.open("details");
  page.element("summary", "The " + counted(last - first, "operation") + " as a table");
  open_scroll(page, "Operations of the counterexample");
  page.open("table");
  table_head(page, {"#op", "client", "#process", "node", "leader", "operation", "#invoked",
                    "#returned", "outcome", "place"});
  page.open("tbody");
  const std::vector<std::size_t> numbers = call_numbers(shown);
  const std::string group = results.groups.empty() ? "" : finding_for(results, shown).group;
  for (std::size_t i = first; i < last; ++i) {
    const ShownCall& call = shown.calls[i];
    const Blocked* blocked = blocked_at(shown, i);
    page.open("tr", {{"class", blocked != nullptr ? "bad" : ""}});
    cell(page, std::to_string(call.index), "num");
    cell(page, client_name(call));
    cell(page, std::to_string(call.process), "num");
    cell(page, plain(call.node, 40));
    const Nanos end = call.returned == never ? call.invoked : call.returned;
    const auto leader = leader_at(results, call.node, end, end, group);
    cell(page, !leader ? "–"
                       : plain(leader->node, 40) + (leader->term == 0 ? "" : ",") +
                             of_term(leader->term));
    cell(page, call_text(call.text, 200), "code");
    cell(page, at_second(call.invoked), "num");
    cell(page, call.returned == Nanos::max() ? "not known" : at_second(call.returned), "num");
    cell(page, to_string(call.outcome));
    const std::string place = numbers[i] > 0 ? "step " + std::to_string(numbers[i]) : "";
    cell(page, blocked != nullptr ? "✗ fits nowhere" : place);
    page.close();
  }
  page.close().close().close();
  if (first > 0 || last < shown.calls.size())
    page.element("p",
                 counted(shown.calls.size() - (last - first), "operation") +
                     " further from the failure left out; results.json has all.",
                 {{"class", "note"}});
  page.close();
}

void responses_table(Markup& page, const Results& results, const Counterexample& shown) {
  const ResponseRows all = response_rows(results, shown, longest_table);
  if (all.rows.empty()) return;
  page.element("h4", "The responses");
  open_scroll(page, "Raw responses of the counterexample");
  page.open("table");
  table_head(page, {"#op", "operation", "response", "classified by"});
  page.open("tbody");
  for (const ResponseRow& row : all.rows) {
    page.open("tr");
    cell(page, std::to_string(row.op), "num");
    cell(page, row.operation, "code");
    cell(page, row.response, "code");
    cell(page, row.rule.empty() ? "the client program" : row.rule, "code");
    page.close();
  }
  page.close().close().close();
  if (all.left_out > 0)
    page.element("p", "results.json has " + counted(all.left_out, "more response") + ".",
                 {{"class", "note"}});
}

// What a test of the system, or of clew, can keep.
void fixture(Markup& page, const Results& results, const std::string& history) {
  // Transactions by themselves would lack the writers of most of what they read.
  if (history.empty() || !results.verdicts.front().isolation.empty()) return;
  page.open("details", {{"class", "fixture"}});
  page.element("summary", "The same as a history of its own, for a test");
  page.open("p").text("Saved as counterexample.jsonl, it is found invalid again by ");
  page.element("code", std::string(program_name()) + " check counterexample.jsonl --workload " +
                           results.workload);
  page.text(".").close();
  page.element("pre", history);
  page.close();
}

// Short pauses cannot be seen to scale, and lengths not in order of events: so both.
void other_drawing(Markup& page, const Results& results, const Counterexample& shown,
                   const std::string& id, Scale scale) {
  if (shown.calls.empty() || shown.calls.size() > most_drawn_calls) return;
  page.open("details", {{"class", "other-scale"}});
  page.element("summary", scale == Scale::time ? "The same in real time, to scale"
                                               : "The same in order of events");
  page.open("figure");
  open_scroll(page, "Drawing of the counterexample");
  svg_counterexample(page, results, shown, id + "-other", scale);
  page.close().close().close();
}

void one(Markup& page, const Results& results, const Recording& recording, std::size_t number) {
  const Counterexample& shown = *counterexamples(results)[number - 1];
  page.open("article", {{"class", "counterexample"}, {"id", "bad-" + std::to_string(number)}});
  page.open("h3");
  page.text(shown.key.empty() ? "The history: " : "Key " + plain(shown.key, 80) + ": ");
  const RuledFinding finding = finding_for(results, shown);
  page.element("span", finding.name, {{"class", "class"}});
  page.close();
  const std::string leaders =
      leadership(results, finding.window.from, finding.window.to, finding.group);
  page.element(
      "p", finding_text(results, finding) +
               (leaders.empty() ? "" : " In its window, " + leaders + ".") +
               (number == 1 || finding.evidence.empty() ? "" : " " + plain(finding.evidence, 600)));
  page.open("figure", {{"class", "broad"}});
  open_scroll(page, "Drawing of the counterexample");
  const std::string id = "cx" + std::to_string(number);
  const bool to_scale = svg_counterexample(page, results, shown, id, Scale::readable);
  page.close();
  omitted_faults(page, results, finding, most_drawn_faults);
  page.close();
  if (!shown.calls.empty()) {  // The style sheet shows it in place of the other.
    page.open("figure", {{"class", "narrow"}, {"hidden", "hidden"}});
    svg_narrow_counterexample(page, shown);
    omitted_faults(page, results, finding, 0);
    page.close();
  }
  other_drawing(page, results, shown, id, to_scale ? Scale::order : Scale::time);
  size_line(page, shown);
  cycle(page, shown);
  why_no_order_works(page, shown);
  other_orders(page, shown);
  argument(page, shown);
  responses_table(page, results, shown);
  calls_table(page, results, shown);
  if (number <= recording.fixtures.size()) fixture(page, results, recording.fixtures[number - 1]);
  page.close();
}

void list_remarks(Markup& page, const Results& results) {
  const std::vector<std::string> lines = remarks(results);
  if (lines.empty()) return;
  page.open("ul", {{"class", "remarks"}});
  for (const std::string& line : lines) page.element("li", line);
  page.close();
}

}  // namespace

void html_counterexamples(Markup& page, const Results& results, const Recording& recording) {
  const auto all = counterexamples(results);
  if (all.empty()) return;
  page.open("section", {{"id", "counterexample"}});
  page.element("h2", all.size() == 1 ? "Counterexample" : "Counterexamples");
  list_remarks(page, results);
  const std::size_t invalid = std::max(key_count(results).invalid, all.size());
  const bool one_for_each_key =
      std::ranges::all_of(all,
                          [&](const Counterexample* shown) {
                            return !shown->key.empty() &&
                                   std::ranges::count(all, shown->key, &Counterexample::key) == 1;
                          }) ||
      key_count(results).invalid > 1;
  if (invalid > 1)
    page.element("p",
                 grouped(std::min(all.size(), most_shown)) + " of " + grouped(invalid) +
                     (one_for_each_key ? " failing keys shown." : " anomalies shown."),
                 {{"class", "note"}});
  one(page, results, recording, 1);
  const std::size_t shown = std::min(all.size(), most_shown);
  if (shown > 1) {  // The first tells what went wrong; what comes next is when, and how bad.
    page.open("details", {{"class", "others"}});
    page.element("summary", counted(shown - 1, "further counterexample"));
    for (std::size_t i = 1; i < shown; ++i) one(page, results, recording, i + 1);
    page.close();
  }
  page.close();
}

}  // namespace clew
