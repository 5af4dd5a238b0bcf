#include "reports/results/group_text.h"

#include <algorithm>

#include "harness/util/text.h"
#include "reports/results/defects.h"
#include "reports/wording.h"

namespace clew {

const GroupSummary* group_named(const Results& results, std::string_view name) {
  const auto found = std::ranges::find_if(
      results.groups, [&](const GroupSummary& it) { return is_same_group(it.name, name); });
  return found == results.groups.end() ? nullptr : &*found;
}

std::string group_of_key(const Results& results, const std::string& key, Nanos time) {
  return results.group_history ? results.group_history->group_of(key, time) : "";
}

std::string shown_group(const Results& results) {
  if (results.groups.empty()) return {};
  const std::vector<RuledFinding> findings = leading_findings(results);
  return findings.empty() ? "" : findings.front().group;
}

std::string of_group(const std::string& group) {
  return group.empty() ? "" : " of group " + plain(group, 40);
}

std::string groups_line(const Results& results) {
  if (results.groups.empty()) return {};
  const auto share = [&](std::uint64_t GroupSummary::*count) {
    const auto some = static_cast<std::size_t>(std::ranges::count_if(
        results.groups, [&](const GroupSummary& it) { return it.*count > 0; }));
    return some == results.groups.size() ? std::string("each") : some == 0 ? "none" : grouped(some);
  };
  return "groups: " + grouped(results.groups.size()) + "; the load reached " +
         share(&GroupSummary::keys) + ", faults hit the leader of " +
         share(&GroupSummary::leader_hits) + " and aimed at " + share(&GroupSummary::aimed);
}

const GroupSummary* group_with_longest_outage(const Results& results) {
  const auto worst = std::ranges::max_element(results.groups, {}, &GroupSummary::longest_outage);
  return worst == results.groups.end() ||
                 worst->longest_outage <= results.performance.longest_outage
             ? nullptr
             : &*worst;
}

LoggedGroups::LoggedGroups(const Results& results) {
  if (!results.log_group.empty()) regex_.emplace(results.log_group, "results: log_group");
}

std::string LoggedGroups::group_of(std::string_view line) const {
  constexpr std::size_t longest_line = 2000;
  const auto found = regex_ ? regex_->groups(line.substr(0, longest_line)) : std::nullopt;
  return found && !found->empty() ? std::string(found->front()) : "";
}

}  // namespace clew
