#include "harness/analysis/tally_scan.h"

#include <algorithm>

#include "harness/util/short_text.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::size_t most_recent = 32;
constexpr std::size_t most_distinct_errors = 50'000;
constexpr std::size_t most_errors = 50;

void count(Tally& tally, Kind kind) {
  if (kind == Kind::ok) ++tally.ok;
  if (kind == Kind::fail) ++tally.fail;
  if (kind == Kind::info) ++tally.info;
}

// The most frequent ones; the rest in one line, so that the sum stays true.
std::map<std::string, std::uint64_t> most_frequent(std::map<std::string, std::uint64_t> errors) {
  if (errors.size() <= most_errors) return errors;
  std::vector<std::pair<std::string, std::uint64_t>> order(errors.begin(), errors.end());
  std::stable_sort(order.begin(), order.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  std::map<std::string, std::uint64_t> kept(order.begin(), order.begin() + (most_errors - 1));
  std::uint64_t rest = 0;
  for (std::size_t i = most_errors - 1; i < order.size(); ++i) rest += order[i].second;
  kept["(" + counted(order.size() - (most_errors - 1), "other text") + ")"] += rest;
  return kept;
}

}  // namespace

Tally& TallyScan::Tallies::of(const std::string& name) {
  for (const auto& [known, tally] : recent_)
    if (same_short_text(known, name)) return *tally;
  Tally& tally = tallies_[plain(name, 60)];
  if (recent_.size() < most_recent) recent_.emplace_back(name, &tally);
  return tally;
}

void TallyScan::add(const Op& invocation, Kind outcome) {
  count(ops_, outcome);
  count(by_function_.of(invocation.f), outcome);
  if (!invocation.node.empty()) count(by_node_.of(invocation.node), outcome);
}

void TallyScan::see(const ClientEvent& event) {
  const Op& op = event.op;
  stored_.see(event);
  last_ = op.time;
  if (first_ == never) first_ = op.time;
  if (op.kind == Kind::invoke) return;
  add(event.invocation, op.kind);
  if (op.kind == Kind::ok) return;
  if (errors_.size() < most_distinct_errors || errors_.contains(op.error)) {
    ++errors_[op.error];
  } else {
    ++errors_["(other texts)"];
  }
}

void TallyScan::see_unanswered(const ClientEvent& event) {
  add(event.invocation, Kind::info);
  ++errors_["never came back"];
}

void TallyScan::fill(Results& results) const {
  results.ops = ops_;
  results.by_function = by_function_.all();
  results.by_node = by_node_.all();
  std::map<std::string, std::uint64_t> errors;
  for (const auto& [error, times] : errors_) {
    const std::string text = plain(error);
    errors[text.empty() ? "(no text)" : text] += times;
  }
  results.errors = most_frequent(std::move(errors));
  results.duration = first_ == never ? Nanos{} : last_ - first_;
  results.vacuous.clear();
  if (const char* why = stored_.why_vacuous()) results.vacuous.emplace_back(why);
}

}  // namespace clew
