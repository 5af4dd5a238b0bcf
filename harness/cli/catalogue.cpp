#include "harness/cli/catalogue.h"

#include <algorithm>
#include <map>

#include "checkers/models/models.h"
#include "checkers/oracles/oracle.h"
#include "checkers/ruling/rules.h"
#include "harness/cli/cache.h"
#include "harness/cli/check/transaction_models.h"
#include "harness/cli/options/manual.h"
#include "harness/cli/options/plugin_options.h"
#include "harness/cli/options/shipped_systems.h"
#include "harness/defaults.h"
#include "harness/error.h"
#include "harness/nemesis.h"
#include "harness/system.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/servers.h"
#include "harness/util/text.h"
#include "nemesis/exam/experiment.h"
#include "nemesis/rounds/round_kind.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/plan.h"
#include "nemesis/schedule/scenarios.h"
#include "nemesis/targets.h"
#include "workloads/fit.h"
#include "workloads/workload.h"

namespace clew {
namespace {

template <class Interface, class Fitting>
std::vector<Item> plugins(const Fitting& fitting) {
  std::vector<Item> items;
  for (const auto& [name, entry] : Registry<Interface>::instance().entries())
    items.push_back({std::string(name),
                     std::string(entry.summary),
                     fitting(*entry.make(defaults_of(entry.options))),
                     {}});
  return items;
}

// Of many, which are numbers, the first and the last.
std::string joined(const std::vector<std::string>& names) {
  return names.size() > 20 ? names.front() + " to " + names.back() : join(names, ", ");
}

std::string text_of(const Promise& promise) {
  return std::string(to_string(promise.level)) +
         (promise.words.empty() ? "" : " (" + promise.words + ")");
}

// Some promise less where machines lose what was not fsynced.
std::string promise_of(const System& system) {
  const Promise usual = system.promise(false), worst = system.promise(true);
  return text_of(usual) + (usual.isolation.empty() ? "" : "; transactions are " + usual.isolation) +
         (usual == worst ? "" : "; where power fails " + text_of(worst));
}

// The defaults with a mode as it is typed: "--serializable", "--consistency=stale".
Options in_mode(Options options, const std::string& mode) {
  const std::size_t equals = std::min(mode.find('='), mode.size());
  options.set(mode.substr(2, equals - 2),
              {equals == mode.size() ? "true" : mode.substr(equals + 1)});
  return options;
}

std::string versions_of(const System& system) {
  const auto* face = dynamic_cast<const HasVersions*>(&system);
  if (face == nullptr) return "one";
  const std::vector<ServerVersion> known = known_versions(face->servers().table());
  if (known.empty()) return "one";
  return known.front().version + " to " + known.back().version + ", see clew list versions";
}

void tell_system(Item& item, const Registry<System>::Entry& entry) {
  const Options defaults = defaults_of(entry.options);
  const auto system = entry.make(defaults);
  item.details.emplace_back("promises", promise_of(*system));
  for (const std::string& mode : system->other_modes())
    item.details.emplace_back(mode, promise_of(*entry.make(in_mode(defaults, mode))));
  item.details.emplace_back("verbs", joined(system->speaks()));
  item.details.emplace_back("versions", versions_of(*system));
  if (is_shipped(item.name)) item.details.emplace_back("file", file_of_system(item.name));
  const std::string ran = joined(versions_run(item.name));
  item.details.emplace_back("ran here", ran.empty() ? "none yet" : ran);
}

// Returns those that cannot be used, and why.
std::map<std::string, std::string> load_all_systems() {
  std::map<std::string, std::string> mistakes = add_described_systems();
  for (const std::string& name : shipped_systems()) try {
      load_system(name);
    } catch (const EnvironmentError& e) { mistakes[name] = e.what(); }
  return mistakes;
}

// Those that files of this folder describe, too.
std::vector<Item> systems() {
  const auto mistakes = load_all_systems();
  std::vector<Item> items = plugins<System>(fitting_workloads);
  for (Item& item : items) tell_system(item, SystemRegistry::instance().find("system", item.name));
  for (const auto& [name, mistake] : mistakes)
    items.push_back({name, "cannot be used: " + mistake, {}, {}});
  return items;
}

std::vector<Item> faults() {
  std::vector<Item> items;
  for (const auto& [name, entry] : FaultRegistry::instance().entries()) {
    const auto fault = make_fault({.fault = std::string(name)});
    std::string about = std::string(entry.summary);
    if (!fault->kinds().empty()) about += "; kinds: " + joined(fault->kinds());
    items.push_back({std::string(name), about + "; targets: " + joined(fault->targets())});
  }
  return items;
}

void add_versions(std::vector<Item>& items, const std::string& system, const Servers& servers) {
  for (const ServerSource& source : servers.table().sources)
    if (source.versions.empty()) items.push_back({system, source.text()});
  for (const ServerVersion& each : known_versions(servers.table())) {
    const std::string name = system + "@" + each.version;
    if (!items.empty() && items.back().name == name) continue;  // A slower way to the same one.
    std::string about = each.source->text();
    if (servers.is_here(cache_dir(), each)) about += "; fetched already";
    if (each.version == servers.table().usual) about += "; the one without an @";
    items.push_back({name, about});
  }
}

std::string table_row(const std::vector<std::string>& cells) {
  return "| " + join(cells, " | ") + " |\n";
}

std::string table_header(const std::vector<std::string>& titles) {
  std::string rule = "|";
  for (std::size_t i = 0; i < titles.size(); ++i) rule += "---|";
  return "\n" + table_row(titles) + rule + "\n";
}

std::string code_span(std::string_view name) { return "`" + std::string(name) + "`"; }

std::string code_spans(const std::vector<std::string>& names) {
  if (names.size() > 20) return code_span(names.front()) + " to " + code_span(names.back());
  return names.empty() ? "" : code_span(join(names, "`, `"));
}

std::string detail_of(const Item& item, const std::string& name) {
  for (const auto& [each, text] : item.details)
    if (each == name) return text;
  return "";
}

std::string fault_tables() {
  std::string all = table_header({"Fault", "What it does", "Kinds", "Targets", "In `all`"});
  std::string parameters = table_header({"Fault", "Parameter", "Meaning", "Default"});
  for (const auto& [name, entry] : FaultRegistry::instance().entries()) {
    const auto fault = make_fault({.fault = std::string(name)});
    all += table_row({code_span(name), markdown_sentence(entry.summary), code_spans(fault->kinds()),
                      fault->targets() == node_targets()   ? "any nodes"
                      : fault->targets() == link_targets() ? "any nodes or links"
                                                           : code_spans(fault->targets()),
                      fault->in_all() ? "yes" : "no"});
    for (const OptionRow& row : rows_of(std::string(name), entry.options))
      parameters += table_row({code_span(name),
                               code_span(row.name) + (row.placeholder.empty() ? " (flag)" : ""),
                               meaning_and_default(row)});
  }
  return "\n## Faults\n\nA fault lasts until clew *heals* it, which means undoes it. "
         "[Faults](faults.md) explains the kinds, the targets and the limits. The last column says "
         "whether `--nemesis all` includes the fault.\n" +
         all +
         "\n## Parameters of faults\n\nAn entry of a [schedule](schedules.md#file-format) sets a "
         "parameter as a key, such as `flap = \"200ms\"`, or `clients = true` for a flag.\n" +
         parameters;
}

std::string experiment_table() {
  std::string out = table_header({"Experiment", "What happens", "It could refute"});
  for (const Experiment& it : experiments())
    out += table_row(
        {code_span(it.name), markdown_sentence(scenario_summary(it.name)), code_spans(it.claims)});
  return out;
}

std::string scenario_table() {
  std::string out =
      "\n## Experiments\n\nA default run plays these [experiments](coverage.md#experiments), in "
      "this order.\n" +
      experiment_table() +
      "\n## Scenarios\n\nA [scenario](schedules.md#scenarios) is a short built-in schedule of "
      "faults. `--nemesis scenario:NAME` runs one, and the last column says [which other "
      "runs](schedules.md#scenarios) include it. There are also [generated "
      "rounds](schedules.md#generated-rounds).\n" +
      table_header({"Scenario", "What happens", "The rule that it tests", "Runs"});
  for (const Item& item : scenario_items())
    if (const std::string runs = detail_of(item, "runs");
        runs != "generated" && runs != "experiment")
      out += table_row({code_span(item.name), markdown_sentence(item.summary),
                        markdown_sentence(detail_of(item, "rule")), runs});
  return out;
}

std::string summary_table(const std::string& what, const std::vector<std::string>& titles) {
  std::string out = table_header(titles);
  for (const Item& item : shown_catalogue(what))
    out += table_row({code_span(item.name), markdown_sentence(item.summary)});
  return out;
}

std::string rule_table() {
  std::string out = table_header({"Rule", "Ruling", "Applies to"});
  for (const VerdictRule& rule : rules())
    out += table_row({code_span(std::string(rule.id)),
                      rule.outcome == Outcome::valid     ? "tolerated"
                      : rule.outcome == Outcome::unknown ? "unknown"
                                                         : "violation",
                      std::string(rule.summary)});
  return out;
}

}  // namespace

std::vector<Item> scenario_items() {
  std::vector<Item> items;
  for (const std::string& name : scenario_names()) {
    const ScenarioTraits traits = scenario_traits(name);
    const auto* rule =
        std::ranges::find(rounds::tuning::rules, traits.tests, &rounds::tuning::ProtocolRule::name);
    items.push_back(
        {.name = name,
         .summary = scenario_summary(name),
         .details = {{"rule", std::string(rule == rounds::tuning::rules.end() ? "" : rule->text)},
                     {"situations", join(traits.aims, ", ")},
                     {"replaces", traits.replaces},
                     {"runs", is_regression(name) ? "regression" : "any"}}});
  }
  for (const Experiment& it : experiments())
    items.push_back(
        {.name = it.name,
         .summary = scenario_summary(it.name),
         .details = {{"rule", ""}, {"situations", ""}, {"replaces", ""}, {"runs", "experiment"}}});
  for (const rounds::RoundKind& it : rounds::generated_rounds())
    items.push_back(
        {.name = it.name,
         .summary = "Generated anew each time: " + it.summary + ".",
         .details = {{"rule", ""}, {"situations", ""}, {"replaces", ""}, {"runs", "generated"}}});
  return items;
}

std::string catalogue_page() {
  return "# Catalogue of faults, scenarios, checks and workloads\n\n<!-- Made by: clew manual --to "
         "catalogue -->\n\n`clew list` prints the same descriptions. The [glossary](glossary.md) "
         "explains their terms.\n" +
         fault_tables() + scenario_table() +
         "\n## Checks\n\nA run gets the checks of its workload, and each other check that applies "
         "to its system. "
         "[Verdicts](verdicts.md#liveness-and-health-checks) gives the time limits.\n" +
         summary_table("checkers", {"Check", "What must hold"}) +
         "\n## Rules\n\nWhat a check finds is a violation, unless one of these rules applies. The "
         "first that does decides; see [Verdicts](verdicts.md#one-ruling).\n" +
         rule_table() +
         "\n## Workloads\n\n`--workload` chooses what the clients do. [Workloads](workloads.md) "
         "has the details.\n" +
         summary_table("workloads", {"Workload", "What it tests"});
}

std::vector<Item> versions(const std::string& system) {
  std::map<std::string, std::string> mistakes;
  if (system.empty()) mistakes = load_all_systems();
  load_system(system);
  if (!system.empty()) SystemRegistry::instance().find("system", system);
  std::vector<Item> items;
  for (const auto& [name, mistake] : mistakes)
    items.push_back({name, "cannot be used: " + mistake, {}, {}});
  for (const auto& [name, entry] : SystemRegistry::instance().entries()) {
    if (!system.empty() && name != system) continue;
    const auto made = entry.make(defaults_of(entry.options));
    if (const auto* face = dynamic_cast<const HasVersions*>(made.get()))
      add_versions(items, std::string(name), face->servers());
    else
      items.push_back({std::string(name), "one version only"});
  }
  return items;
}

std::vector<Item> shown_catalogue(const std::string& what) {
  std::vector<Item> items = catalogue(what);
  for (const Item& part : items)
    for (Item& whole : items)
      if (whole.name == detail_of(part, "part_of")) whole.summary += "; " + part.summary;
  std::erase_if(items, [](const Item& item) { return !detail_of(item, "part_of").empty(); });
  return items;
}

std::vector<Item> catalogue(const std::string& what) {
  if (what == "systems") return systems();
  if (what == "workloads") return plugins<Workload>(fitting_systems);
  if (what == "faults") return faults();
  if (what == "models") {
    std::vector<Item> items;
    for (const ModelEntry& model : models())
      items.push_back({std::string(model.name), std::string(model.summary)});
    for (const auto& [name, summary] : transaction_models)
      items.push_back({std::string(name), std::string(summary)});
    return items;
  }
  if (what == "checkers") {
    // Those of workloads, then the oracles, which check every run.
    std::vector<Item> items{
        {"linearizable",
         "the operations can be put in one order that respects real time and is legal for the "
         "model, such as a register"},
        {"same-order",
         "all clients see the writes to a key in the same order, although they may see them late"},
        {"fencing", "each holder of a lock gets a higher fencing token than all earlier holders"},
        {"presence",
         "a lookup finds each registered service, and none that was withdrawn, has expired or was "
         "never registered"},
        {"watch-order", "watches deliver each write once, in order, without a gap"},
        {"log", "no record of a log is lost, duplicated, reordered or skipped"},
        {"total-queue",
         "each acknowledged element is dequeued at least once, and nothing is dequeued that was "
         "never enqueued"},
        {"key-history",
         "reads, writes and watches agree on the value of each key at each revision"},
        {"transactions", "transactions show no anomaly that their isolation level forbids"},
        {"stats",
         "each kind of operation succeeded at least once; otherwise the verdict is unknown"}};
    for (const std::string_view name : OracleRegistry::instance().ranked()) {
      const auto oracle = oracle_named(name);
      items.push_back({std::string(name),
                       std::string(OracleRegistry::instance().entries().at(name).summary),
                       {},
                       {{"claim", oracle->claim()}}});
      if (!oracle->part_of().empty())
        items.back().details.emplace_back("part_of", oracle->part_of());
    }
    return items;
  }
  throw UsageError("there is no list of '" + what + "'");
}

}  // namespace clew
