#include "harness/records/groups.h"

#include <algorithm>
#include <array>

#include "harness/records/key_kinds.h"

namespace clew {

bool is_of_one_key(const Op& op) {
  static constexpr auto functions =
      std::to_array<std::string_view>({"read", "write", "cas", "delete", "add", "append",
                                       "increment", "send", "poll", "enqueue", "dequeue"});
  return !op.key.empty() && std::ranges::find(functions, op.f) != functions.end() &&
         kind_of_key(op.key) != KeyKind::directory;
}

bool is_same_group(std::string_view first, std::string_view second) {
  const auto unpadded = [](std::string_view name) {
    return name.substr(std::min(name.find_first_not_of('0'), name.size()));
  };
  return first.empty() == second.empty() && unpadded(first) == unpadded(second);
}

std::vector<std::string> GroupHistory::names() const {
  std::vector<std::string> all;
  all.reserve(replicas_.size());
  for (const auto& [name, records] : replicas_) all.push_back(name);
  std::ranges::stable_sort(all, {}, &std::string::size);
  return all;
}

const std::string& GroupHistory::group_of(const std::string& key, Nanos time) const {
  static const std::string unknown;
  const auto found = keys_.find(key);
  if (found == keys_.end()) return unknown;
  auto record = found->second.end() - 1;
  while (record != found->second.begin() && record->first > time) --record;
  return record->second;
}

std::vector<std::vector<std::string>> GroupHistory::replicas_between(const std::string& group,
                                                                     Nanos from, Nanos to) const {
  std::vector<std::vector<std::string>> sets;
  const auto found = replicas_.find(group);
  if (found == replicas_.end()) return sets;
  for (const GroupReplicas& record : found->second) {
    if (record.time <= from) sets.clear();
    if ((record.time <= to || sets.empty()) && !record.replicas.empty())
      sets.push_back(record.replicas);
  }
  return sets;
}

std::map<std::string, std::size_t> GroupHistory::count_keys() const {
  std::map<std::string, std::size_t> counts;
  for (const auto& [key, records] : keys_) ++counts[records.back().second];
  return counts;
}

}  // namespace clew
