#include "reports/results/gates.h"

#include <algorithm>
#include <array>
#include <vector>

#include "harness/error.h"
#include "harness/util/nearest.h"
#include "harness/verbs.h"
#include "reports/results/group_text.h"
#include "reports/results/recovery.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::array<std::string_view, 4> gate_names{"recovery", "outage", "p99", "quorum"};

void skip(Gate& gate, std::string why) {
  gate.skipped = true;
  gate.measured = std::move(why);
}

void measure_recovery_gate(Gate& gate, const Results& results) {
  if (std::none_of(results.faults.begin(), results.faults.end(),
                   [](const FaultRecord& fault) { return fault.verified; }))
    return skip(gate, "no fault took effect, so there was nothing to recover from");
  // One that the next fault cut short has only shown that it takes longer than that.
  std::vector<RecoveryTime> times = recovery_times(results);
  std::erase_if(times,
                [&](const RecoveryTime& one) { return !one.reached && one.time < gate.limit; });
  const auto slowest = std::max_element(
      times.begin(), times.end(),
      [](const RecoveryTime& a, const RecoveryTime& b) { return a.time < b.time; });
  if (slowest == times.end())
    return skip(gate, "no write was attempted for long enough after the faults were healed");
  gate.held = slowest->time < gate.limit;
  gate.measured = recovery_text(*slowest);
}

void measure_outage_gate(Gate& gate, const Results& results) {
  Tally asked;
  for (const auto& [f, tally] : results.by_function) {
    if (!changes(results.verbs, f)) continue;
    asked.ok += tally.ok;
    asked.fail += tally.fail;
    asked.info += tally.info;
  }
  if (asked.total() == 0) return skip(gate, "no write was attempted");
  const Performance& performance = results.performance;
  if (const GroupSummary* group = group_with_longest_outage(results)) {
    gate.held = group->longest_outage < gate.limit;
    gate.measured = "no write" + of_group(group->name) + " was acknowledged for " +
                    format_duration(group->longest_outage) + " from " +
                    at_second(group->outage_from);
    return;
  }
  gate.held = asked.ok > 0 && performance.longest_outage < gate.limit;
  gate.measured = asked.ok == 0 ? "no write was ever acknowledged"
                                : "no write was acknowledged for " +
                                      format_duration(performance.longest_outage) + " from " +
                                      at_second(performance.outage_from);
}

void measure_p99_gate(Gate& gate, const Results& results) {
  if (results.ops.total() == 0) return skip(gate, "no operation was invoked");
  gate.held = results.ops.ok > 0 && results.performance.p99 < gate.limit;
  gate.measured =
      results.ops.ok == 0 ? "no operation succeeded" : format_duration(results.performance.p99);
}

void measure_quorum_gate(Gate& gate, const Results& results) {
  const Recovery& recovery = results.recovery;
  if (!results.roles.empty())
    return skip(gate, "each role has a quorum of its own, which the check of progress demands");
  for (const GroupSummary& group : results.groups)
    if (group.longest_stall >= RecoveryScan::progress_patience) {
      gate.measured = "no progress" + of_group(group.name) + " for " +
                      format_duration(group.longest_stall) +
                      " although a majority of its replicas was up";
      return;
    }
  if (nodes_of_claim(results) == 0 && !results.groups.empty())
    return skip(gate, "each group has a quorum of its own, which the check of progress demands");
  if (recovery.minority_down + recovery.majority_down == 0)
    return skip(gate, "neither a minority nor a majority of the nodes was down");
  gate.held = recovery.broken_claims.empty();
  gate.measured = !gate.held ? recovery.broken_claims.front()
                             : "progress in " + counted(recovery.minority_down, "period") +
                                   " with a minority down, silence in " +
                                   std::to_string(recovery.majority_down) + " with a majority down";
}

}  // namespace

Gate parse_gate(const std::string& text) {
  Gate gate{.text = text};
  const std::size_t less = text.find('<');
  gate.name = text.substr(0, less);
  const std::vector<std::string> known(gate_names.begin(), gate_names.end());
  if (std::find(known.begin(), known.end(), gate.name) == known.end())
    throw UsageError("--gate: " + unknown_name("gate", gate.name, known));
  if (gate.name == "quorum") {
    if (less != std::string::npos) throw UsageError("--gate: quorum has no limit");
    return gate;
  }
  const auto limit =
      less == std::string::npos ? std::nullopt : parse_duration(text.substr(less + 1));
  if (!limit || *limit <= Nanos{0})
    throw UsageError("--gate: '" + text + "' has no limit; write " + gate.name + "<10s");
  gate.limit = *limit;
  return gate;
}

void measure_gates(Results& results) {
  for (Gate& gate : results.gates) {
    gate.held = gate.skipped = false;
    if ((gate.name == "recovery" || gate.name == "quorum") && results.system.empty() &&
        results.faults.empty()) {
      skip(gate, "a history alone does not show when faults took effect");
      continue;
    }
    if (gate.name == "recovery") measure_recovery_gate(gate, results);
    if (gate.name == "outage") measure_outage_gate(gate, results);
    if (gate.name == "p99") measure_p99_gate(gate, results);
    if (gate.name == "quorum") measure_quorum_gate(gate, results);
  }
}

bool failed(const Gate& gate) { return !gate.held && !gate.skipped; }

std::string_view gate_mark(const Gate& gate) {
  return gate.skipped ? "–" : (gate.held ? "✓" : "✗");
}

std::string_view gate_words(const Gate& gate) {
  return gate.skipped ? "skipped" : (gate.held ? "held" : "failed");
}

std::vector<Gate> parse_gates(const std::vector<std::string>& texts) {
  std::vector<Gate> gates;
  for (const std::string& text : texts) gates.push_back(parse_gate(text));
  return gates;
}

std::string gate_line(const Gate& gate) {
  return "gate " + plain(gate.text, 60) + " " +
         (failed(gate) ? "FAILED" : std::string(gate_words(gate))) + ": " +
         plain(gate.measured, 300);
}

}  // namespace clew
