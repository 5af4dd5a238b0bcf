#include "harness/analysis/assemble.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <utility>

#include "checkers/oracles/activity.h"
#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/oracle.h"
#include "checkers/ruling/rules.h"
#include "harness/analysis/claims.h"
#include "harness/analysis/tally_scan.h"
#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "harness/fault_uses.h"
#include "harness/util/exit_codes.h"
#include "harness/util/text.h"
#include "harness/verbs.h"
#include "reports/results/fault_shortfall.h"
#include "reports/results/gates.h"
#include "reports/results/lead.h"
#include "reports/results/performance.h"
#include "reports/results/recovery.h"
#include "reports/results/ruling.h"
#include "reports/results/story.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

namespace clew {
namespace {

// Returns whether faults are all that is missing.
bool find_vacuous(Results& results, bool faults_were_asked_for) {
  std::vector<std::string> scanned = std::exchange(results.vacuous, {});
  std::erase_if(scanned, [](const auto& it) { return it != nothing_stored && it != set_not_read; });
  std::uint64_t read = 0;
  std::uint64_t written = 0;
  for (const auto& [f, tally] : results.by_function) {
    // Histories from elsewhere also have these, which no client of clew sends to a queue or log.
    const bool is_drain = f == "drain", is_txn = f == "txn";
    if (shows(results.verbs, f) || is_drain || is_txn) read += tally.ok;
    // Some recorders never learn the outcome of a write, and leave it to the reads to show it.
    if (changes(results.verbs, f) || is_txn)
      written += tally.ok + (results.system.empty() ? tally.info : 0);
  }
  if (results.ops.total() == 0) {
    results.vacuous.push_back("no operation was invoked");
  } else if (results.ops.ok == 0) {
    results.vacuous.push_back("no operation succeeded");
  } else {
    if (read == 0) results.vacuous.push_back("no read succeeded");
    if (written == 0) results.vacuous.push_back("no write succeeded");
    if (results.vacuous.empty() && results.system.empty()) results.vacuous = std::move(scanned);
  }
  const bool some_fault = std::any_of(results.faults.begin(), results.faults.end(),
                                      [](const FaultRecord& fault) { return fault.verified; });
  if (!faults_were_asked_for) return false;
  const auto shortfall = fault_shortfall(results);
  // A violation may be what held the faults back.
  const bool has_violation =
      std::ranges::any_of(results.findings, [](const RuledFinding& it) { return !it.waiver; });
  if (some_fault && (!shortfall || has_violation)) return false;
  results.vacuous.push_back(some_fault ? shortfall->what : "no fault took effect");
  return results.vacuous.size() == 1;
}

void warn(Results& results, std::string text) {
  if (std::find(results.warnings.begin(), results.warnings.end(), text) == results.warnings.end())
    results.warnings.push_back(std::move(text));
}

// Others choose what their histories have, so not each kind of operation has to succeed in them.
void note_missing_kinds(Results& results) {
  if (!results.system.empty() || !results.vacuous.empty()) return;
  for (Verdict& verdict : results.verdicts) {
    if (verdict.checker != "stats" || !verdict.cause.is(cause_code::vacuous)) continue;
    warn(results, verdict.reason + ", so this history shows little");
    verdict.outcome = Outcome::valid;
    verdict.cause.clear();
  }
}

// By name, from ids as "lone-leader#2/cut": whether a fault of it took effect.
std::map<std::string, bool> scenarios_played(const Results& results) {
  std::map<std::string, bool> played;
  for (const FaultRecord& fault : results.faults)
    if (!round_of(fault).empty()) played[step_of(fault).scenario] |= fault.verified;
  return played;
}

void warn_of_scenarios(Results& results, const std::map<std::string, bool>& played) {
  std::string names;
  std::size_t missed = 0;
  for (const auto& [name, took_effect] : played) {
    if (took_effect) continue;
    const auto was_applied = [&scenario = name](const FaultRecord& fault) {
      return step_of(fault).scenario == scenario && fault.applied != never;
    };
    if (std::ranges::any_of(results.faults, was_applied))
      warn(results,
           "scenario " + plain(name, 60) + " ran, but none of its faults took full effect");
    else
      names += (missed++ == 0 ? "" : ", ") + name;
  }
  if (missed > 0)
    warn(results, std::to_string(missed) + " of " + counted(played.size(), "scenario") +
                      " never began: " + plain(names, 400) +
                      "; a longer --time-limit has time for more");
}

// What a run left untested is no news where it ended early; a fault that is still in force is.
void warn_of_failed_heals(Results& results) {
  for (const FaultRecord& fault : results.faults)
    if (fault.applied != never && fault.healed == never && !fault.error.empty())
      warn(results, plain(fault.id, 60) + " " + plain(fault.error, 200));
}

std::string first_error(const Results& results, const std::string& fault) {
  const auto failed = std::ranges::find_if(results.faults, [&](const FaultRecord& it) {
    return it.fault == fault && !it.verified && !it.error.empty();
  });
  return failed == results.faults.end()
             ? ""
             : "; " + plain(failed->id, 60) + " " + plain(failed->error, 160);
}

void warn_of_faults(Results& results) {
  if (is_incomplete(results)) return warn_of_failed_heals(results);
  // More rounds are planned than there is time for: there it is scenarios that count, not faults.
  const std::map<std::string, bool> played = scenarios_played(results);
  if (results.outcome == Outcome::valid) warn_of_scenarios(results, played);
  for (const FaultCount& count : fault_counts(results)) {
    if (count.verified == 0 || (count.verified < count.planned && played.empty()))
      warn(results, shortfall_warning(count) + first_error(results, count.fault));
    if (count.not_healed > 0)
      warn(results, plain(count.fault, 60) + " was not seen to heal" +
                        (count.planned == 1 ? "" : " " + counted(count.not_healed, "time")));
  }
  const bool leader_hit = std::ranges::any_of(results.faults, [](const FaultRecord& fault) {
    const FaultEffects it = effects_of(fault);
    return fault.verified && fault.target == "leader" &&
           (it.stops_nodes || it.only_cuts_links ||
            (it.changes_membership && has_affected(fault, fault.leader)));
  });
  const auto has_successor = [](const GroupSummary& it) { return it.replicas.size() != 1; };
  if (leader_hit && !results.leaders.empty() && results.leader_changes == 0 &&
      (results.groups.empty() || std::ranges::any_of(results.groups, has_successor)))
    warn(results, "faults hit the leader, but no other node was seen to take over");
}

// It leads the list: every other gap is expected.
void list_failing_operations(Results& results) {
  if (results.coverage.situations.empty() || results.outcome != Outcome::valid) return;
  std::vector<Untested>& gaps = results.coverage.untested;
  for (const auto& [f, tally] : results.by_function) {
    const Untested gap{"a successful " + f, "none of " + counted(tally.total(), "request") +
                                                " succeeded; see the errors"};
    if (tally.ok == 0 && std::ranges::count(gaps, gap) == 0) gaps.insert(gaps.begin(), gap);
  }
}

// Empty unless one outage took most of the run.
std::string standstill_of(const Results& results) {
  const Nanos from = results.performance.outage_from;
  const Nanos still = std::min(results.performance.longest_outage, results.time_limit - from);
  if (2 * still <= results.time_limit || still < std::chrono::seconds(10)) return {};
  return "for " + format_duration(still) + " of its " + format_duration(results.time_limit) +
         " no write succeeded";
}

// A cluster that is down gives no wrong answers.
void warn_of_standstill(Results& results) {
  if (const std::string still = standstill_of(results);
      results.outcome == Outcome::valid && !still.empty())
    warn(results, "this run shows little: " + still + "; a longer --time-limit shows more");
}

// Missing evidence is most often the result of something else, which then is the better reason.
int rank_as_reason(const Verdict& verdict, const Cause& doubt) {
  if (doubt.is(cause_code::vacuous) || doubt.is(cause_code::no_final_reads)) return 0;
  return verdict.checker == activity_checker ? 1 : 2;
}

// The cause of an unknown: an error of our own first, it needs mending first.
Cause cause_of_unknown(const Results& results, bool lacks_faults) {
  if (results.verdicts.empty()) return {"nothing-was-checked", "nothing was checked"};
  std::optional<Cause> cause, incomplete;
  int rank = -1;
  for (const Verdict& verdict : results.verdicts) {
    const std::optional<Cause> doubt = doubt_of(results, verdict);
    if (!doubt) continue;
    // The last three are why the run ended early, or had no load.
    for (const char* code :
         {cause_code::internal_error, "refused-call", "coarse-timers", "not-formed"})
      if (doubt->is(code)) return *doubt;
    if (verdict.checker == completion_checker) {
      incomplete = doubt;
    } else if (rank_as_reason(verdict, *doubt) > rank) {
      rank = rank_as_reason(verdict, *doubt);
      cause = doubt;
    }
  }
  if (incomplete && rank > 0 && !is_lack_of_evidence(*cause) && !cause->is(cause_code::interrupted))
    *incomplete += "; also, " + *cause;
  if (incomplete) return *incomplete;
  if (cause)
    return cause->empty() ? Cause("the-checker-gave-no-cause", "the checker gave no reason")
                          : *cause;
  if (const std::string still = standstill_of(results); lacks_faults && !still.empty())
    return {not_shown_code,
            "an outage took most of the run: " + still + ", and " + join(results.vacuous, ", ")};
  if (!results.vacuous.empty())
    return {cause_code::vacuous, "vacuous: " + join(results.vacuous, ", ")};
  const Claim& open = *std::ranges::find(results.claims, ClaimStatus::not_shown, &Claim::status);
  return {not_shown_code, "the claim " + open.name + " is not shown: " + open.reason};
}

Outcome outcome_of(const std::vector<Claim>& claims) {
  if (std::ranges::count(claims, ClaimStatus::violated, &Claim::status) > 0)
    return Outcome::invalid;
  return std::ranges::count(claims, ClaimStatus::not_shown, &Claim::status) > 0 ? Outcome::unknown
                                                                                : Outcome::valid;
}

std::string why_faults_are_missing(const Results& results) {
  if (const auto shortfall = fault_shortfall(results); shortfall && !shortfall->reason.empty())
    return " The commonest reason: " + shortfall->reason + ".";
  for (const FaultRecord& fault : results.faults)
    if (fault.applied == never && !fault.error.empty())
      return " " + plain(fault.id, 60) + " " + plain(fault.error, 160) + ".";
  return {};
}

bool has_failed_fault(const Results& results) {
  return std::ranges::any_of(
      results.faults, [](const FaultRecord& it) { return !it.error.empty() && !was_left_out(it); });
}

std::string advice_for_faults(const Results& results) {
  if (!standstill_of(results).empty())
    return "see the servers' logs; if such an outage is normal for this system, raise --time-limit";
  if (has_failed_fault(results)) return "see the errors of the faults";
  return results.nemesis.starts_with("schedule ")
             ? "see the faults' evidence, and the times in the schedule"
             : "see the faults' evidence, and run longer or with a shorter --nemesis-interval";
}

std::string advice(const Results& results, bool only_faults_missing) {
  const Cause& cause = results.cause;
  if (cause.is(cause_code::incomplete_run))
    return std::string(has_waived_findings(results) ? "no other" : "no") +
           " violation was found in what it recorded; run it again to the end";
  if (cause.is(cause_code::no_final_reads))
    return std::string("see the errors of the last operations") +
           (has_failed_fault(results) ? " and of the faults" : "");
  for (const Verdict& verdict : results.verdicts)
    if (verdict.checker == activity_checker && verdict.cause == cause) return "";
  if (only_faults_missing) return advice_for_faults(results);
  if (cause.is(cause_code::vacuous))
    return results.ops.total() == 0
               ? "see whether this is the right history, and whether its load ever began"
               : "the cluster may not have responded, or the run was too short";
  const std::string lighter_load = results.system.empty()
                                       ? ", or record fewer clients or operations for each key"
                                       : ", or lower --concurrency or --ops-per-key";
  if (cause.is(cause_code::time_limit)) return "raise --check-timeout" + lighter_load;
  if (cause.is(cause_code::memory_limit)) return "raise --check-memory" + lighter_load;
  if (cause.is(cause_code::interrupted))
    return "run it again to the end, or check what was recorded";
  if (cause.is(cause_code::internal_error))
    return "this is a bug in clew, not in the system under test; please report it with the history";
  return "";
}

std::string check_summary(const Results& results) {
  Nanos time{};
  bool exact = !results.verdicts.empty();
  for (const Verdict& verdict : results.verdicts) {
    time += verdict.check_time;
    exact = exact && verdict.exact;
  }
  return std::string(exact ? "checked exactly" : "checked, not exactly,") + " in " +
         format_duration(time);
}

std::string covered(const Results& results) {
  std::string out = counted(results.ops.total(), "operation");
  const KeyCount keys = key_count(results);
  if (keys.total > 0) out += " on " + counted(keys.total, "key");
  const auto verified = static_cast<std::uint64_t>(std::count_if(
      results.faults.begin(), results.faults.end(),
      [](const FaultRecord& fault) { return fault.verified && !uses_of(fault).is_marker; }));
  if (!results.faults.empty()) {
    out += ", " + counted(verified, "fault") + " took effect";
  } else if (!results.system.empty()) {  // A history alone does not show that there were none.
    out += ", no faults";
  }
  if (!results.leaders.empty())
    out += ", " + counted(static_cast<std::uint64_t>(results.leader_changes), "leader change");
  if (results.final_reads.unread > 0)
    out += ", no final read of " + grouped(results.final_reads.unread) + " of " +
           counted(results.final_reads.keys, "written key");
  return out + ", " + check_summary(results);
}

// What the weaker promise of the mode makes of a violation: how much of it is none.
std::string what_was_promised(const Results& results) {
  const Verdict* bad = nullptr;
  for (const Verdict& verdict : results.verdicts)
    if (verdict.by_promise &&
        (bad == nullptr || verdict.by_promise->outcome > bad->by_promise->outcome))
      bad = &verdict;
  if (bad == nullptr) return "";
  const std::string words = plain(results.promise.words, 300);
  const std::string reason = plain(bad->by_promise->reason, 600);
  switch (bad->by_promise->outcome) {
    case Outcome::valid:
      return (results.outcome == Outcome::valid ? " It is not linearizable, and this"
                                                : std::string(" This")) +
             " mode promises no more: " + words + ".";
    case Outcome::invalid:
      return " The weaker promise of this mode does not excuse it: " + reason + ".";
    case Outcome::unknown: break;
  }
  return " This mode promises a weaker consistency model (" + words +
         "); whether it keeps that is not decided: " + reason + ".";
}

std::string gate_sentence(const std::vector<Gate>& gates) {
  std::string out;
  for (const Gate& gate : gates)
    if (failed(gate))
      out += (out.empty() ? " Gate failed: " : "; ") + gate.text + ", but " + gate.measured;
  return out.empty() ? out : out + ".";
}

// Of a run that passes with waived findings, which reports name by themselves.
std::string what_held(const Results& results) {
  const auto verdict = std::ranges::find(results.verdicts, "linearizable", &Verdict::checker);
  return verdict != results.verdicts.end() && verdict->outcome == Outcome::valid
             ? "The history is linearizable, and every finding is a known issue: "
             : "Every finding is a known issue. Apart from that: ";
}

const KeyVerdict* hardest_key(const Results& results) {
  const KeyVerdict* key = nullptr;
  for (const Verdict& verdict : results.verdicts)
    if (key == nullptr) key = hardest(verdict.keys);
  return key;
}

// " On key k3, the hardest, the first 1,204 of 7,800 events have an order; ..."
std::string how_far(const KeyVerdict& key) {
  if (key.events == 0) return "";
  const std::string where =
      key.key.empty() ? "The" : "On key " + plain(key.key, 60) + ", the hardest, the";
  return " " + where + " first " + grouped(key.explained) + " of " + counted(key.events, "event") +
         " have an order; up to " + counted(key.max_concurrency, "operation") +
         " ran at once, and " + grouped(key.unknown_calls) + " had an unknown outcome.";
}

// How far an unknown check got, and what to change.
std::string undecided(const Results& results, bool only_faults_missing) {
  const Cause& cause = results.cause;
  const bool limit = cause.is(cause_code::time_limit) || cause.is(cause_code::memory_limit) ||
                     cause.is(cause_code::step_limit);
  const std::size_t detail = cause.find(": ");
  std::string out = cause.is(cause_code::vacuous) && detail != std::string::npos
                        ? "Nothing was really tested: " + plain(cause.substr(detail + 2), 600)
                        : "Not decided: " + plain(cause, 900);
  out += limit ? " reached." : ".";
  const KeyCount keys = key_count(results);
  const std::uint64_t decided = keys.total - keys.unknown;
  if (keys.unknown > 0)
    out += " " + grouped(decided) + " of " + counted(keys.total, "key") +
           (decided == 1 ? " is" : " are") + " decided.";
  if (only_faults_missing) out += why_faults_are_missing(results);
  std::string next = advice(results, only_faults_missing);
  if (next.empty()) return out;
  const KeyVerdict* worst = hardest_key(results);
  if (worst != nullptr) out += how_far(*worst);
  // A register whose values repeat is judged by search.
  if (worst != nullptr && worst->engine == "lazy") next += ", or write each value only once";
  next.front() = static_cast<char>(next.front() - ('a' <= next.front() ? 'a' - 'A' : 0));
  return out + " " + next + ".";
}

}  // namespace

bool is_incomplete(const Results& results) {
  return std::any_of(results.verdicts.begin(), results.verdicts.end(),
                     [](const Verdict& verdict) { return verdict.checker == completion_checker; });
}

int count_leader_changes(const std::vector<LeaderSpan>& leaders) {
  std::vector<LeaderSpan> spans = leaders;
  std::stable_sort(spans.begin(), spans.end(), [](const LeaderSpan& a, const LeaderSpan& b) {
    return std::pair(a.from, a.term) < std::pair(b.from, b.term);
  });
  int changes = 0;
  std::map<std::string_view, const LeaderSpan*> by_group;
  for (const LeaderSpan& span : spans) {
    const LeaderSpan*& current = by_group[span.group];
    if (current != nullptr && span.term < current->term) continue;
    if (current != nullptr && span.node != current->node) ++changes;
    current = &span;
  }
  return changes;
}

void summarise(Results& results, const History& history, std::vector<FaultRecord> faults,
               std::vector<LeaderSpan> leaders) {
  results.faults = std::move(faults);
  results.leaders = std::move(leaders);
  results.leader_changes = count_leader_changes(results.leaders);
  TallyScan tallies;
  RecoveryScan recovery(results.faults, nodes_of_claim(results));
  Scans(results.verbs, {&tallies, &recovery}).see_all(history);
  tallies.fill(results);
  results.performance = measure(history, results.faults, results.verbs, results.final_reads_from);
  results.recovery = recovery.result();
}

void conclude(Results& results, bool faults_were_asked_for) {
  rule_findings(results);
  const bool lacks_faults = find_vacuous(results, faults_were_asked_for);
  note_missing_kinds(results);
  results.claims = claims_of(results);
  results.outcome = outcome_of(results.claims);
  for (const Verdict& verdict : results.verdicts)  // Their reasons say what was not checked.
    if (!verdict.exact && (verdict.checker == "log" || verdict.checker == "total-queue"))
      warn(results, verdict.reason);
  warn_of_standstill(results);
  warn_of_faults(results);
  list_failing_operations(results);
  results.cause =
      results.outcome == Outcome::unknown ? cause_of_unknown(results, lacks_faults) : Cause();
  const bool only_faults_missing =
      lacks_faults && std::ranges::none_of(results.verdicts, [&](const Verdict& verdict) {
        return doubt_of(results, verdict).has_value();
      });
  measure_gates(results);
  switch (results.outcome) {
    case Outcome::valid:
      results.exit_code = std::any_of(results.gates.begin(), results.gates.end(), failed) ? 3 : 0;
      results.sentence =
          covered(results) + "." + gate_sentence(results.gates) + what_was_promised(results);
      break;
    case Outcome::invalid:
      results.exit_code = exit_violation;
      results.sentence = violation_sentence(results) + what_was_promised(results);
      break;
    case Outcome::unknown:
      results.exit_code =
          results.cause.is(cause_code::internal_error) ? exit_internal : exit_unknown;
      // Whether or not the system makes that claim, the run fails.
      if (results.cause.is("unstated-claim") && std::ranges::any_of(results.gates, failed))
        results.exit_code = exit_gate_failed;
      results.sentence = undecided(results, only_faults_missing) + what_was_promised(results);
      break;
  }
  if (results.outcome == Outcome::invalid || !has_waived_findings(results)) return;
  if (results.outcome == Outcome::unknown || results.findings.empty())
    results.sentence = "Every finding is a known issue (" + waiver_reasons(results) +
                       "). Apart from that: " + results.sentence;
  else
    results.sentence = what_held(results) + results.sentence;
  if (!results.findings.empty()) results.outcome = Outcome::invalid;
}

constexpr const char* interrupt_warning = "the run was interrupted";

bool was_interrupted(const Results& results) {
  return std::ranges::count(results.warnings, interrupt_warning) > 0;
}

void interrupt(Results& results, int exit_code) {
  warn(results, interrupt_warning);
  if (results.outcome == Outcome::invalid && !is_waived(results)) return;
  results.exit_code = exit_code;
  if (results.outcome == Outcome::invalid) return;
  if (is_incomplete(results)) {
    results.sentence = "Interrupted after " + format_duration(results.duration) +
                       ", so it neither passed nor failed. No violation was found until then: " +
                       covered(results) + ".";
    return;
  }
  results.sentence = "Interrupted after " + format_duration(results.duration) +
                     ", so it neither passed nor failed. " +
                     (results.outcome == Outcome::valid ? "Until then no violation: " : "") +
                     results.sentence;
}

int worse_exit_code(int a, int b) {
  static constexpr std::array order{exit_violation, exit_sigint,      exit_sigterm,
                                    exit_internal,  exit_usage,       exit_environment,
                                    exit_unknown,   exit_gate_failed, exit_valid};
  const auto rank = [](int code) {
    const auto at = std::find(order.begin(), order.end(), code);
    return at == order.end() ? order.begin() + 3 : at;
  };
  return *std::min(rank(a), rank(b));
}

}  // namespace clew
