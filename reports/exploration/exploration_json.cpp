// exploration.json. Earlier releases did not write the optional members.

#include "harness/io/record_fields.h"
#include "reports/exploration/exploration.h"
#include "reports/exploration/function_list.h"
#include "reports/exploration/sweep_report.h"
#include "reports/results/fingerprint.h"
#include "reports/results/lead.h"
#include "reports/results/results_fields.h"

namespace clew {
namespace {

void total_fields(JsonFields& json, Exploration& it) {
  json("budget_ns", it.budget)("took_ns", it.took).optional("minimizing_ns", it.minimizing);
  json("virtual_time_ns", it.virtual_time)("passed", it.passed)("failed", it.failed);
  json("inconclusive", it.inconclusive).optional("cut_off", it.cut_off);
  json("operations", it.operations)("elections", it.elections);
  json.derived("situations_reached", [&] { return it.reached_after.size(); });
  json.derived("finding_count", [&] { return it.findings.size(); });
}

void situation_fields(JsonFields& json, Exploration& it) {
  json.list("situations", it.situations, [&](Reached& each) {
    fields(json, each);
    if (!json.is_null("first_after_ns", !it.reached_after.contains(each.name)))
      json("first_after_ns", it.reached_after[each.name]);
  });
}

// `untested` has both lists.
void gap_fields(JsonFields& json, Exploration& it) {
  std::optional<std::vector<Untested>> in_all;
  std::vector<Untested> in_some;
  if (it.untested) in_all = gaps_of_all_runs(it);
  for (const PartialGap& each : partial_gaps(it)) in_some.push_back(each.gap);
  json.nullable("not_tested", in_all).optional("not_tested_in_some_runs", in_some);
  json.optional("runs_with_coverage", it.runs_with_coverage);
  json.optional("runs_with_gap", it.runs_with_gap);
  if (!json.is_reading() || !in_all) return;
  in_all->insert(in_all->end(), in_some.begin(), in_some.end());
  it.untested = std::move(in_all);
}

struct SearchProgress {
  const Exploration& search;
};

void fields(JsonFields& json, SearchProgress& it) {
  total_fields(json.schema("clew.exploration-progress/1"), const_cast<Exploration&>(it.search));
}

}  // namespace

// JsonFields finds these by the namespace of their types.

static void fields(JsonFields& json, OtherRun& it) {
  json("text", it.text)("command", it.command).nullable("folder", it.folder);
}

static void fields(JsonFields& json, ExploredSource& it) {
  json("name", it.name)("rounds", it.rounds)("took_ns", it.took);
}

static void fields(JsonFields& json, Exploration::Run& it) {
  json("seed", it.seed)("exit_code", it.exit_code)("took_ns", it.took);
}

static void fields(JsonFields& json, ExploredFinding& it) {
  json("cause", it.cause).optional("circumstances", it.circumstances);
  json.optional("follows", it.follows);
  if (!json.is_null("novelty", !it.novelty))
    json.code("novelty", it.novelty ? *it.novelty : it.novelty.emplace(), Novelty::returned);
  json.optional("first_seen", it.first_seen);
  json.derived("known_bugs", [&] { return it.results.known_bugs; });
  json.derived("sentence", [&] { return run_sentence(it.results); });
  json.derived("fingerprints", [&] { return fingerprints(it.results); });
  json("found_after_ns", it.found_after)("runs", it.runs)("faults_at_first", it.faults_at_first);
  json("faults", it.faults)("command", it.command).nullable("folder", it.folder);
  json.nullable("repeats", it.repeats).optional("difference", it.difference);
  json.optional("lab_command", it.lab_command, !it.lab_command.empty());
  json("lab_failures", it.in_lab.hits)("lab_runs", it.in_lab.tries);
  for (const auto& [name, count] :
       {std::pair("bug_failures", &Rate::hits), {"bug_runs", &Rate::tries}})
    if (!json.is_null(name, !it.bug_rate))
      json(name, (it.bug_rate ? *it.bug_rate : it.bug_rate.emplace()).*count);
  json("why_not_in_lab", it.why_not_in_lab).optional("others", it.others);
}

static void fields(JsonFields& json, ExploredTrouble& it) {
  json("text", it.text)("pattern", it.pattern).optional("abnormal", it.is_abnormal);
  json("exit_code", it.exit_code)("runs", it.runs)("command", it.command);
  json.nullable("folder", it.folder).optional("others", it.others);
}

static void fields(JsonFields& json, Exploration& it) {
  total_fields(json.schema("clew.exploration/1"), it);
  json("system", it.system)("system_version", it.system_version)("workload", it.workload);
  json("seed", it.seed)("started", it.started)("batch", it.batch)("shard", it.shard);
  json.derived("missing", [&] { return it.missing; });
  json("finished", it.is_finished)("interrupt", it.interrupt);
  json.derived("exit_code", [&] { return it.exit_code(); });
  json("election_ns", it.election)("findings", it.findings).optional("build", it.build);
  json.optional("shared_build", it.shared_build, !it.shared_build.empty());
  json.optional("mode", it.mode, !it.mode.empty());
  json.optional("not_seen_again", it.absent).optional("comparison", it.comparison);
  json.derived("losses", [&] { return losses_in(it.comparison); });
  json("troubles", it.troubles).optional("exam", it.exam);
  if (it.exam) json.derived("claims", [&] { return it.examined_claims(); });
  json.optional(it.exam ? "checked_claims" : "claims", it.claims);
  json.optional("required_faults", it.required_faults)("waived", it.waived);
  json.optional("tolerated", it.tolerated);
  situation_fields(json, it);
  json("faults", it.faults);
  gap_fields(json, it);
  std::string cluster = it.is_simulated ? "sim" : "lab";
  json.optional("code", it.code).optional("cluster", cluster).optional("sources", it.sources);
  if (json.is_reading()) it.is_simulated = cluster == "sim";
  json.optional("sweep", it.sweep)("runs", it.runs);
}

std::string exploration_progress_json(const Exploration& exploration) {
  return to_json(JsonFields::encode(SearchProgress{exploration}));
}

std::string exploration_json(const Exploration& exploration) {
  return JsonFields::document(exploration, false);
}

Exploration exploration_from_json(const std::string& text) {
  Exploration exploration;
  JsonFields::decode(parse_json(text), exploration);
  return exploration;
}

}  // namespace clew
