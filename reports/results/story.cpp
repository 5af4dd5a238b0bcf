#include "reports/results/story.h"

#include <algorithm>
#include <cctype>
#include <set>

#include "checkers/linearizability/merged_verdict.h"
#include "harness/fault_effects.h"
#include "harness/records/code_stall.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/results/reigns.h"
#include "reports/wording.h"

namespace clew {
namespace {

std::string joined(const Value::List& items) {
  std::string out;
  for (const Value& item : items) {
    if (!out.empty()) out += ',';
    out += item.is_text() ? item.as_text() : to_text(item);
  }
  return out;
}

// A bar stands only between nodes that cannot reach each other.
std::string groups_text(const std::string& name, const Value::List& groups) {
  const auto braced = [](const Value& group) { return "{" + joined(group.as_list()) + "}"; };
  if (name == "cut" && groups.size() == 3)
    return braced(groups[0]) + "|" + braced(groups[2]) + " bridged by " +
           joined(groups[1].as_list());
  std::vector<std::string> sides;
  std::set<std::string> nodes;
  bool is_disjoint = true;
  for (const Value& group : groups) {
    if (contains(sides, braced(group))) continue;  // All nodes of one side have the same view.
    sides.push_back(braced(group));
    for (const Value& node : group.as_list()) is_disjoint &= nodes.insert(to_text(node)).second;
  }
  return is_disjoint ? join(sides, "|") : "views " + join(sides, " ");
}

// {"cut":[["n1","n2"],["n3"]]} as {n1,n2}|{n3}; other members by name.
std::string hit_text(const Value& hit) {
  std::string out;
  const Value* links = hit.find("links");
  const bool lists_links = links != nullptr && links->is_list() && !links->as_list().empty() &&
                           links->as_list().size() <= 3;
  for (const auto& [name, value] : hit.as_object()) {
    if (name == "nodes" && lists_links) continue;  // The links name them.
    if (!out.empty()) out += ' ';
    const bool groups = value.is_list() && !value.as_list().empty() &&
                        std::all_of(value.as_list().begin(), value.as_list().end(),
                                    [](const Value& item) { return item.is_list(); });
    if (name == stalls_member) {
      std::set<std::string> places;
      for (const CodeStall& stall : stalls_in(hit))
        places.insert(CodePlace::of(stall.place).brief());
      out += "at " + (places.size() > 2 ? counted(places.size(), "place")
                                        : join({places.begin(), places.end()}, " and "));
    } else if (groups) {
      out += groups_text(name, value.as_list());
    } else if (value.is_list() && name == "nodes") {
      out += joined(value.as_list());
    } else if (value.is_list() && name == "links" && value.as_list().size() > 3) {
      out += "(" + std::to_string(value.as_list().size()) + " links)";
    } else if (value.is_list() && name == "links") {
      out += joined(value.as_list());
    } else {
      out += name + ' ' + (value.is_text() ? value.as_text() : to_text(value));
    }
  }
  return out;
}

}  // namespace

std::string leadership(const Results& results, Nanos from, Nanos to, const std::string& group) {
  const auto leads = [](const LeaderSpan& span) {
    return plain(span.node, 40) + " led" + of_term(span.term);
  };
  const std::vector<LeaderSpan> leaders = reigns(results, group);
  const std::vector<Overlap> all = overlaps(leaders);
  for (const Overlap& both : std::vector(all.rbegin(), all.rend())) {
    if (both.from > to || both.to < from) continue;
    const std::string older = plain(both.older.node, 40);
    if (both.older.term == both.newer.term)
      return older + " and " + plain(both.newer.node, 40) + " both claimed to lead" +
             of_term(both.older.term);
    return older + " claimed to lead" + of_term(both.older.term) + " while " + leads(both.newer);
  }
  std::string out;
  std::size_t named = 0;
  for (const LeaderSpan& span : leaders) {
    if (span.from > to || span.to < from) continue;
    if (++named <= 3) out += (out.empty() ? "" : ", then ") + leads(span);
  }
  return named > 3 ? "the leader changed " + counted(named - 1, "time") : out;
}

std::string fault_label(const FaultRecord& fault) {
  std::string what = fault.hit.is_object() ? hit_text(fault.hit) : "";
  if (what.empty()) what = fault.target;
  if (has_flag(fault, "first-process")) what.insert(0, "of the first process of ");
  if (!fault.group.empty() && (fault.target.find("leader") != std::string::npos ||
                               fault.target.find("follower") != std::string::npos))
    what += " aimed at group " + fault.group;
  const std::string kind = fault.kind.empty() ? "" : ":" + fault.kind;
  return plain(fault.fault + kind + (what.empty() ? "" : " " + what), 120);
}

std::string with_fault_labels(const Results& results, std::string text) {
  const auto is_of_id = [&](std::size_t at) {
    return at < text.size() && (std::isalnum(static_cast<unsigned char>(text[at])) != 0 ||
                                text[at] == '-' || text[at] == '/');
  };
  for (const FaultRecord& fault : results.faults) {
    // An id of the user's choice may be an ordinary word.
    if (fault.applied == never || fault.id.find('#') == std::string::npos) continue;
    for (std::size_t at = 0; (at = text.find(fault.id, at)) != std::string::npos; ++at) {
      if (is_of_id(at - 1) || is_of_id(at + fault.id.size())) continue;
      const std::string label = fault_label(fault) + " at " + at_second(fault.applied);
      text.replace(at, fault.id.size(), label);
      at += label.size();
    }
  }
  return text;
}

bool is_subsumed(const Results& results, const FaultRecord& fault) {
  constexpr Nanos together = std::chrono::milliseconds(10);
  return std::ranges::any_of(results.faults, [&](const FaultRecord& other) {
    return other.verified && other.applied - together <= fault.applied &&
           (other.healed > fault.healed || (other.healed == fault.healed && other.id < fault.id)) &&
           fault_label(other) == fault_label(fault);
  });
}

bool in_force(const FaultRecord& fault, Nanos from, Nanos to) {
  return fault.verified && fault.applied != never && fault.applied <= to && fault.healed >= from;
}

std::vector<Overlap> overlaps(const std::vector<LeaderSpan>& leaders) {
  std::vector<LeaderSpan> spans = leaders;
  std::stable_sort(spans.begin(), spans.end(),
                   [](const LeaderSpan& a, const LeaderSpan& b) { return a.from < b.from; });
  std::vector<Overlap> found;
  std::vector<LeaderSpan> open;  // Those that reach beyond the current one's beginning.
  for (const LeaderSpan& span : spans) {
    std::erase_if(open, [&](const LeaderSpan& other) { return other.to <= span.from; });
    for (const LeaderSpan& other : open) {
      if (other.node == span.node) continue;
      Overlap both{other, span, span.from, std::min(other.to, span.to)};
      if (both.older.term > both.newer.term) std::swap(both.older, both.newer);
      if (both.from < both.to) found.push_back(both);
    }
    open.push_back(span);
  }
  return found;
}

std::pair<Nanos, Nanos> window(const Counterexample& shown) {
  if (shown.calls.empty()) return {Nanos{}, Nanos{}};
  Nanos from = Nanos::max();
  Nanos to{};
  for (const ShownCall& call : shown.calls) {
    from = std::min(from, call.invoked);
    to = std::max(to, call.returned == Nanos::max() ? call.invoked : call.returned);
  }
  return {from, to};
}

std::string how_small(const Counterexample& shown) {
  const std::string whole =
      " of " + counted(shown.calls_in_key, "operation") + (shown.key.empty() ? "" : " on the key");
  if (shown.calls.size() == 1) return "This one" + whole + " shows it.";
  return "These " + grouped(shown.calls.size()) + whole + " show it; " +
         (shown.minimal ? "fewer do not." : "perhaps fewer do, too.");
}

const Blocked* blocked_at(const Counterexample& shown, std::size_t call) {
  for (const Blocked& blocked : shown.blocked)
    if (blocked.call == call) return &blocked;
  return nullptr;
}

std::vector<std::size_t> call_numbers(const Counterexample& shown) {
  std::vector<std::size_t> numbers(shown.calls.size(), 0);
  for (std::size_t k = 0; k < shown.order.size(); ++k) numbers[shown.order[k].call] = k + 1;
  for (std::size_t k = 0; k < shown.cycle.size(); ++k) numbers[shown.cycle[k].from] = k + 1;
  return numbers;
}

std::vector<const Counterexample*> counterexamples(const Results& results) {
  std::vector<const Counterexample*> all;
  for (const Verdict& verdict : results.verdicts)
    for (const Counterexample& shown : verdict.counterexamples) all.push_back(&shown);
  return all;
}

KeyCount key_count(const Results& results) {
  KeyCount count;
  for (const Verdict& verdict : results.verdicts) {
    for (const KeyVerdict& key : verdict.keys) {
      count.total += keys_in(key);
      count.invalid += key.outcome == Outcome::invalid ? keys_in(key) : 0;
      count.unknown += key.outcome == Outcome::unknown ? keys_in(key) : 0;
    }
  }
  return count;
}

std::vector<FaultCount> fault_counts(const Results& results) {
  std::vector<FaultCount> counts;
  for (const FaultRecord& fault : results.faults) {
    auto it = std::find_if(counts.begin(), counts.end(),
                           [&](const FaultCount& count) { return count.fault == fault.fault; });
    if (it == counts.end()) it = counts.insert(counts.end(), FaultCount{fault.fault});
    ++it->planned;
    it->verified += fault.verified ? 1 : 0;
    it->not_healed += fault.applied != never && !fault.verified_healed ? 1U : 0U;
  }
  return counts;
}

std::string shortfall_warning(const FaultCount& count) {
  const std::string planned = " (planned " + counted(count.planned, "time") + ")";
  return plain(count.fault, 60) +
         (count.verified == 0 ? " never took effect" + planned + ": it was not tested"
                              : " took effect only " + counted(count.verified, "time") + planned);
}

std::pair<std::size_t, std::size_t> shown_range(const Counterexample& shown, std::size_t limit) {
  const std::size_t size = shown.calls.size();
  if (size <= limit) return {0, size};
  std::size_t last = 0;
  for (const Blocked& blocked : shown.blocked) last = std::max(last, blocked.call);
  if (shown.blocked.empty()) last = size - 1;
  const std::size_t end = std::min(size, std::max(limit, last + 1 + limit / 8));
  return {end - limit, end};
}

}  // namespace clew
