#include "harness/systems/description_format.h"

#include <map>

#include "harness/registry.h"
#include "harness/systems/described/described_system.h"

namespace clew {
namespace {

std::map<std::string, DescriptionFormat::Loaded>& loaded_systems() {
  static std::map<std::string, DescriptionFormat::Loaded> all;
  return all;
}

DescriptionFormat::Loaded loaded_or_empty(const std::string& system) {
  const auto found = loaded_systems().find(system);
  return found == loaded_systems().end() ? DescriptionFormat::Loaded{} : found->second;
}

}  // namespace

void add_described_system(const std::string& system, const std::filesystem::path& file) {
  if (loaded_systems().contains(system)) return;
  const auto format = Registry<DescriptionFormat>::instance().find("format", "toml").make({});
  loaded_systems().emplace(system, format->load(system, file));
}

std::vector<ExistingNode> existing_nodes(const std::string& system) {
  return loaded_or_empty(system).existing;
}

std::vector<KnownIssue> known_issues_of(const std::string& system) {
  return loaded_or_empty(system).known_issues;
}

std::vector<KnownIssue> read_known_issues(const std::string& file) {
  if (file.empty()) return {};
  return Registry<DescriptionFormat>::instance()
      .find("format", "toml")
      .make({})
      ->known_issues_in(file);
}

std::string description_to_keep(const std::string& system) {
  return loaded_or_empty(system).to_keep;
}

bool is_toml_system(const std::string& system) {
  return is_described(system) || loaded_systems().contains(system);
}

std::map<std::string, std::string> defaults_of_system(const std::string& system) {
  return loaded_or_empty(system).defaults;
}

std::map<std::string, std::vector<std::string>> aliases_of_system(const std::string& system) {
  return loaded_or_empty(system).aliases;
}

}  // namespace clew
