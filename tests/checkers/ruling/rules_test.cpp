// Each rule of the table, with a case in which it applies and one in which it nearly does.

#include "checkers/ruling/rules.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/oracles/fault_facts.h"
#include "checkers/ruling/verdict_of.h"
#include "harness/records/roster.h"

namespace clew::rule_cases {
namespace {

using std::chrono::seconds;
using enum Incident::Kind;
using enum OracleFinding::Kind;

// A finding in a run of n1, n2 and n3. Each method returns a copy with one thing more.
struct Case {
  OracleFinding finding{};
  RunEvidence run{.nodes = {"n1", "n2", "n3"}};

  template <class Change>
  Case where(const Change& change) const {
    Case changed = *this;
    change(changed);
    return changed;
  }
  Case after(const FaultRecord& fault) const {
    return where([&](Case& it) { it.run.faults.push_back(fault); });
  }
  template <class Record>
  Case with(const Record& record) const {
    return where([&](Case& it) { it.run.records.set<Record>({record}); });
  }
  Case naming(const std::string& reason) const {
    return where([&](Case& it) { it.finding.incident.named_reasons = {{reason}}; });
  }
  Case in_run_that(bool RunEvidence::*flag) const {
    return where([&](Case& it) { it.run.*flag = true; });
  }
};

// On n2, in a process that has run from the start.
Case event(Incident::Kind kind, int second = 7) {
  return {incident_finding({kind, seconds(second), "n2", "", Nanos{0}, std::vector<std::string>{}},
                           kind == exit ? exited_anomaly : "anomaly")};
}

// From second 30 to second 90.
Case finding(OracleFinding::Kind kind, const std::string& node = "") {
  return {{.kind = kind,
           .onset = {.first_symptom = seconds(30), .node = node},
           .proven_at = seconds(90),
           .from = seconds(30),
           .to = seconds(90)}};
}

// From second 5 to second 10.
FaultRecord fault(const std::string& name, const std::string& kind = "", Parameters parameters = {},
                  Value::List nodes = {"n2"}) {
  return {.id = "it#1",
          .fault = name,
          .kind = kind,
          .parameters = std::move(parameters),
          .due = seconds(5),
          .applied = seconds(5),
          .healing = seconds(10),
          .healed = seconds(10),
          .hit = Value::object({{"nodes", std::move(nodes)}})};
}

FaultRecord unhealed(FaultRecord fault) {
  fault.healed = never;
  fault.error = "could not be healed";
  return fault;
}

FaultRecord in_force(FaultRecord fault) {
  fault.healing = fault.healed = never;
  return fault;
}

// The member that `change` has added does not join.
Case no_join(const FaultRecord& change) {
  return finding(missed_service)
      .after(change)
      .in_run_that(&RunEvidence::is_toml_system)
      .where([&](Case& it) { it.finding.subject = change.id; });
}

Case starved_for(int length) {
  return finding(outage).where([&](Case& it) {
    it.run.cpu_waits = {{seconds(30), seconds(30 + length), overload_wait}};
  });
}

Incident failed_fault_of(Incident::Origin origin) {
  return {.kind = failed_fault, .origin = origin};
}

struct Row {
  std::string_view rule;
  Case applies, nearly;
  std::string_view instead = "violation";  // Or the rule that decides `nearly`.
};

Case wrong_history(const char* fault, std::optional<Outcome> by_weaker_model) {
  Case it = finding(OracleFinding::Kind::wrong_data);
  it.finding.is_of_history = it.run.expects_promised = true;
  if (by_weaker_model) it.finding.by_promise = ByPromise{*by_weaker_model};
  it.run.faults = {{.id = fault, .fault = "pause"}};
  return it;
}

Case gray_outage(Stance stance) {
  Case it = finding(outage).with(Roster{.gray_failures = stance});
  it.finding.anomaly = gray_outage_anomaly;
  return it;
}

std::vector<Row> rows() {
  constexpr auto aborted = &RunEvidence::was_aborted, in_progress = &RunEvidence::is_in_progress;
  return {
      {"exits-by-design", event(designed_exit), event(exit)},
      {"requested-stop", event(exit).naming("orderly").after(fault("shutdown")),
       event(exit, 16).naming("orderly").after(fault("shutdown")), "after-fault"},
      {"disk-error", event(exit).naming("EIO").after(fault("disk", "write-error")),
       event(exit).naming("ENOSPC").after(fault("disk", "write-error")), "unexplained-stop"},
      {"out-of-memory", event(exit).naming("ENOMEM").after(fault("memory")),
       event(exit).naming("ENOMEM").after(fault("memory", "", {}, {"n1"}))},
      {"corrupted-data", event(crash, 60).after(fault("damage")),
       event(crash, 4).after(fault("damage"))},
      {"torn-file", event(corruption, 13).after(fault("power-loss", "", {{"kept", "0.5"}})),
       event(corruption, 14).after(fault("power-loss", "", {{"kept", "0.5"}}))},
      {"cut-off-response", event(bad_response, 6).after(fault("kill")),
       event(bad_response, 7).after(fault("kill")), "undecided"},
      {"uncaught-exception", event(uncaught_exception, 70).naming("network").after(fault("kill")),
       event(uncaught_exception, 71).naming("network").after(fault("kill")),
       "unexplained-exception"},
      {"stack-trace", event(stack_trace), event(runtime_error)},
      {"short-stall", event(short_stall), event(silence), "undecided"},
      {"manual-recovery", event(manual_recovery), event(failed_start)},
      {"client-restart", event(broken_client), event(bad_response), "undecided"},
      {"declined-claim", gray_outage(Stance::declined), gray_outage(Stance::claimed)},
      {"unstated-claim", gray_outage(Stance::unstated), gray_outage(Stance::claimed)},
      {"optional-check", event(skipped_check), event(failed_check), "undecided"},
      {"files-outside-data", event(spared_files), event(spared_data), "undecided"},

      {"undecided", event(foreign_kill), event(crash)},
      {"fault-under-way",
       event(exit).after(in_force(fault("membership", "remove"))).in_run_that(in_progress),
       event(exit).after(in_force(fault("membership", "remove"))), "unexplained-stop"},
      {"unexplained-stop", event(exit).after(fault("shutdown")),
       event(panic).after(fault("shutdown"))},
      {"unexplained-exception", event(uncaught_exception).naming("file").after(fault("power-loss")),
       event(uncaught_exception).naming("file").after(fault("power-loss", "", {}, {"n1"}))},
      {"after-fault", event(exit, 60).after(fault("disk", "write-error")),
       event(crash, 60).after(fault("disk", "write-error"))},
      {"after-corruption", finding(outage).after(fault("damage", "", {}, {"n1", "n2"})),
       finding(outage).after(fault("damage"))},
      {"unhealed-fault", finding(outage).after(unhealed(fault("kill"))),
       finding(outage).after(unhealed(fault("kill"))).where([](Case& it) {
         it.finding.counted_faults = {"it#1"};
       })},
      {"unfinished-membership-change",
       finding(outage).after(unhealed(fault("membership", "shrink", {}, {"n2", "n3"}))),
       finding(outage).after(unhealed(fault("membership", "remove")))},
      {"skewed-timers", finding(outage).after(fault("clock", "jump", {{"monotonic", "true"}})),
       finding(outage).after(fault("clock", "jump"))},
      {"unproven-requests", no_join(fault("membership", "replace")),
       no_join(fault("membership", "replace", {{"verified", "true"}}))},
      {"starved", starved_for(31), starved_for(30)},
      {"refused-call", event(exit).with(RefusedCall{seconds(6), "n2", "splice"}),
       event(exit).with(RefusedCall{seconds(5), "n2", "splice"})},
      {"exit", event(exit).in_run_that(aborted), event(crash).in_run_that(aborted)},
      {"silence",
       finding(outage).in_run_that(aborted).with(failed_fault_of(Incident::Origin::clew)),
       finding(outage).in_run_that(aborted).with(failed_fault_of(Incident::Origin::server))},
      {"coarse-timers", finding(outage).with(Incident{coarse_timers}),
       finding(outage).with(Incident{short_stall})},
      {"control", wrong_history("control", {}), wrong_history("lie", {})},
      {"weaker-model", wrong_history("", Outcome::valid), wrong_history("", Outcome::invalid)},
      {"weaker-model-undecided", wrong_history("", Outcome::unknown),
       wrong_history("", Outcome::valid), "weaker-model"},
  };
}

std::string_view decider_of(const Case& it) {
  const Ruling ruling = rule_on(it.finding, it.run);
  return ruling.rule.empty() ? "violation" : ruling.rule;
}

TEST(RuleTable, EachRuleAppliesInOneCaseAndNotInOneThatIsClose) {
  const std::vector<Row> all = rows();
  for (const VerdictRule& rule : rules())
    EXPECT_GT(std::ranges::count(all, rule.id, &Row::rule), 0) << rule.id << " needs a row";
  for (const Row& row : all) {
    SCOPED_TRACE(row.rule);
    const auto rule = std::ranges::find(rules(), row.rule, &VerdictRule::id);
    ASSERT_NE(rule, rules().end());
    EXPECT_EQ(decider_of(row.applies), row.rule);
    EXPECT_EQ(rule_on(row.applies.finding, row.applies.run).outcome, rule->outcome);
    EXPECT_FALSE(rule->test(row.nearly.finding, row.nearly.run));
    EXPECT_EQ(decider_of(row.nearly), row.instead);
  }
}

TEST(RuleTable, LostWritesAllowWrongDataButNoMissedService) {
  const auto by_promise = [](OracleFinding::Kind kind) {
    Case it = finding(kind);
    it.finding.may_come_from_lost_writes = true;
    it.run.promise.level = Guaranteed::lost_writes;
    return rule_on(it.finding, it.run).by_promise.value_or(ByPromise{Outcome::invalid}).outcome;
  };
  EXPECT_EQ(by_promise(wrong_data), Outcome::valid);
  EXPECT_EQ(by_promise(missed_service), Outcome::unknown);
  EXPECT_EQ(by_promise(node_stall), Outcome::invalid);
  EXPECT_EQ(by_promise(outage), Outcome::invalid);
}

TEST(RuleTable, LostWritesDoNotAllowTwoLeadersInATerm) {
  const auto by_promise = [](const char* anomaly) {
    const RunEvidence run{.promise = {Guaranteed::lost_writes}};
    return verdict_of(*oracle_named("raft-logs"), observation_of({.anomaly = anomaly}), run)
        .value()
        .by_promise.value()
        .outcome;
  };
  EXPECT_EQ(by_promise("log-mismatch"), Outcome::valid);
  EXPECT_EQ(by_promise("two-leaders"), Outcome::unknown);
}

}  // namespace
}  // namespace clew::rule_cases
