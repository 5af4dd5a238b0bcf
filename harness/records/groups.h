#pragma once

#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "harness/op.h"

namespace clew {

// The keys that a run has found for single groups are g0, g1 and so on.
inline constexpr char group_key_prefix = 'g';

// A line of groups.jsonl: a group was first seen, or with other replicas.
struct GroupReplicas {
  Nanos time{};
  std::string group{};
  std::vector<std::string> replicas{};  // As in GroupStatus.
};

// A line of key-groups.jsonl: where a key was first found, or found again. An empty `group`: it may
// have moved, and the system did not say where.
struct KeyGroup {
  Nanos time{};
  std::string key{}, group{};
};

// A line of group-outages.jsonl: writes of the group were requested in this time, and all failed.
struct GroupOutage {
  std::string group{};
  Nanos from{}, to{};
};

// Whether `op` concerns its key alone, and so one group. A transaction or a range may span several.
bool is_of_one_key(const Op& op);

// Logs may pad a group's number with zeros.
bool is_same_group(std::string_view first, std::string_view second);

// Where the groups and the keys of a run were at each time. Empty for a plain cluster.
class GroupHistory {
 public:
  void add(const GroupReplicas& record) { replicas_[record.group].push_back(record); }
  void add(const KeyGroup& record) { keys_[record.key].emplace_back(record.time, record.group); }

  bool empty() const { return replicas_.empty(); }
  std::vector<std::string> names() const;  // Numbers are in their order.
  // Empty if it is not known. The first record also holds before its time, as a key is looked up
  // only once it is used.
  const std::string& group_of(const std::string& key, Nanos time) const;
  // Each set of replicas that the group may have had in that time, the latest last.
  std::vector<std::vector<std::string>> replicas_between(const std::string& group, Nanos from,
                                                         Nanos to) const;
  std::map<std::string, std::size_t> count_keys() const;  // By the group that had them last.

 private:
  std::map<std::string, std::vector<GroupReplicas>> replicas_{};
  std::unordered_map<std::string, std::vector<std::pair<Nanos, std::string>>> keys_{};
};

}  // namespace clew
