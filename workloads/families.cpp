#include "workloads/families.h"

#include <algorithm>

#include "harness/capabilities/edge_cases.h"
#include "harness/error.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {

bool Family::is_edge_case() const { return std::ranges::count(edge_case_names, name) > 0; }

bool Family::is_supported(const std::vector<std::string>& client_operations) const {
  return std::ranges::all_of(needs, [&](const std::string& operation) {
    return std::ranges::find(client_operations, operation) != client_operations.end();
  });
}

std::span<const Family> families() {
  const auto reads = [](const char* name) { return Verb{.name = name, .shows = true}; };
  const auto writes = [](const char* name) { return Verb{.name = name, .changes = true}; };
  static const std::vector<Family> all{
      {"counters", "increments", {"increment"}, {writes("increment")}},
      {"sums",
       "increments that return the sum",
       {"add-and-get"},
       {{.name = "add-and-get", .shows = true, .changes = true}}},
      {"lists", "appends", {"append"}, {writes("append")}},
      {"deletes", "deletes", {"delete"}, {writes("delete")}},
      {"ranges", "prefix reads", {"range"}, {reads("range")}},
      {"scans", "range reads with bounds and limits", {"scan"}, {reads("scan")}},
      {"range-deletes", "range deletes", {"delete-range"}, {writes("delete-range")}},
      {"transactions",
       "transactions",
       {"transact"},
       {{.name = "transact", .shows = true, .changes = true}, reads("transact-read")}},
      {"leases",
       "leases",
       {"grant-lease", "write-leased", "revoke-lease"},
       {writes("grant-lease"), writes("write-leased"), writes("revoke-lease")}},
      {"overwrites", "writes that keep a key's lease", {"overwrite"}, {writes("overwrite")}},
      {"invalid-transactions",
       "transactions that must be rejected",
       {"transact-invalid"},
       {{.name = "transact-invalid"}}},
      {"nested-transactions",
       "nested transactions",
       {"transact-nested"},
       {{.name = "transact-nested"}}},
      {"expiry",
       "leases that expire",
       {"hold-lease", "renew-lease", "list-leases"},
       {{.name = "hold-lease"}, {.name = "renew-lease"}, {.name = "list-leases"}}},
      {"api-checks", "rare and invalid requests", {"check-api"}, {{.name = "check-api"}}},
      {"old-revisions", "reads at old revisions", {"range-at"}, {{.name = "range-at"}}},
      {"queries", "sorted, filtered and counted reads", {"query"}, {{.name = "query"}}},
      {"watches", "watches", {"watch-from"}, {{.name = "watch-from"}}},
      {"progress", "progress notifications", {"watch-progress"}, {{.name = "watch-progress"}}},
      {"filters", "filtered watches", {"watch-filtered"}, {{.name = "watch-filtered"}}},
      {"backlog",
       "watches that start far behind",
       {"watch-versions"},
       {{.name = "watch-versions"}}},
      {"crowds", "many watchers on one stream", {"watch-crowded"}, {{.name = "watch-crowded"}}},
      {"compaction", "compaction by clients", {"compact"}, {{.name = "compact"}}},
      {"unusual-keys", "unusual keys and open bounds"},
      {"unusual-values", "unusual values"},
      {"empty-ranges", "empty and inverted ranges"},
      {"repeated-writes", "transactions that write a key twice"},
      {"repeated-values", "writes of an earlier value or of null"},
  };
  return all;
}

Families parse_families(const std::string& text) {
  Families chosen;
  if (text == "none") return chosen;
  std::vector<std::string> known{"all", "none"};
  for (const Family& family : families()) {
    known.emplace_back(family.name);
    if (text == "all") chosen.insert(family.name);
  }
  if (text == "all") return chosen;
  for (const std::string& word : split_by(text, ",")) {
    if (word == "all" || word == "none")
      throw UsageError("--operations: '" + word + "' cannot be part of a list");
    const auto family = std::ranges::find(families(), word, &Family::name);
    if (family == families().end())
      throw UsageError("--operations: " + unknown_name("family", word, known));
    chosen.insert(family->name);
  }
  return chosen;
}

std::string families_text(const Families& chosen) {
  std::vector<std::string> names;
  for (const Family& family : families())
    if (chosen.contains(family.name)) names.emplace_back(family.name);
  return names.empty() ? "none" : join(names, ",");
}

bool adds_operations(const Families& chosen) {
  return chosen.size() > chosen.count("unusual-values");
}

bool uses_directories(const Families& chosen) {
  return !std::ranges::includes(
      Families{"counters", "sums", "lists", "unusual-values", "repeated-values"}, chosen);
}

}  // namespace clew
