#include "checkers/library/message.h"

#include <algorithm>

#include "harness/util/excerpt.h"

namespace clew::api {
namespace {

constexpr std::size_t max_rows = 30, max_text = 200;

std::string row(const ShownCall& call) {
  const std::string end =
      call.returned == Nanos::max() ? "?" : std::to_string(call.returned.count());
  return "  [" + std::to_string(call.invoked.count()) + ", " + end + "] " + client_name(call) +
         ": " + excerpt(call.text, max_text);
}

// Minimising removes from a result what the omitted operations put there. The reader should still
// find the result that her code returned.
void show_recorded_result(ShownCall& call, const clew::History& history) {
  constexpr std::string_view reduced = " (others left out)";
  if (!call.text.ends_with(reduced)) return;
  const Op& response = history.ops()[history.completion(static_cast<std::size_t>(call.index))];
  call.text.resize(call.text.size() - reduced.size());
  call.text += " (it returned " + excerpt(to_text(response.value)) +
               "; the effects of omitted operations are removed)";
}

// Keeps the last rows: that is where an order gets stuck.
template <class Items, class Row>
std::string section(const std::string& title, const Items& items, const Row& row_of) {
  if (items.empty()) return "";
  std::string out = title + "\n";
  const std::size_t skipped = items.size() - std::min(items.size(), max_rows);
  if (skipped > 0) out += "  (" + std::to_string(skipped) + " more)\n";
  for (std::size_t i = skipped; i < items.size(); ++i) out += row_of(items[i]) + "\n";
  return out;
}

}  // namespace

std::string violation_message(const clew::Verdict& verdict, const clew::History& history) {
  const auto on_key = [](const std::string& key) { return key.empty() ? "" : " on key " + key; };
  if (verdict.counterexamples.empty())
    return "Not linearizable" + on_key(verdict.keys.front().key) +
           ". A limit was reached before a counterexample was ready; raise clew::Limits.\n";
  Counterexample shown = verdict.counterexamples.front();
  for (ShownCall& call : shown.calls) show_recorded_result(call, history);
  std::string out = "Not linearizable" + on_key(shown.key);
  if (!shown.anomaly.empty() && shown.anomaly != "non-linearizable") out += ": " + shown.anomaly;
  if (verdict.keys.size() > 1)
    out +=
        " (" +
        std::to_string(std::ranges::count(verdict.keys, Outcome::invalid, &KeyVerdict::outcome)) +
        " of " + std::to_string(verdict.keys.size()) + " keys fail)";
  out += ".\n";
  out += section(std::to_string(shown.calls.size()) + " of " + std::to_string(shown.calls_in_key) +
                     " operations, as [invocation, response] in event numbers:",
                 shown.calls, row);
  out += section("A longest legal order ends with these, each followed by the state:", shown.order,
                 [&](const Step& step) {
                   return row(shown.calls[step.call]) + "  => " + excerpt(step.state, max_text);
                 });
  out += section("Cannot be placed:", shown.blocked, [&](const Blocked& blocked) {
    return row(shown.calls[blocked.call]) + ": " + excerpt(blocked.reason, 2 * max_text);
  });
  return out;
}

}  // namespace clew::api
