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

std::string flag_of(const std::string& word) { return word.substr(0, word.find('=')); }

// Null if `words` do not have that option.
const std::string* word_for(const std::string& flag, const std::vector<std::string>& words) {
  const auto found = std::ranges::find(words, flag, flag_of);
  return found == words.end() ? nullptr : &*found;
}

const OptionRow* row_for(const std::string& flag, const TestArguments& test) {
  const auto found = std::ranges::find(test.rows, flag.substr(2), &OptionRow::name);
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
  return !bug.cure.system.empty() ||
         std::ranges::all_of(bug.cure.options, [&](const std::string& cure) {
           const std::string flag = flag_of(cure);
           const std::string* affected = word_for(flag, bug.affected.options);
           if (affected == nullptr) return !contains(test.given, cure);
           const OptionRow* row = row_for(flag, test);
           return contains(test.given, *affected) || (row != nullptr && row->values.empty() &&
                                                      flag + "=" + row->fallback == *affected);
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
  const std::string* workload = word_for("--workload", bug.affected.options);
  std::vector<std::string> claims = applicable_claims(bug, subject);
  if (claims.empty() || (workload != nullptr &&
                         !contains(subject.workloads, workload->substr(workload->find('=') + 1)))) {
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
  std::vector<std::string> words{"clew", "test", test.system};
  words.insert(words.end(), bug.affected.options.begin(), bug.affected.options.end());
  const TestArguments written = parse_test(words);
  if (!has_own_nodes(test) && written.nodes.size() != test.nodes.size())
    throw UsageError("it needs a cluster of " + std::to_string(written.nodes.size()));
  Recipe recipe{.name = CampaignBug{.name = bug.name}.recipe(),
                .options = bug.affected.options,
                .sizes = {static_cast<int>(written.nodes.size())},
                .shortest = std::chrono::ceil<std::chrono::seconds>(written.time_limit),
                .longest = std::chrono::ceil<std::chrono::seconds>(written.time_limit),
                .weight = 0,
                .bug = bug.name};
  std::erase_if(recipe.options, [](const std::string& word) {
    return flag_of(word) == "--nodes" || flag_of(word) == "--time-limit";
  });
  if (bug.has_faults) {
    recipe.schedule = [name = bug.name](int /*nodes*/) { return published_bug_text(name); };
  } else if (word_for("--nemesis", recipe.options) == nullptr) {
    recipe.options.emplace_back("--nemesis=none");
  }
  return recipe;
}

std::vector<std::string> options_beside(const Recipe& recipe, const TestArguments& test) {
  std::vector<std::string> given = test.given;
  std::erase_if(given, [&](const std::string& word) {
    const std::string flag = flag_of(word);
    if (flag == "--nodes" || flag == "--nodes-file") return has_own_nodes(test);
    const OptionRow* row = row_for(flag, test);
    return word_for(flag, recipe.options) != nullptr && (row == nullptr || !row->many);
  });
  return given;
}

bool has_own_nodes(const TestArguments& test) {
  return !test.ssh.is_used() && test.existing.empty();
}

}  // namespace clew
