#pragma once

#include <string>
#include <utility>
#include <vector>

namespace clew {

// What clew can be asked for by name.
struct Item {
  std::string name{}, summary{};
  std::vector<std::string> fits{};  // Of a system its workloads, of a workload its systems.
  // Of a system what it promises, and in which modes; its verbs, its versions.
  std::vector<std::pair<std::string, std::string>> details{};
};

// What `system` can be tested in, as it is typed, "etcd@3.5.16"; "": all systems. Throws UsageError
// where there is no such system.
std::vector<Item> versions(const std::string& system);

// "systems", "workloads", "faults", "models" and "checkers".
inline const std::vector<std::string>& catalogues() {
  static const std::vector<std::string> all{"systems", "workloads", "faults", "models", "checkers"};
  return all;
}

// One of those.
std::vector<Item> catalogue(const std::string& what);

// The same for people: a check includes its parts.
std::vector<Item> shown_catalogue(const std::string& what);

// The scenarios, and then the generated rounds.
std::vector<Item> scenario_items();

// The faults with their parameters, the scenarios, checks and workloads as one page of Markdown.
std::string catalogue_page();

}  // namespace clew
