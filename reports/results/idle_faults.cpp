#include "reports/results/idle_faults.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "checkers/oracles/fault_facts.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/wording.h"

namespace clew {
namespace {

// So many tries count even if none of them was fair.
constexpr std::size_t ample_tries = 3;

// Only the command tells what the user typed from a default, and from the schedule of a replay.
std::optional<std::string> typed_option(const Results& results, const std::string& option) {
  for (const std::string& word : split_by(replace_all(results.repeat_command, "'", ""), " "))
    if (word.starts_with(option + "=")) return word.substr(option.size() + 1);
  return std::nullopt;
}

// The kind by which --nemesis names the fault, which is empty for any; nothing if it does not.
std::optional<std::string> kind_in_nemesis(const std::string& nemesis, const FaultRecord& fault) {
  std::optional<std::string> kind;
  for (const std::string& part : split_by(nemesis, ",")) {
    const std::vector<std::string> words = split_by(part, ":");
    if (words.empty() || words.front() != fault.fault) continue;
    if (contains(words, fault.kind)) return fault.kind;
    kind = "";
  }
  return kind;
}

// By the end of the load, or by a machine too busy to apply it in time.
bool was_cut_short(const FaultRecord& fault) {
  if (fault.applied == never || fault.planned_heal == never || !fault.until.event.empty())
    return false;
  const Nanos begin = fault.on.event.empty() ? fault.planned : fault.due;
  return fault.healing - fault.applied < (fault.planned_heal - begin) / 2;
}

// Another fault was in the way of applying it, or kept its nodes stopped all the time.
bool was_masked(const FaultRecord& fault, const std::vector<FaultRecord>& faults) {
  return std::ranges::any_of(faults, [&](const FaultRecord& other) {
    if (!other.verified || !had_begun(other, std::min(fault.applied, fault.healing))) return false;
    if (fault.applied == never) return other.healed >= fault.due;
    return effects_of(other).stops_nodes && other.healed >= fault.healing &&
           std::ranges::all_of(nodes_hit(fault.hit),
                               [&](const std::string& node) { return has_affected(other, node); });
  });
}

std::string sentence_of(const std::string& name, const std::vector<const FaultRecord*>& tries) {
  const FaultRecord& first = *tries.front();
  const std::string detail = !first.error.empty()      ? " " + first.error
                             : !first.evidence.empty() ? ": " + first.evidence
                                                       : "";
  return "no " + plain(name, 60) + " took effect" +
         (tries.size() > 1 ? " in " + grouped(tries.size()) + " tries" : "") +
         (detail.empty() ? "" : "; " + plain(first.id + detail, 200));
}

}  // namespace

std::vector<IdleFault> idle_faults(const Results& results) {
  const bool has_schedule = typed_option(results, "--schedule").has_value();
  const std::string nemesis = typed_option(results, "--nemesis").value_or("");
  // By fault and kind.
  std::map<std::pair<std::string, std::string>, std::vector<const FaultRecord*>> named;
  for (const FaultRecord& fault : results.faults) {
    if (was_left_out(fault) || !round_of(fault).empty() || effects_of(fault).observes_only)
      continue;
    if (const auto kind = has_schedule ? fault.kind : kind_in_nemesis(nemesis, fault))
      named[{fault.fault, *kind}].push_back(&fault);
  }
  // In a schedule it is the user who lets faults overlap.
  const auto is_fair = [&](const FaultRecord* it) {
    return !was_cut_short(*it) && (has_schedule || !was_masked(*it, results.faults));
  };
  std::vector<IdleFault> idle;
  for (const auto& [name, tries] : named) {
    const std::string &fault = name.first, &kind = name.second;
    const bool took_effect = std::ranges::any_of(results.faults, [&](const FaultRecord& it) {
      return it.verified && it.fault == fault && (kind.empty() || it.kind == kind);
    });
    if (!took_effect && (tries.size() >= ample_tries || std::ranges::any_of(tries, is_fair)))
      idle.push_back({tries.front(), sentence_of(fault + (kind.empty() ? "" : ":" + kind), tries)});
  }
  return idle;
}

}  // namespace clew
