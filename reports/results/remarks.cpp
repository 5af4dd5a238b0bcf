#include "reports/results/remarks.h"

#include <algorithm>
#include <map>

#include "harness/clock.h"
#include "harness/op.h"
#include "harness/util/text.h"
#include "reports/results/fault_shortfall.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::string_view sequential = "sequential consistency";
constexpr std::size_t most_nodes = 8;
constexpr std::size_t most_kinds = 8;
constexpr std::size_t most_ops = 5;

std::string on_key(const Guarantee& guarantee) {
  return guarantee.key.empty() ? "" : " on key " + plain(guarantee.key, 40);
}

std::string name_of(const Guarantee& guarantee) {
  return plain(guarantee.name, 60) + (guarantee.name == sequential ? " per key" : "");
}

void what_still_holds(std::vector<std::string>& out, const std::vector<Guarantee>& guarantees) {
  if (guarantees.empty()) return;
  std::string holds, undecided, why;
  bool session_broken = false;
  for (const Guarantee& guarantee : guarantees) {
    const bool is_sequential = guarantee.name == sequential;
    session_broken |= !is_sequential && guarantee.outcome == Outcome::invalid;
    if (guarantee.outcome == Outcome::unknown) {
      undecided += (undecided.empty() ? "" : ", ") + name_of(guarantee);
      if (why.empty()) why = plain(guarantee.reason, 200) + on_key(guarantee);
    }
    if (guarantee.outcome != Outcome::valid) continue;
    holds += (holds.empty() ? "" : ", ") + name_of(guarantee);
    if (is_sequential) break;  // All others follow from it.
  }
  out.push_back(holds.empty() ? "No weaker guarantee is known to hold."
                              : "Still holds: " + holds + ".");
  if (!undecided.empty()) out.push_back("Not known: " + undecided + " (" + why + ").");
  for (const Guarantee& guarantee : guarantees) {
    // What breaks a session's guarantee breaks sequential consistency, too.
    if (guarantee.outcome != Outcome::invalid || (session_broken && guarantee.name == sequential))
      continue;
    out.push_back("Broken: " + name_of(guarantee) + on_key(guarantee) + ": " +
                  plain(guarantee.reason, 500) + ".");
  }
}

std::string staleness_sentence(const Staleness& staleness) {
  const StaleReads& all = staleness.all;
  if (all.stale == 0) return "No read was certainly stale.";
  std::string out = grouped(all.stale) + " of " + counted(all.reads, "read") +
                    (all.stale == 1 ? " was stale, by " : " were stale, by up to ") +
                    format_duration(all.worst);
  if (all.stale > 1) out += ", half of them by " + format_duration(all.median) + " or more";
  std::string nodes;
  for (std::size_t i = 0; i < std::min(staleness.nodes.size(), most_nodes); ++i)
    nodes += (i > 0 ? ", " : "") + plain(staleness.nodes[i].node, 40) + ": " +
             grouped(staleness.nodes[i].stale);
  if (staleness.nodes.size() > most_nodes) nodes += ", ...";
  return out + (nodes.empty() ? "" : " (" + nodes + ")") + ".";
}

// "12 x write 'request timed out' (op 41, 45, ...)"
std::string kinds(const Audit& audit) {
  std::string out;
  for (std::size_t i = 0; i < std::min(audit.needed.size(), most_kinds); ++i) {
    const Classification& kind = audit.needed[i];
    out += (i > 0 ? ", " : "") + grouped(kind.calls) + " x " + plain(kind.f, 40) +
           (kind.error.empty() ? "" : " '" + plain(kind.error, 120) + "'");
    for (std::size_t k = 0; k < std::min(kind.ops.size(), most_ops); ++k)
      out += (k == 0 ? " (op " : ", ") + std::to_string(kind.ops[k]);
    if (!kind.ops.empty()) out += kind.calls > std::min(kind.ops.size(), most_ops) ? ", ...)" : ")";
  }
  if (audit.needed.size() > most_kinds)
    out += " and " + counted(audit.needed.size() - most_kinds, "other kind");
  return out;
}

// Who calls a timeout a failure makes a correct system look broken.
void wrong_failures(std::vector<std::string>& out, const Audit& audit) {
  if (audit.resting > 0) {
    std::uint64_t calls = 0;
    for (const Classification& kind : audit.needed) calls += kind.calls;
    out.push_back(
        "Wrongly reported failures could explain " +
        (audit.whole ? "it" : counted(audit.resting, "failing key")) + ": if " +
        (calls == 1 ? "this operation" : "some of these " + grouped(calls) + " operations") +
        " took effect after all, the rest makes sense: " + kinds(audit) + ".");
  } else if (audit.keys > 0 && audit.undecided == 0) {
    out.push_back(
        "Wrongly reported failures do not explain it: it is a violation even if failed operations "
        "took effect.");
  }
  if (audit.undecided > 0)
    out.push_back("Whether wrongly reported failures explain " +
                  counted(audit.undecided, "failing key") + " is not known (" +
                  plain(audit.cause, 200) + ").");
}

// Of an unknown run, unless the checker is the cause.
void commonest_errors(std::vector<std::string>& out, const Results& results) {
  constexpr std::size_t most_shown = 3;
  if (results.outcome != Outcome::unknown || results.cause.is(cause_code::time_limit) ||
      results.cause.is(cause_code::memory_limit) || results.cause.is(cause_code::step_limit) ||
      results.cause.is(cause_code::internal_error))
    return;
  std::vector<std::pair<std::string, std::uint64_t>> errors(results.errors.begin(),
                                                            results.errors.end());
  std::erase_if(errors, [](const auto& it) { return it.first == compare_failed; });
  std::ranges::stable_sort(errors, std::greater(), [](const auto& it) { return it.second; });
  std::string list;
  for (std::size_t i = 0; i < std::min(errors.size(), most_shown); ++i)
    list += (i > 0 ? ", " : "") + grouped(errors[i].second) + " x '" + plain(errors[i].first, 120) +
            "'";
  if (!list.empty()) out.push_back("Commonest errors: " + list + ".");
}

// How the run went, whatever it found.
void run_remarks(std::vector<std::string>& out, const Results& results) {
  commonest_errors(out, results);
  if (std::string line = slow_system_line(results); !line.empty()) out.push_back(std::move(line));
  for (const auto& [name, text] : results.environment) {
    if (name == fitted_load_fact)
      out.push_back("Fitted to this system: " + plain(text, 1000) + ".");
    if (name == simulation_fact)
      out.push_back("This run was simulated, so its " + plain(text, 1000));
  }
}

// A bug in the code of all groups shows in several, and one of a single group's state in that
// alone.
void groups_of_findings(std::vector<std::string>& out, const Results& results) {
  std::map<std::string, std::size_t> counts;
  for (const RuledFinding& finding : results.findings)
    if (!finding.group.empty()) ++counts[finding.group];
  std::vector<std::string> parts;
  parts.reserve(counts.size());
  for (const auto& [group, count] : counts)
    parts.push_back(grouped(count) + " in group " + plain(group, 40));
  if (!parts.empty() && results.findings.size() > 1)
    out.push_back("Findings by group: " + join(parts, ", ") + ".");
}

}  // namespace

std::vector<std::string> remarks(const Results& results) {
  std::vector<std::string> out = waived_sentences(results);
  for (const Verdict& verdict : results.verdicts) {
    what_still_holds(out, verdict.guarantees);
    if (verdict.staleness && verdict.staleness->all.reads > 0)
      out.push_back(staleness_sentence(*verdict.staleness));
    if (verdict.audit) wrong_failures(out, *verdict.audit);
    if ((verdict.checker == "connectivity" && verdict.outcome == Outcome::valid) ||
        verdict.checker == "transactions" || verdict.checker == "bank")
      out.push_back(plain(verdict.reason, 500) + ".");
  }
  groups_of_findings(out, results);
  run_remarks(out, results);
  return out;
}

std::vector<std::string> caveats(const Results& results) {
  std::vector<std::string> out = waived_sentences(results);
  for (const Verdict& verdict : results.verdicts)
    if (verdict.audit && verdict.audit->whole && results.outcome == Outcome::invalid)
      wrong_failures(out, *verdict.audit);
  run_remarks(out, results);
  return out;
}

}  // namespace clew
