#include "harness/systems/described/known_issue_table.h"

#include <sstream>
#include <vector>

#include "harness/error.h"
#include "harness/io/toml_file.h"
#include "harness/records/diagnoses.h"
#include "harness/util/nearest.h"

namespace clew {

KnownIssue known_issue_in(const toml::table& entry, const std::string& file) {
  const auto mistake = [&](const toml::node& node, const std::string& what) {
    return UsageError(file + ":" + std::to_string(node.source().begin.line) + ": " + what);
  };
  const std::vector<std::string> keys{"fingerprint", "text",    "diagnosis", "reason",
                                      "owner",       "options", "expires"};
  for (const auto& [key, node] : entry)
    if (!contains(keys, key.str()))
      throw mistake(node, unknown_name("key of [[known_issue]]", std::string(key.str()), keys));
  const auto text = [&](const std::string& key, bool is_needed = false) -> std::string {
    const toml::node* node = entry.get(key);
    if (node == nullptr && is_needed) throw mistake(entry, "a known issue must have a " + key);
    if (node == nullptr) return {};
    const auto typed = node->value_exact<std::string>();
    if (!typed) throw mistake(*node, key + " must be a string");
    if (is_needed && typed->empty()) throw mistake(*node, key + " is empty");
    return *typed;
  };
  KnownIssue issue{.fingerprint = text("fingerprint", true),
                   .reason = text("reason", true),
                   .options = text("options"),
                   .text = text("text"),
                   .diagnosis = text("diagnosis")};
  if (entry.contains("owner")) issue.reason += " (" + text("owner") + ")";
  if (const toml::node* node = entry.get("text");
      node != nullptr && text_pattern(issue.text).empty())
    throw mistake(*node, "text would match anything: it needs a word without digits");
  std::vector<std::string> diagnoses(history_diagnoses.begin(), history_diagnoses.end());
  diagnoses.emplace_back(empty_node_diagnosis);
  if (const toml::node* node = entry.get("diagnosis");
      node != nullptr && !contains(diagnoses, issue.diagnosis))
    throw mistake(*node, unknown_name("diagnosis", issue.diagnosis, diagnoses));
  if (const toml::node* node = entry.get("expires")) {
    const auto day = node->value_exact<toml::date>();
    if (!day) throw mistake(*node, "expires must be a day as 2026-12-31, without quotes");
    issue.expires = (std::ostringstream() << *day).str();
  }
  return issue;
}

std::vector<KnownIssue> known_issues_in_file(const std::filesystem::path& file) try {
  const toml::table root = toml::parse(read_toml_file(file), file.string());
  if (root.empty()) return {};
  const toml::array* entries = root.get_as<toml::array>("known_issue");
  if (entries == nullptr || !entries->is_array_of_tables())
    throw UsageError(file.string() + ": it has no table [[known_issue]]; copy one from a report");
  std::vector<KnownIssue> issues;
  for (const toml::node& entry : *entries)
    issues.push_back(known_issue_in(*entry.as_table(), file.string()));
  return issues;
} catch (const toml::parse_error& e) {
  throw UsageError(file.string() + ":" + std::to_string(e.source().begin.line) + ": " +
                   std::string(e.description()));
}

}  // namespace clew
