#include "checkers/ruling/rules.h"

#include <algorithm>
#include <array>
#include <map>

#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/power_losses.h"
#include "checkers/ruling/environment_rules.h"
#include "checkers/ruling/exception_rules.h"
#include "checkers/ruling/fault_model_rules.h"
#include "checkers/ruling/stop_rules.h"
#include "harness/finding_in_group.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

template <Incident::Kind Which>
std::optional<Grounds> is_of_kind(const OracleFinding& finding, const RunEvidence& /*run*/) {
  return finding.is_incident({Which}) ? std::optional(Grounds{}) : std::nullopt;
}

std::optional<Grounds> shows_no_culprit(const OracleFinding& finding, const RunEvidence& /*run*/) {
  using enum Incident::Kind;
  static const std::map<Incident::Kind, const char*> messages{
      {not_formed, "the cluster did not form"},
      {foreign_kill, "a server was killed, and not by clew"},
      {silence, "a node or the cluster did not recover"},
      {bad_response, "a response was malformed"},
      {failed_fault, "the faults did not go as planned"},
      {failed_check, "a check could not run"},
      {spared_data, "no power loss reached the servers' data"},
      {coarse_timers, "it fails only with the simulator's coarse timers"}};
  if (finding.kind == OracleFinding::Kind::undecided)
    return Grounds{.why = finding.cause, .code = finding.cause.code()};
  if (finding.kind != OracleFinding::Kind::incident) return std::nullopt;
  const Incident& incident = finding.incident;
  if (const auto message = messages.find(incident.kind); message != messages.end())
    return Grounds{.why = message->second, .code = code_of(incident.kind)};
  if (incident.origin == Incident::Origin::server) return std::nullopt;
  return Grounds{.why = "it was not the server's doing", .code = code_of(incident.kind)};
}

std::optional<ByPromise> by_lost_writes(const OracleFinding& finding, const RunEvidence& run) {
  if (!finding.may_come_from_lost_writes || run.promise.level != Guaranteed::lost_writes)
    return std::nullopt;
  // Lost writes may have caused missed service, but they do not allow it.
  const ByPromise allowed =
      !finding.lacks_service()
          ? ByPromise{}
          : ByPromise{Outcome::unknown,
                      "service was missed, which lost writes may explain but do not allow: " +
                          finding.sentence,
                      "after-lost-writes"};
  if (!run.promise_with_power)
    return finding.kind == OracleFinding::Kind::missed_service || !finding.lacks_service()
               ? std::optional(allowed)
               : std::nullopt;
  return allowed_by_power_losses(run.faults, run.nodes.size(), run.roles, allowed, [&](Nanos end) {
    return end == never || finding.time() < end ? Outcome::invalid : Outcome::valid;
  });
}

// Lost writes allow wrong data. Unless the system promises nothing after a power loss, they do not
// allow two leaders in a term, or a server that cannot start.
std::optional<ByPromise> by_promise_of(const OracleFinding& finding, const RunEvidence& run) {
  using namespace claim_name;
  if (finding.is_of_history) return finding.by_promise;
  std::optional<ByPromise> allowed = by_lost_writes(finding, run);
  if (!allowed || allowed->outcome != Outcome::valid || run.promise_with_power ||
      contains({"", linearizability, durability, convergence}, finding.claim))
    return allowed;
  return ByPromise{Outcome::unknown,
                   "lost writes may explain this, but do not allow it: " + finding.sentence,
                   "after-lost-writes"};
}

template <Outcome Which>
std::optional<Grounds> by_weaker_model(const OracleFinding& finding, const RunEvidence& run) {
  const auto weaker = run.expects_promised ? by_promise_of(finding, run) : std::nullopt;
  if (!weaker || weaker->outcome != Which) return std::nullopt;
  const std::string& code = weaker->code;
  return Grounds{.why = weaker->reason,
                 .code = code.empty() ? Cause::from_message(weaker->reason).code() : code};
}

std::optional<Grounds> is_of_control(const OracleFinding& finding, const RunEvidence& run) {
  if (!finding.is_of_history || std::ranges::count(run.faults, control_rule, &FaultRecord::id) == 0)
    return std::nullopt;
  return Grounds{};
}

constexpr Outcome tolerates = Outcome::valid, doubts = Outcome::unknown;

constexpr auto all_rules = std::to_array<VerdictRule>({
    {control_rule, Outcome::invalid, is_of_control,
     "a wrong history in a control of `clew certify`, whose disks lose writes on purpose"},
    {"exits-by-design", tolerates, is_of_kind<Incident::Kind::designed_exit>,
     "an exit whose fatal message or ending the system's file lists under `exits-by-design`"},
    {requested_stop_rule, tolerates, is_requested_stop,
     "an exit with code 0, or by the stop signal, of a server that a shutdown, an upgrade or its "
     "removal from the cluster told to leave"},
    {"disk-error", tolerates, stops_with_disk_error,
     "a stop whose fatal message carries the error that a disk fault injected into that process"},
    {"out-of-memory", tolerates, stops_without_memory,
     "a stop under the fault `memory` whose fatal message carries the failed allocation"},
    {"corrupted-data", tolerates, is_of_corrupted_node,
     "any stop, failed start or outage of a node whose data clew has corrupted"},
    {"torn-file", tolerates, reports_torn_file,
     "a server's report of corruption within 3 s of its restart, if it restarts from a power loss "
     "that kept only a part of its unsynced writes"},
    {"cut-off-response", tolerates, is_cut_off_response,
     "a malformed response of a server that was just being killed"},
    {"uncaught-exception", tolerates, is_explained_exception,
     "an exception that ended only one thread or request, if the system's file declares it, or if "
     "it is for I/O or a timeout and a fault explains it"},
    {"stack-trace", tolerates, is_of_kind<Incident::Kind::stack_trace>,
     "a stack trace in a log that no known form calls uncaught"},
    {"short-stall", tolerates, is_of_kind<Incident::Kind::short_stall>,
     "an outage that lasted 7 s or more, but not long enough to fail a liveness check"},
    {declined_claim_rule, tolerates, is_declined_gray_outage,
     "an outage under a gray failure, if the system lacks `gray-failure-tolerance`"},
    {"manual-recovery", tolerates, is_of_kind<Incident::Kind::manual_recovery>,
     "an outage that clew ended by performing the recovery steps of the system's manual"},
    {"client-restart", tolerates, is_of_kind<Incident::Kind::broken_client>,
     "a client program that failed and was restarted"},
    {"optional-check", tolerates, is_of_kind<Incident::Kind::skipped_check>,
     "a check that you did not ask for, and that could not run"},
    {"files-outside-data", tolerates, is_of_kind<Incident::Kind::spared_files>,
     "files that a server wrote where a power loss has no effect, if it also keeps files where it "
     "has"},

    {"undecided", doubts, shows_no_culprit,
     "a check that could not decide, or an event that need not be the server's doing; the reason "
     "has a code of its own"},
    {"fault-under-way", doubts, may_yet_be_explained,
     "during a run: a stop while it is still open whom a fault hits. The final check decides it"},
    {"unexplained-stop", doubts, is_unexplained_stop,
     "any other stop under a fault that a server may stop for. A panic or an abort in a shutdown "
     "or a removal stays a violation, and so does a defect such as a segfault"},
    {"unexplained-exception", doubts, is_unexplained_exception,
     "an uncaught exception for the network or a timeout that no fault explains, or one for a file "
     "after a fault that may have harmed the node's files"},
    {"after-fault", doubts, stops_after_harm,
     "a stop of a process that an earlier disk error, memory limit, skewed timer or failed "
     "membership change may have harmed"},
    {"after-corruption", doubts, follows_corruption,
     "wrong data or missed service after `damage`, `disk:bit-rot` or `disk:lying-fsync`. An outage "
     "of the cluster stays a violation if the intact nodes are a majority, and a wrong history "
     "unless one such fault hit a majority"},
    {"unhealed-fault", doubts, follows_unhealed_fault,
     "missed service while a fault could not be healed, unless service was due under that fault "
     "too"},
    {"unfinished-membership-change", doubts, follows_unfinished_change,
     "missed service after a membership change was left half done. An outage stays a violation "
     "if the other nodes are a majority of every possible membership, or if a majority of the "
     "voters that the cluster lists is running"},
    {"skewed-timers", doubts, follows_skewed_timers,
     "missed service after clew skewed a monotonic clock"},
    {"unproven-requests", doubts, has_unproven_requests,
     "a member that does not join, if the requests of a TOML file's `[members]` have never worked"},
    {"starved", doubts, was_starved_of_cpu,
     "missed service while the servers mostly waited for a processor"},
    {"refused-call", doubts, follows_refused_call,
     "a stop or an outage just after clew refused a system call, unless servers were seen to do "
     "without that call"},
    {"exit", doubts, is_exit_without_evidence,
     "an exit in a run that was aborted, or that clew 0.4.0 or older recorded"},
    {"silence", doubts, lost_its_environment,
     "missed service in a run that lost a machine or one of clew's own disks"},
    {"coarse-timers", doubts, needs_coarse_timers,
     "a failure of health that shows in three runs with the simulator's coarse timers, and in none "
     "of eight without"},
    {"unstated-claim", doubts, is_unclaimed_gray_outage,
     "an outage under a gray failure, if the system neither claims `gray-failures` nor lacks "
     "`gray-failure-tolerance`"},
    {weaker_model_rule, tolerates, by_weaker_model<tolerates>,
     "with `--expect promised`: what the consistency model that the system promises allows"},
    {open_weaker_model_rule, doubts, by_weaker_model<doubts>,
     "with `--expect promised`: what that model may explain, or what its check could not decide"},
});

// Known issues that users have stored may name the code that a rule had in an earlier release.
std::vector<std::string> codes_of(const Cause& cause) {
  static const std::map<std::string, std::string> former{
      {"after-fault", "a-server-crashed,-but-after-a-fault"},
      {"after-corruption", "servers-call-their-data-broken"}};
  const auto earlier = former.find(cause.code());
  if (earlier == former.end()) return {cause.code()};
  return {cause.code(), earlier->second};
}

const KnownIssue* waiver_as(const std::string& anomaly, const OracleFinding& finding,
                            const RunEvidence& run) {
  const FindingSignature signature =
      in_group({fingerprint_of(run.waivers.system, run.waivers.workload, "", anomaly, ""),
                kept_words(finding.text), finding.onset.diagnosis,
                was_being_removed(run.faults, finding.onset.node, finding.onset.first_symptom)},
               finding.onset.group);
  return run.is_in_progress ? run.waivers.that_may_match(signature, finding.is_partial)
                            : issue_matching(run.waivers.issues, signature);
}

// No waiver supplies missing evidence, and none covers a check that could not decide by accident.
const KnownIssue* waiver_of_unknown(const OracleFinding& finding, const Cause& cause,
                                    const RunEvidence& run) {
  if (is_lack_of_evidence(cause) || cause.is(cause_code::incomplete_run) ||
      cause.is(cause_code::no_final_reads))
    return nullptr;
  std::vector<std::string> names;
  for (const std::string& code : codes_of(cause)) names.push_back("unknown-" + code);
  if (!finding.anomaly.empty()) names.push_back(finding.anomaly);
  for (const std::string& name : names)
    if (const KnownIssue* issue = waiver_as(name, finding, run);
        issue != nullptr && (finding.kind != OracleFinding::Kind::undecided ||
                             issue->fingerprint.find(name) != std::string::npos))
      return issue;
  return nullptr;
}

}  // namespace

std::span<const VerdictRule> rules() { return all_rules; }

Ruling rule_on(const OracleFinding& finding, const RunEvidence& run) {
  Ruling ruling;
  for (const VerdictRule& rule : all_rules)
    if (std::optional<Grounds> grounds = rule.test(finding, run)) {
      ruling = {.outcome = rule.outcome, .rule = rule.id, .fault = std::move(grounds->fault)};
      if (rule.outcome == doubts)
        ruling.cause = {grounds->code.empty() ? rule.id : grounds->code, std::move(grounds->why)};
      break;
    }
  if (ruling.outcome == doubts)
    if (const KnownIssue* issue = waiver_of_unknown(finding, ruling.cause, run))
      return {Outcome::valid, known_issue_rule, {}, ruling.fault, *issue};
  if (ruling.outcome == Outcome::invalid)
    if (const KnownIssue* issue = waiver_as(finding.anomaly, finding, run)) ruling.waiver = *issue;
  if (ruling.outcome == Outcome::invalid || ruling.rule == weaker_model_rule ||
      ruling.rule == open_weaker_model_rule)
    ruling.by_promise = by_promise_of(finding, run);
  return ruling;
}

bool is_lack_of_evidence(const Cause& cause) {
  return contains({cause_code::vacuous, not_shown_code, cause_code::time_limit,
                   cause_code::memory_limit, cause_code::step_limit},
                  cause.code());
}

}  // namespace clew
