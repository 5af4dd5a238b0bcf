#include "harness/run/operations.h"

#include <algorithm>

#include "harness/capabilities/edge_cases.h"
#include "harness/error.h"
#include "harness/footprint.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/features.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "workloads/expiry_load.h"
#include "workloads/fit.h"

namespace clew {
namespace {

constexpr const char* operations_option = "operations";

bool has_operations(const RunOptions& options) {
  return options.workload == "register" && options.workload_options.has(operations_option);
}

// Runs with other faults, or in a mode that promises less, aim at something in particular. So does
// a short one without faults.
bool is_default_run(const RunOptions& options, const System& system) {
  const bool tests_only_operations =
      options.nemesis == "none" && options.time_limit >= shortest_with_scenarios;
  return !options.is_given("workload") && !options.attach && !options.recorded_settings &&
         options.schedule.empty() &&
         (options.nemesis == usual_nemesis || options.plays_scenarios_in_lab() ||
          tests_only_operations) &&
         !system.promise(true).weaker();
}

// Why this run must not have it; "" if it may.
std::string why_harmful(const Family& family, const RunOptions& options) {
  if (!options.runs_already) return {};
  for (const std::string& operation : family.needs)
    if (std::string why = why_not_on_existing(operation); !why.empty())
      return "the system runs already, and " + why;
  return {};
}

Families supported_families(const RunOptions& options, const System& system) {
  const std::vector<std::string> operations = system.speaks();
  const std::vector<std::string> edge_cases = system.facts().edge_cases;
  Families supported;
  for (const Family& family : families())
    if (family.is_edge_case() ? std::ranges::count(edge_cases, family.name) > 0
                              : family.is_supported(operations))
      if (why_harmful(family, options).empty()) supported.insert(family.name);
  return supported;
}

// The TOML that adds the operations of `family`; empty for a built-in system.
std::string toml_for(const Family& family, const RunOptions& options) {
  if (!is_toml_system(options.system)) return {};
  if (family.is_edge_case()) return "edge-cases = [\"" + std::string(family.name) + "\"]";
  static const Families with_table{"counters", "sums",  "lists",         "deletes",
                                   "ranges",   "scans", "range-deletes", "transactions"};
  const bool external_only = !with_table.contains(family.name);
  return external_only
             ? "an external client with verbs = [..., \"" + join(family.needs, "\", \"") + "\"]"
             : "[client." + family.needs.front() + "]";
}

void note_missing_cas(RunSpec& spec, const RunOptions& options, const System& system) {
  if (contains(system.speaks(), "cas")) return;
  const std::string mix = options.workload_options.text("mix");
  if (options.is_given("mix") && mix.find_first_not_of('0', mix.rfind(':') + 1) != mix.npos)
    throw UsageError("--mix " + mix + ": " + options.system +
                     " does not support cas; make the last weight 0, or leave out --mix");
  spec.untested.push_back({"compare-and-set", "the client has no such operation",
                           is_toml_system(options.system) ? "[client.cas]" : ""});
}

}  // namespace

Families operations_of(const RunOptions& options, const System& system) {
  if (!has_operations(options)) return {};
  const std::string text = options.workload_options.text(operations_option);
  const bool by_default =
      text == "none" && !options.is_given(operations_option) && is_default_run(options, system);
  return by_default || text == "all" ? supported_families(options, system) : parse_families(text);
}

void resolve_operations(RunSpec& spec, const RunOptions& options, const System& system) {
  if (!has_operations(options)) return;
  note_missing_cas(spec, options, system);
  const Families chosen = operations_of(options, system),
                 supported = supported_families(options, system);
  spec.workload_options.set(operations_option, {families_text(chosen)});
  spec.names_api_checks = options.is_given(operations_option) && chosen.contains("api-checks") &&
                          options.workload_options.text(operations_option) != "all";
  if (!options.is_given(operations_option))
    spec.defaults[operations_option] = families_text(chosen);
  else if (is_default_run(options, system))
    spec.defaults[operations_option] = families_text(supported);

  const SystemFacts facts = system.facts();
  std::vector<std::string> not_chosen;
  for (const Family& family : families()) {
    if (const std::string why = why_harmful(family, options); !why.empty()) {
      if (chosen.contains(family.name))
        throw UsageError("--operations: " + why + "; leave out " + std::string(family.name));
      spec.untested.push_back({std::string(family.what), why, "a cluster that clew starts"});
      continue;
    }
    const std::string toml = toml_for(family, options);
    if (family.is_edge_case() && chosen.contains(family.name) && !supported.contains(family.name))
      throw UsageError(
          "--operations: " + options.system + " is not known to accept " +
          std::string(family.what) +
          (toml.empty() ? "; leave out " + std::string(family.name) : "; if it does, add " + toml));
    // An operation that the store does not have is no gap.
    if (!supported.contains(family.name) && (lacks(facts, family.name) || !family.is_edge_case()))
      continue;
    if (!supported.contains(family.name))
      spec.untested.push_back(
          {std::string(family.what), "the system is not known to accept them", toml});
    else if (!chosen.contains(family.name))
      not_chosen.emplace_back(family.what);
  }
  if (!not_chosen.empty())
    spec.untested.push_back({join(not_chosen, ", "), "they are not part of this load",
                             "--operations all", gap_code::operations});
  const std::vector<std::string> operations = system.speaks();
  if (chosen.contains("expiry") && options.time_limit <= ExpiryLoad::first_lease)
    spec.untested.push_back({"lease expiry",
                             "such leases begin after " + format_duration(ExpiryLoad::first_lease),
                             "a longer --time-limit"});
  else if (chosen.contains("expiry"))
    spec.untested.push_back({"lease renewals across an election",
                             "a deposed leader may still end the lease (etcd issue 15247)", ""});
  else if (chosen.contains("leases"))
    spec.untested.push_back(
        {"lease expiry", "the leases of this load end only when they are revoked",
         std::ranges::count(operations, "announce") > 0 ? "--workload discovery" : ""});
}

void need_harmless_workload(const std::string& name, const Options& given) {
  for (const std::string& operation : client_operations(*make_workload(name, given)))
    if (const std::string why = why_not_on_existing(operation); !why.empty())
      throw UsageError("--workload " + name + ": the system runs already, and " + why +
                       "; choose another workload");
}

}  // namespace clew
