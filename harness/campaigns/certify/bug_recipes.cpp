#include "harness/campaigns/certify/bug_recipes.h"

#include <algorithm>

#include "harness/campaigns/bugs/collection.h"
#include "harness/campaigns/certify/claims.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/shipped_systems.h"
#include "harness/error.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

const OptionRow* row_for(const std::string& name, const TestArguments& test) {
  const auto found = std::ranges::find(test.rows, name, &OptionRow::name);
  return found == test.rows.end() ? nullptr : &*found;
}

// Of the servers in a run without an upgrade. Empty if one is not known.
std::vector<std::string> versions_in(const std::string& text) {
  std::vector<std::string> versions;
  for (const std::string& part : split_by(text.substr(0, text.find(' ')), ",")) {
    const std::string last = split_by(part.substr(part.find('=') + 1), "..").back();
    if (last.find_first_of("0123456789") != 0) return {};
    versions.push_back(last);
  }
  return versions;
}

// A bug that a setting cures is held only against a system with the affected setting.
bool has_affected_settings(const PublishedBug& bug, const TestArguments& test) {
  const RunCommand given(test), affected("", bug.affected.options), cures("", bug.cure.options);
  return !bug.cure.system.empty() || std::ranges::all_of(cures.options, [&](const auto& cure) {
    const auto* setting = affected.find(cure.name);
    if (setting == nullptr) return std::ranges::count(given.options, cure) == 0;
    const OptionRow* row = row_for(cure.name, test);
    return std::ranges::count(given.options, *setting) > 0 ||
           (row != nullptr && row->values.empty() && row->fallback == setting->value);
  });
}

std::vector<std::string> applicable_claims(const PublishedBug& bug,
                                           const CampaignSubject& subject) {
  const CampaignShard empty{.journal = {.subject = subject}};
  std::vector<std::string> claims;
  for (const DossierClaim& claim : assess_claims({&empty, 1}))
    if (claim.status != ClaimStatus::not_applicable &&
        (bug.claims.empty() ? claim.name == claim_name::linearizability
                            : contains(bug.claims, claim.name)))
      claims.push_back(claim.name);
  return claims;
}

}  // namespace

std::optional<CampaignBug> bug_for_campaign(const PublishedBug& bug, const TestArguments& test,
                                            const std::string& version, CampaignSubject& subject) {
  const std::string system = read_system(bug.affected.system).name;
  const std::vector<std::string> versions = versions_in(version);
  const bool certain =
      std::ranges::any_of(versions, [&](const std::string& it) { return bug.affects(it); });
  if (title_of(system) != title_of(test.system) ||
      (is_described(system) || is_shipped(system)) != is_toml_system(test.system) ||
      (!certain && !versions.empty()) || !has_affected_settings(bug, test))
    return std::nullopt;
  const RunCommand affected("", bug.affected.options);
  const auto* workload = affected.find("workload");
  std::vector<std::string> claims = applicable_claims(bug, subject);
  if (claims.empty() ||
      (workload != nullptr && !contains(subject.workloads, workload->value.value_or("")))) {
    subject.left_out.push_back(
        named_gap("published bug", bug.name, bug.title + "; no claim that applies covers this"));
    return std::nullopt;
  }
  return CampaignBug{.name = bug.name,
                     .title = bug.title,
                     .link = bug.link,
                     .claims = std::move(claims),
                     .findings = bug.findings,
                     .certain = certain};
}

Recipe recipe_of(const PublishedBug& bug, const TestArguments& test) {
  if (!test.existing.empty()) throw UsageError("clew runs it only on servers that it starts");
  RunCommand command(test.system, bug.affected.options);
  const TestArguments written = command.parse();
  if (!bug.has_faults && command.find("nemesis") == nullptr) command.set("nemesis", "none");
  if (!has_own_nodes(test) && written.nodes.size() != test.nodes.size())
    throw UsageError("it needs a cluster of " + std::to_string(written.nodes.size()));
  Recipe recipe{.name = CampaignBug{.name = bug.name}.recipe(),
                .options = command.erase({"nodes", "time-limit"}).stored_options(),
                .sizes = {static_cast<int>(written.nodes.size())},
                .shortest = std::chrono::ceil<std::chrono::seconds>(written.time_limit),
                .longest = std::chrono::ceil<std::chrono::seconds>(written.time_limit),
                .weight = 0,
                .bug = bug.name};
  if (bug.has_faults) recipe.schedule = published_bug_text(bug.name);
  return recipe;
}

RunCommand options_beside(const Recipe& recipe, const TestArguments& test) {
  RunCommand given(test);
  if (has_own_nodes(test)) given.erase({"nodes", "nodes-file"});
  for (const auto& option : RunCommand("", recipe.options).options)
    if (const OptionRow* row = row_for(option.name, test); row == nullptr || !row->many)
      given.erase({option.name});
  return given;
}

bool has_own_nodes(const TestArguments& test) {
  return !test.ssh.is_used() && test.existing.empty();
}

}  // namespace clew
