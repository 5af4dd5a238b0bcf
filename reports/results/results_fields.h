#pragma once

#include <algorithm>
#include <string>

#include "checkers/linearizability/merged_verdict.h"
#include "checkers/oracles/oracle.h"
#include "harness/io/record_fields.h"
#include "reports/results/causes.h"
#include "reports/results/fingerprint.h"
#include "reports/results/results.h"
#include "reports/results/waivers.h"
#include "reports/wording.h"

// The members of results.json.
namespace clew {

inline void cause_fields(JsonFields& json, Cause& cause) {
  std::string message = cause, code = cause.code();
  json.nullable("cause", message).optional("cause_code", code, !message.empty());
  if (json.is_reading()) cause = code.empty() ? Cause::from_message(message) : Cause(code, message);
}

inline void fields(JsonFields& json, Verb& it) {
  json("name", it.name)("shows", it.shows)("changes", it.changes);
}

inline void fields(JsonFields& json, Promise& it) {
  json.code("level", it.level, Guaranteed::lost_writes).nullable("words", it.words);
  json.nullable("isolation", it.isolation);
}

inline void fields(JsonFields& json, ByPromise& it) {
  json.code("verdict", it.outcome, Outcome::invalid).nullable("reason", it.reason);
}

inline void fields(JsonFields& json, Tally& it) {
  json.derived("total", [&] { return it.total(); });
  json("ok", it.ok)("fail", it.fail)("info", it.info);
}

inline void fields(JsonFields& json, TimeBin& it) {
  json("from_ns", it.from)("to_ns", it.to)("ops", it.ops)("p50_ns", it.p50)("p95_ns", it.p95);
  json("p99_ns", it.p99)("max_ns", it.max);
}

inline void fields(JsonFields& json, Performance& it) {
  json("p50_ns", it.p50)("p95_ns", it.p95)("p99_ns", it.p99)("max_ns", it.max);
  json("p99_quiet_ns", it.p99_quiet)("p99_fault_ns", it.p99_fault);
  json("longest_outage_ns", it.longest_outage)("outage_from_ns", it.outage_from);
  json("longest_read_outage_ns", it.longest_read_outage);
  json("read_outage_from_ns", it.read_outage_from)("ok_per_second", it.ok_per_second);
  json("bins", it.bins);
}

inline void fields(JsonFields& json, ShownCall& it) {
  json("index", it.index)("process", it.process)("client", it.client)("node", it.node)("f", it.f);
  json("text", it.text)("invoked_ns", it.invoked)("returned_ns", it.returned);
  json.code("outcome", it.outcome, Kind::info);
}
inline void fields(JsonFields& json, Step& it) { json("call", it.call)("state", it.state); }
inline void fields(JsonFields& json, Blocked& it) { json("call", it.call)("reason", it.reason); }
inline void fields(JsonFields& json, LegalOrder& it) {
  json("order", it.order)("blocked", it.blocked);
}

inline void fields(JsonFields& json, Edge& it) {
  json("from", it.from)("to", it.to)("why", it.why).nullable("kind", it.kind);
  json.nullable("key", it.key)("read", it.read);
}

inline void fields(JsonFields& json, Counterexample& it) {
  json("key", it.key)("class", it.anomaly)("sentence", it.sentence)("let_then", it.let_then);
  json("minimal", it.minimal)("calls_in_key", it.calls_in_key)("calls", it.calls);
  json("order", it.order)("blocked", it.blocked)("other_orders", it.other_orders);
  json("cycle", it.cycle);
}

inline void fields(JsonFields& json, Guarantee& it) {
  json("name", it.name);
  json.code("verdict", it.outcome, Outcome::invalid).nullable("reason", it.reason);
  json.nullable("key", it.key);
}
inline void fields(JsonFields& json, StaleReads& it) {
  json("node", it.node)("reads", it.reads)("stale", it.stale)("median_ns", it.median);
  json("worst_ns", it.worst);
}
inline void fields(JsonFields& json, Staleness& it) { json("all", it.all)("nodes", it.nodes); }
inline void fields(JsonFields& json, Classification& it) {
  json("f", it.f)("error", it.error)("calls", it.calls)("ops", it.ops);
}

inline void fields(JsonFields& json, Audit& it) {
  json("keys", it.keys)("resting", it.resting)("undecided", it.undecided)("whole", it.whole);
  json("needed", it.needed);
  json.nullable("cause", it.cause);
}

inline void fields(JsonFields& json, KeyVerdict& it) {
  json("key", it.key);
  json.code("verdict", it.outcome, Outcome::invalid);
  cause_fields(json, it.cause);
  json("engine", it.engine)("calls", it.calls)("unknown_calls", it.unknown_calls);
  json("max_concurrency", it.max_concurrency)("check_ns", it.check_time);
  json("configurations", it.configurations)("events", it.events)("explained_events", it.explained);
  json.nullable("still_holds", it.still_holds);
}

// A finding as the verdict of its oracle lists it.
inline void symptom_fields(JsonFields& json, RuledFinding& it) {
  std::string& words = it.signature.text;
  json("anomaly", it.anomaly);
  json.derived("text", [&] { return text_pattern(words); });
  if (json.is_reading()) json("text", words);  // All that older files have.
  json("words", words).nullable("diagnosis", it.signature.diagnosis)("sentence", it.sentence);
  json("at_ns", it.at).nullable("node", it.node).optional("group", it.group, !it.group.empty());
}

inline void fields(JsonFields& json, Claim& it) {
  json("name", it.name);
  json.code("status", it.status, ClaimStatus::not_shown)("count", it.count)("counted", it.counted);
  json.nullable("reason", it.reason).optional("experiments", it.experiments);
}

inline void fields(JsonFields& json, Verdict& it) {
  json("name", it.checker);
  json.code("verdict", it.outcome, Outcome::invalid);
  cause_fields(json, it.cause);
  json("reason", it.reason).nullable("anomaly", it.anomaly)("model", it.model)("exact", it.exact);
  json("check_ns", it.check_time)("dropped_calls", it.dropped_calls);
  json("anomalies", it.counterexamples)("still_holds", it.guarantees);
  json.nullable("staleness", it.staleness).nullable("rests_on", it.audit);
  json.nullable("by_promise", it.by_promise).nullable("isolation", it.isolation);
  json("not_refuted", it.not_refuted)("keys", it.keys);
}

inline void fields(JsonFields& json, FaultRecord& it) {
  json("id", it.id)("fault", it.fault)("kind", it.kind)("target", it.target);
  json("parameters", it.parameters)("cause", it.cause)("due_ns", it.due)("leader", it.leader);
  json("planned_ns", it.planned)("planned_heal_ns", it.planned_heal)("applied_ns", it.applied);
  json("healing_ns", it.healing)("healed_ns", it.healed)("hit", it.hit)("verified", it.verified);
  json("evidence", it.evidence)("verified_healed", it.verified_healed);
  json("heal_evidence", it.heal_evidence)("heal_code", it.heal_code)("spared", it.spared);
  json.optional("saw_until", it.saw_until, it.saw_until);
  json.optional("group", it.group, !it.group.empty())("error", it.error);
}

inline void fields(JsonFields& json, FaultImpact& it) {
  json("id", it.id)("progress_after_ns", it.progress_after);
  json("recovered_after_ns", it.recovered_after)("tried_after_heal", it.tried_after_heal);
  json("alone", it.alone);
}

inline void fields(JsonFields& json, Recovery& it) {
  json("faults", it.faults)("minority_down", it.minority_down)("majority_down", it.majority_down);
  json("broken_claims", it.broken_claims);
}

inline void fields(JsonFields& json, Gate& it) {
  json("text", it.text)("name", it.name)("limit_ns", it.limit)("held", it.held);
  json("skipped", it.skipped)("measured", it.measured);
}

inline void fields(JsonFields& json, LeaderSpan& it) {
  json("node", it.node)("term", it.term)("from_ns", it.from)("to_ns", it.to)("certain", it.certain);
  json.optional("group", it.group, !it.group.empty());
}

inline void fields(JsonFields& json, GroupSummary& it) {
  json("name", it.name)("replicas", it.replicas)("keys", it.keys)("aimed", it.aimed);
  json("leader_hits", it.leader_hits)("leader_changes", it.leader_changes);
  json("logged_elections", it.logged_elections)("longest_outage_ns", it.longest_outage);
  json("outage_from_ns", it.outage_from)("longest_stall_ns", it.longest_stall);
}

inline void fields(JsonFields& json, Tolerated& it) {
  json("rule", it.rule)("text", it.text)("example", it.example)("count", it.count);
  json.optional("command", it.command, !it.command.empty());
}

inline void fields(JsonFields& json, ClusterEvent& it) {
  json("at_ns", it.at)("kind", it.kind)("node", it.node)("term", it.term);
  json.optional("group", it.group, !it.group.empty());
}

inline void fields(JsonFields& json, FindingWindow& it) {
  json("from_ns", it.from)("to_ns", it.to)("faults", it.faults)("events", it.events);
}

inline void fields(JsonFields& json, SplitBrain::Side& it) {
  json("nodes", it.nodes)("acknowledged", it.acknowledged)("lost", it.lost);
}

inline void fields(JsonFields& json, SplitBrain& it) {
  json("from_ns", it.from)("to_ns", it.to)("loser", it.loser)("winner", it.winner);
}

inline void fields(JsonFields& json, RuledFinding& it) {
  json("checker", it.checker)("anomaly", it.anomaly)("key", it.key);
  json.nullable("diagnosis", it.diagnosis).nullable("evidence", it.evidence)("at_ns", it.at);
  json("op", it.op).nullable("node", it.node).nullable("leader", it.leader)("term", it.term);
  json("window", it.window)("node_events", it.node_events).nullable("split_brain", it.split_brain);
  json.optional("group", it.group, !it.group.empty());
  json("name", it.name)("headline", it.headline)("sentence", it.sentence)("claim", it.claim);
  json("cause", it.cause)("fingerprint", it.signature.fingerprint)("words", it.signature.text);
  json.nullable("diagnosis_for_waivers", it.signature.diagnosis);
  json("after_removal", it.signature.follows_removal).nullable("rule", it.rule);
  json.nullable("waiver", it.waiver)("symptom_of", it.symptom_of)("check", it.check);
  json("counterexample", it.counterexample)("faults_in_force", it.faults_in_force);
  json("faults_healed", it.faults_healed)("versions", it.versions);
}

inline void checker_fields(JsonFields& json, Results& results, Verdict& verdict) {
  fields(json, verdict);
  if (json.is_reading()) return;
  std::vector<RuledFinding> symptoms;
  if (oracle_named(verdict.checker))
    for (const RuledFinding& it : results.findings)
      if (&results.verdicts.at(it.check) == &verdict && it.counterexample == RuledFinding::none)
        if (std::string& sentence = symptoms.emplace_back(it).sentence; sentence.ends_with('.'))
          sentence.pop_back();
  json.list("symptoms", symptoms, [&](RuledFinding& it) { symptom_fields(json, it); });
}

inline void fields(JsonFields& json, LostWrites& it) {
  json("acknowledged", it.acknowledged)("lost", it.lost)("keys", it.keys);
  json("unconfirmed", it.unconfirmed);
}

inline void fields(JsonFields& json, ShownResponse& it) {
  json("op", it.op)("response", it.response).nullable("place", it.place).nullable("rule", it.rule);
  json.nullable("key", it.key).nullable("text", it.text);
}

inline std::size_t keys_with(const Results& r, Outcome outcome) {
  std::size_t count = 0;
  for (const Verdict& verdict : r.verdicts)
    for (const KeyVerdict& key : verdict.keys) count += key.outcome == outcome ? keys_in(key) : 0;
  return count;
}

inline void what_was_run(JsonFields& json, Results& it) {
  json("system", it.system)("system_version", it.system_version)("workload", it.workload);
  json("verbs", it.verbs)("nemesis", it.nemesis)("seed", it.seed)("nodes", it.nodes);
  json("roles", it.roles)("concurrency", it.concurrency)("time_limit_ns", it.time_limit);
  json("started", it.started)("zero_ns", it.zero)("clew_version", it.clew_version);
  json("environment", it.environment)("options", it.options).nullable("mode", it.mode);
  json("promise", it.promise).nullable("promise_with_power", it.promise_with_power);
  json("expects_promised", it.expects_promised)("repeat", it.repeat_command);
  json("check", it.check_command);
}

inline void fields(JsonFields& json, Results& it) {
  json.schema("clew.results/1");
  json.code("verdict", it.outcome, Outcome::invalid);
  cause_fields(json, it.cause);
  json("sentence", it.sentence);
  json.derived("fingerprints", [&] { return fingerprints(it); });
  json.derived("causes", [&] { return violation_causes(it); });
  json("exit", it.exit_code);
  json.derived("job", [&] { return job_name(it); });
  what_was_run(json, it);
  json("duration_ns", it.duration)("ops", it.ops)("by_function", it.by_function);
  json("by_node", it.by_node)("errors", it.errors);
  json.group("keys", [&] {
    json.derived("valid", [&] { return keys_with(it, Outcome::valid); });
    json.derived("invalid", [&] { return keys_with(it, Outcome::invalid); });
    json.derived("unknown", [&] { return keys_with(it, Outcome::unknown); });
  });
  json.derived("defects", [&] {
    return static_cast<std::int64_t>(
        std::ranges::count(it.findings, RuledFinding::none, &RuledFinding::symptom_of));
  });
  json("claims", it.claims)("findings", it.findings)("known_issues", it.known_issues);
  json.derived("waived", [&] {
    return it.outcome == Outcome::invalid ? is_waived(it) : has_waived_findings(it);
  });
  json.nullable("lost_writes", it.lost_writes)("stale_keys", it.stale_keys);
  json.list("checkers", it.verdicts, [&](Verdict& each) { checker_fields(json, it, each); });
  json("responses", it.responses)("faults", it.faults);
  json("leaders", it.leaders);
  json.optional("groups", it.groups, !it.groups.empty());
  json.optional("log_group", it.log_group, !it.log_group.empty());
  json.group("coverage", [&] {
    json("leader_changes", it.leader_changes)("vacuous", it.vacuous);
    json("final_read_keys", it.final_reads.keys)("unread_keys", it.final_reads.unread);
    json("final_reads_from_ns", it.final_reads_from)("situations", it.coverage.situations);
    json("not_tested", it.coverage.untested).optional("exam", it.coverage.exam);
  });
  json.nullable("calibration", it.calibration)("warnings", it.warnings)("tolerated", it.tolerated);
  json("known_bugs", it.known_bugs)("perf", it.performance)("recovery", it.recovery);
  json("gates", it.gates)("files", it.files);
}

}  // namespace clew
