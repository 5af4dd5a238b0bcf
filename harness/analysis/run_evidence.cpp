#include "harness/analysis/run_evidence.h"

#include <algorithm>
#include <fstream>

#include "harness/analysis/elections.h"
#include "harness/analysis/group_summaries.h"
#include "harness/analysis/node_events.h"
#include "harness/checks/log_marks.h"
#include "harness/defaults.h"
#include "harness/roles.h"
#include "harness/secrets/redact.h"
#include "harness/store/failed_trial.h"
#include "harness/store/incident_journal.h"
#include "harness/store/masked_run.h"
#include "harness/store/node_files.h"
#include "harness/store/roster_journals.h"
#include "harness/store/run_journals.h"
#include "harness/system.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/log_fields.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "harness/util/text_pattern.h"
#include "reports/results/disturbances.h"
#include "reports/results/findings.h"
#include "reports/results/fingerprint.h"
#include "reports/results/node_logs.h"
#include "reports/results/story.h"
#include "reports/results/waivers.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// Null if this clew does not know the system: the run may be older, or from another build.
std::unique_ptr<System> system_of(const StoredRun& run) {
  std::string name = run.info.system;
  if (const fs::path kept = run.folder / "system.toml"; fs::exists(kept)) {
    name = kept.string();
    try {
      add_described_system(name, kept);
    } catch (const UsageError&) { return nullptr; }  // It was edited since.
  }
  const auto& systems = SystemRegistry::instance().entries();
  const auto entry = systems.find(name);
  return entry == systems.end() ? nullptr : entry->second.make(defaults_of(entry->second.options));
}

// With the node of each.
std::vector<std::pair<std::string, fs::path>> server_logs_of(const StoredRun& run) {
  std::vector<std::pair<std::string, fs::path>> logs;
  std::error_code error;
  for (const std::string& node : run.info.nodes)
    for (const auto& entry : fs::directory_iterator(run.folder / "nodes" / node, error)) {
      const fs::path file = entry.path().filename();
      if (!entry.is_regular_file(error) || (file != "log" && file.extension() != ".log")) continue;
      logs.emplace_back(node, entry.path());
    }
  return logs;
}

void read_logs(const StoredRun& run, const LogSkimmer& wanted, const RunEvidence::LogReader& read) {
  constexpr std::size_t piece = 1U << 20U;
  for (const auto& [node, path] : server_logs_of(run)) {
    LogSkimmer skimmer = wanted;
    std::ifstream log(path, std::ios::binary);
    for (std::string text; log;) {
      const std::size_t begun = text.size();  // A line without its end.
      text.resize(begun + piece);
      log.read(&text[begun], piece);
      text.resize(begun + static_cast<std::size_t>(log.gcount()));
      const std::size_t line_break = std::string_view(text).substr(begun).rfind('\n');
      const std::size_t whole = !log                      ? text.size()
                                : line_break == text.npos ? 0
                                                          : begun + line_break + 1;
      for (const std::string_view line : skimmer.pick(std::string_view(text).substr(0, whole)))
        read(node, line);
      text.erase(0, whole);
    }
  }
}

void add_system_evidence(RunEvidence& evidence, StoredRun& run) {
  // Each server that clew starts has a log.
  evidence.knows_all_faults = !server_logs_of(run).empty();
  evidence.cpu_waits = cpu_wait_journal.read(run.folder);
  evidence.members = member_journal.read(run.folder);
  for (const auto& [file, read] : probe_journals()) read(run.folder, evidence.records);
  evidence.groups = group_history_of(evidence);
  evidence.failed_trial = read_failed_trial(run.folder);
  evidence.is_toml_system = fs::exists(run.folder / "system.toml");
  evidence.read_node_files = node_files_in(run.folder, evidence.nodes);
  evidence.read_logs = std::bind_front(read_logs, std::cref(run));
  evidence.logged_at = [&run](const std::string& node, const std::string& words) {
    Nanos first = never;
    each_log_line(run.folder, run.results, node, words,
                  [&](const std::string& /*line*/, Nanos at) { first = std::min(first, at); });
    return first;
  };
  const std::unique_ptr<System> system = system_of(run);
  SystemFacts facts = system ? system->facts() : SystemFacts{};
  run.results.is_leaderless = contains(facts.lacks, "leader");
  run.results.roles.clear();
  if (const auto& nodes = run.results.nodes; nodes_in_all(facts.roles) == nodes.size())
    for (std::size_t i = 0; i < nodes.size(); ++i)
      run.results.roles[role_of(facts.roles, static_cast<int>(i) + 1)->name].push_back(nodes[i]);
  evidence.quote = redacted;
  if (is_unmasked(run.folder) && !run.knows_secrets) {
    evidence.quote = [words = public_words(facts, run.results.known_issues)](
                         std::string_view text) { return masked_except(words, text); };
    run.results.warnings.push_back(
        "the run ended before its secrets were masked, so its reports leave out what the servers "
        "logged; only its owner can read that, in nodes/");
  }
  evidence.log_patterns = facts.log_patterns;
  evidence.alarms = std::move(facts.alarms);
  evidence.exits_by_design = std::move(facts.exits_by_design);
  evidence.roles = run.results.roles;
  // Runs before 0.6.0 tolerated these without a record, and 0.6.0 recorded wider ones.
  std::vector<KnownIssue>& issues = run.results.known_issues;
  std::erase_if(facts.default_waivers, [&](const KnownIssue& it) {
    return !evidence.records.all<Roster>().empty() &&
           std::ranges::count(issues, it.reason, &KnownIssue::reason) == 0;
  });
  add_default_waivers(issues, facts.default_waivers, run.results.system_version);
  evidence.waivers.issues = issues;
  evidence.elected_words = std::move(facts.elected_words);
  summarize_groups(run.results, evidence);
  if (!evidence.groups.empty()) run.results.log_group = group_regex(facts.raft_log.group);
}

}  // namespace

RunEvidence gather_evidence(StoredRun& run, bool of_the_system) {
  Results& results = run.results;
  RunEvidence evidence{.nodes = results.nodes,
                       .verbs = results.verbs,
                       .faults = results.faults,
                       .leaders = results.leaders,
                       .time_limit = time_for_load(results)};
  evidence.waivers = {results.system, results.workload, results.known_issues};
  evidence.promise = results.promise;
  evidence.expects_promised = results.expects_promised;
  evidence.promise_with_power = results.promise_with_power;
  if (!of_the_system) return evidence;
  add_system_evidence(evidence, run);
  if (!results.coverage.situations.empty())  // Older runs recorded none.
    for (const std::string_view name : OracleRegistry::instance().ranked())
      oracle_named(name)->cover(evidence, results.coverage);
  return evidence;
}

std::vector<ClusterEvent> elections_of(StoredRun& run) try {
  const std::unique_ptr<System> system = system_of(run);
  return find_elections(run.folder, run.results, system ? system->facts() : SystemFacts{});
} catch (const UsageError& e) {
  run.results.warnings.push_back("elections are known only from polling: " + std::string(e.what()));
  return {};
}

void update_elections(StoredRun& run) { set_surroundings(run.results, elections_of(run)); }

void add_logged_events(StoredRun& run) {
  if (run.results.findings.empty()) return;
  if (const std::unique_ptr<System> system = system_of(run))
    add_node_events(run.results, run.folder, system->facts().log_patterns);
}

void name_known_bugs(StoredRun& run) {
  Results& results = run.results;
  results.known_bugs.clear();
  const std::vector<RuledFinding>& found = results.findings;
  const std::unique_ptr<System> system =
      found.empty() && results.known_issues.empty() ? nullptr : system_of(run);
  for (const KnownIssue& bug : system ? system->facts().known_bugs : std::vector<KnownIssue>{}) {
    const auto is_found = [&](const RuledFinding& it) { return matches(bug, it); };
    const auto is_waived = [&](const Tolerated& it) {
      return it.rule == "known-issue" && !bug.text.empty() && has_quoted_part(it.example, bug.text);
    };
    if (contains(results.known_bugs, bug.reason) ||
        (std::ranges::none_of(found, is_found) &&
         std::ranges::none_of(results.tolerated, is_waived)))
      continue;
    results.known_bugs.push_back(bug.reason);
    const auto names_it = [&](const auto& it) {
      return it.waiver && it.waiver->reason == bug.reason;
    };
    if (std::ranges::any_of(found, names_it)) continue;
    results.warnings.insert(results.warnings.begin(), "this looks like a known bug: " + bug.reason);
  }
}

}  // namespace clew
