#include "reports/exploration/exploration.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "harness/records/code_stall.h"
#include "harness/records/diagnoses.h"
#include "harness/util/exit_codes.h"
#include "harness/util/text.h"
#include "reports/results/defects.h"
#include "reports/results/exam.h"
#include "reports/wording.h"

namespace clew {
namespace {

// Fewer runs are more likely than not to miss a bug that shows in one of a hundred.
constexpr std::uint64_t fewest_ample_runs = 70;

std::string findings_headline(const std::vector<ExploredFinding>& findings) {
  // One cause in other circumstances is most likely the same bug.
  const auto count_if = [&](const auto& fits) {
    std::set<std::string> causes;
    for (const ExploredFinding& it : findings)
      if (fits(it)) causes.insert(it.cause);
    return causes.size();
  };
  const std::size_t all = count_if([](const ExploredFinding& /*any*/) { return true; });
  std::string words = std::to_string(all) + (all == 1 ? " FINDING" : " FINDINGS");
  if (std::ranges::none_of(findings, [](const auto& it) { return it.novelty.has_value(); }))
    return words;
  const auto count = [&](Novelty it) {
    return count_if([it](const ExploredFinding& finding) { return finding.novelty == it; });
  };
  if (const auto fresh = count(Novelty::fresh); fresh > 0)
    words += ", " + std::to_string(fresh) + " NEW";
  if (const auto returned = count(Novelty::returned); returned > 0)
    words += ", " + std::to_string(returned) + " RETURNED";
  return std::ranges::any_of(findings, &ExploredFinding::is_news) ? words : words + ", NONE NEW";
}

std::string loss_headline(const BuildComparison& comparison) {
  return comparison.is_known || losses_in(comparison).empty() ? "" : ", WORSE THAN BEFORE";
}

}  // namespace

// `cause` is what showed first. If that was wrong data too, the diagnosis says more.
std::string ExploredFinding::title() const {
  const std::string where = circumstances.empty() ? "" : " " + circumstances;
  const std::vector<RuledFinding> findings = leading_findings(results);
  if (findings.empty() || !is_history_diagnosis(findings.front().diagnosis) ||
      findings.front().diagnosis == cause || cause.find(':') != std::string::npos)
    return cause + where;
  return findings.front().diagnosis + ", first seen as " + cause + where;
}

std::string AbsentFinding::sentence() const {
  const std::string start = plain(cause) + (was_confirmed ? "" : ", never confirmed") +
                            ", last seen on " + last_seen + ": ";
  if (!obstacle.empty()) return start + "it cannot be tried: " + obstacle;
  return start + (passes >= needed ? "gone, after " + counted(passes, "run")
                                   : grouped(passes) + " of the " + grouped(needed) +
                                         " runs that would show it gone have passed");
}

bool Exploration::has_overdue_run() const {
  return std::ranges::count(troubles, ExploredTrouble::overdue, &ExploredTrouble::pattern) > 0;
}

bool Exploration::has_abnormal_run() const {
  return has_overdue_run() || std::ranges::any_of(troubles, &ExploredTrouble::is_abnormal);
}

std::vector<Claim> Exploration::examined_claims() const {
  std::vector<Claim> all = exam ? claims_after_exam(claims, *exam) : claims;
  // The run that violated it first may since have been minimized.
  for (const ExploredFinding& finding : findings | std::views::reverse)
    for (const Claim& of_run : finding.results.claims)
      if (const auto claim = std::ranges::find(all, of_run.name, &Claim::name);
          claim != all.end() && claim->status == ClaimStatus::violated &&
          of_run.status == claim->status)
        claim->reason = of_run.reason;
  return all;
}

std::string Exploration::shortfall() const {
  std::vector<std::string> untried = required_faults;
  for (const auto& [fault, count] : faults)
    if (count > 0) std::erase(untried, fault.substr(0, fault.find(':')));
  if (!untried.empty())
    return "no " + join(untried, " or ") + " took effect; try a longer --budget";
  if (const auto untimed = untimed_operations(comparison); comparison.is_gated && !untimed.empty())
    return "too few tries of " + join(untimed, " and ") +
           " for --gate regression; search again, or with a longer --budget";
  if (comparison.is_gated && comparison.build_before.empty())
    return "--gate regression has nothing to compare with, since the corpus has no earlier build; "
           "leave it out for the first one";
  const std::vector<Claim> all = examined_claims();
  const auto open = std::ranges::find(all, ClaimStatus::not_shown, &Claim::status);
  return open == all.end() ? "" : "no run showed the claim " + open->name + ": " + open->reason;
}

// A pass needs a verdict from most runs: the others may have failed unseen. And one run in which
// a server hung or died for an unclear reason may be the only sign of a rare bug.
int Exploration::exit_code() const {
  if (failed > 0 || !findings.empty()) return exit_violation;
  if (interrupt != 0) return interrupt;
  if (std::ranges::count(troubles, exit_internal, &ExploredTrouble::exit_code) > 0)
    return exit_internal;
  if (!missing.empty()) return exit_environment;
  if (!is_finished || passed <= inconclusive || has_abnormal_run() || !shortfall().empty())
    return exit_unknown;
  return comparison.is_gated && !losses_in(comparison).empty() ? exit_gate_failed : exit_valid;
}

Headline exploration_headline(const Exploration& exploration) {
  switch (exploration.exit_code()) {
    case exit_valid:
      return {Standing::pass, std::string("NO FINDING IN ") +
                                  (exploration.passed < fewest_ample_runs ? "ONLY " : "") +
                                  grouped(exploration.passed) +
                                  (exploration.passed == 1 ? " RUN" : " RUNS") +
                                  loss_headline(exploration.comparison)};
    case exit_gate_failed: return {Standing::gate_failed, "GATE FAILED: WORSE THAN BEFORE"};
    case exit_violation:
      return {Standing::violation,
              findings_headline(exploration.findings) + loss_headline(exploration.comparison)};
    case exit_unknown:
      if (exploration.has_overdue_run()) return {Standing::unknown, "A RUN DID NOT END"};
      if (exploration.is_finished && exploration.passed > exploration.inconclusive)
        return {Standing::unknown,
                exploration.has_abnormal_run() ? "UNDECIDED RUNS" : "TOO LITTLE TESTED"};
      return {Standing::unknown, exploration.is_finished ? "TOO FEW VERDICTS" : "NOT FINISHED"};
    case exit_environment: return {Standing::error, "SHARDS ARE MISSING"};
    case exit_internal: return {Standing::error, "INTERNAL ERROR"};
    default: return {Standing::interrupted, "INTERRUPTED"};
  }
}

std::string exploration_title(const Exploration& it) {
  return it.system + (it.system_version.empty() ? "" : " " + it.system_version) + " " + it.workload;
}

std::string exploration_totals(const Exploration& it) {
  return counted(it.run_count(), it.is_simulated ? "simulated run" : "lab run") +
         (it.inconclusive == 0 ? "" : ", " + grouped(it.inconclusive) + " of them undecided,") +
         " in " + whole_seconds(it.took) + ": " +
         (it.is_simulated ? whole_seconds(it.virtual_time) + " of virtual time, " : "") +
         counted(it.operations, "operation") + ", " + counted(it.elections, "election") + "." +
         (it.cut_off == 0 ? "" : " It cut off " + counted(it.cut_off, "more run") + ".") +
         (it.minimizing < std::chrono::seconds(1)
              ? ""
              : " Minimizing and storing took " + whole_seconds(it.minimizing) + " of that time.");
}

std::string exploration_origin(const Exploration& it) {
  std::string seed = "seed " + std::to_string(it.seed);
  const std::string build = it.build.empty() ? "" : ", build " + it.build;
  if (it.batch.empty()) return seed + build;
  return (it.shard.empty() ? "batch " + it.batch
                           : seed + ", shard " + it.shard + " of " + it.batch) +
         build;
}

std::string source_summary(const Exploration& it) {
  std::vector<std::string> parts;
  parts.reserve(it.sources.size());
  for (const ExploredSource& source : it.sources)
    parts.push_back(source.name + " " + grouped(source.rounds) + " in " +
                    whole_seconds(source.took));
  return join(parts, ", ");
}

std::filesystem::path page_of_run(const std::filesystem::path& run) {
  std::error_code none;
  return std::filesystem::exists(run / "report.html", none) ? run / "report.html" : run;
}

std::string lab_advice(const Exploration& it) {
  constexpr int notable_slowdown = 4;
  Nanos simulating{};
  for (const Exploration::Run& run : it.runs) simulating += run.took;
  if (!it.is_simulated || it.took < std::chrono::minutes(1)) return {};
  if (it.runs.empty())
    return "No simulated run ended in this time. Try a longer --budget, or --cluster lab.";
  if (simulating < notable_slowdown * it.virtual_time || it.virtual_time == Nanos{0}) return {};
  return "The simulator took " + std::to_string(simulating / it.virtual_time) +
         " times as long as real time. With --cluster lab, the search may play more rounds.";
}

std::string repeat_command(const Exploration& exploration, const ExploredFinding& finding) {
  const std::string folder = finding.folder;
  // Otherwise a shell would not take it as it is.
  const bool is_plain = folder.find_first_of(" \t\n\"'$&;|<>()*?`\\") == std::string::npos;
  return !folder.empty() && is_plain ? exploration.program + " replay " + folder : finding.command;
}

std::vector<std::pair<std::string, std::string>> finding_facts(const Exploration& exploration,
                                                               const ExploredFinding& finding) {
  std::vector<std::pair<std::string, std::string>> facts{
      {"seen", "in " + counted(finding.runs, "run") + ", first after " +
                   whole_seconds(finding.found_after)},
      {"faults", std::to_string(finding.faults) +
                     (finding.faults == finding.faults_at_first
                          ? ", not minimized"
                          : ", minimized from " + std::to_string(finding.faults_at_first))}};
  if (finding.novelty && finding.novelty != Novelty::fresh)
    facts.emplace_back("since", finding.first_seen);
  for (const std::string& bug : finding.results.known_bugs) facts.emplace_back("known bug", bug);
  if (!finding.follows.empty())
    facts.emplace_back("follows", plain(finding.follows) +
                                      "; fix or waive that before you minimize or verify this one");
  std::set<std::string> places;
  for (const FaultRecord& fault : finding.results.faults)
    for (const CodeStall& stall : stalls_in(fault.hit)) places.insert(stall.place);
  if (!places.empty())
    facts.emplace_back(
        "stalls",
        "at " + (places.size() > 3
                     ? counted(places.size(), "place") + "; clew minimize narrows them down"
                     : join({places.begin(), places.end()}, place_separator)));
  if (finding.in_lab.tries > 0)
    facts.emplace_back("lab", "failed in the same way in " + rate_text(finding.in_lab));
  else if (!finding.why_not_in_lab.empty())
    facts.emplace_back("lab", "not tried: " + finding.why_not_in_lab);
  if (finding.repeats == false) facts.emplace_back("warning", "it did not fail in a second run");
  if (!finding.difference.empty())
    facts.emplace_back("warning", "the run does not repeat exactly: " + finding.difference);
  if (!exploration.is_simulated)
    facts.emplace_back(
        "note", "a run in the lab does not repeat exactly, so go by the rate of its bug file");
  else if (!finding.repeats && !finding.folder.empty())
    facts.emplace_back("note",
                       "it was not run again; this records its messages and tries true timers: " +
                           finding.command);
  facts.emplace_back("repeat", repeat_command(exploration, finding));
  if (!finding.lab_command.empty()) facts.emplace_back("in lab", finding.lab_command);
  if (const std::optional<Rate>& rate = finding.bug_rate; rate && !finding.folder.empty())
    facts.emplace_back(
        "bug file",
        (finding.folder / "bug.toml").string() +
            (rate->tries > 0 ? ", which failed under " + grouped(rate->hits) + " of " +
                                   counted(rate->tries, "new seed")
                             : ", without a rate; clew minimize measures one, to verify a fix"));
  return facts;
}

std::string exploration_progress(const Exploration& it) {
  return (it.took < it.budget ? whole_seconds(it.budget - it.took) + " left" : "finishing") + "  " +
         counted(it.run_count(), "run") + "  " +
         (it.is_simulated ? whole_seconds(it.virtual_time) + " virtual  " : "") +
         counted(it.elections, "election") + "  " + std::to_string(it.findings.size()) + " found";
}

}  // namespace clew
