#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/regex.h"
#include "reports/results/results.h"

namespace clew {

// Null if the run had none of that name, as the system or its logs write it.
const GroupSummary* group_named(const Results& results, std::string_view name);
// Empty if that is not known. Only while a run is analyzed.
std::string group_of_key(const Results& results, const std::string& key, Nanos time);
// The one whose leaders a page draws on the nodes: that of its first finding.
std::string shown_group(const Results& results);

// " of group 5"; empty for no group.
std::string of_group(const std::string& group);
// "groups: 8; faults hit the leader of each, and aimed at 6". Empty for a plain cluster.
std::string groups_line(const Results& results);
// The group with the longest outage, if that is longer than the whole cluster's.
const GroupSummary* group_with_longest_outage(const Results& results);

// Tells which group a log line is about.
class LoggedGroups {
 public:
  explicit LoggedGroups(const Results& results);
  std::string group_of(std::string_view line) const;  // Empty if it names none.

 private:
  std::optional<Regex> regex_{};
};

}  // namespace clew
