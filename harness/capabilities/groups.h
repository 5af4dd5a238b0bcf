#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/generator.h"
#include "harness/system.h"

namespace clew {

// An operation that a run needs on a key of one group.
struct KeyDemand {
  enum class Need : std::uint8_t { any, read, write };
  std::string group{}, key{};
  Need need = Need::any;
};

// The consensus groups of a run that has several, for its faults, load and checks. Thread-safe.
class Groups {
 public:
  virtual ~Groups() = default;

  // ---- What the system has reported so far

  // `node` was asked for the groups `wanted`, as in HasPrimary::groups().
  virtual void see(const Node& node, HasPrimary::GroupNames wanted,
                   const std::vector<GroupStatus>& found) = 0;
  virtual std::vector<std::string> names() const = 0;
  // Empty if they are not known.
  virtual std::vector<std::string> replicas_of(const std::string& group) const = 0;
  virtual std::string group_of(const std::string& key) const = 0;  // Likewise.

  // ---- Faults

  virtual std::string next_turn() = 0;  // Empty while no group is known.
  // From now on much of the load goes to this group.
  virtual void aim_at(const std::string& group) = 0;
  virtual std::string aim() const = 0;
  virtual bool gets_load(const std::string& group) const = 0;
  // Whether it took a write that was requested after `time`. True if it need not.
  virtual bool has_served_since(const std::string& group, Deadline time) const = 0;
  // Whether a group that has a majority has taken no write since the last fault began or ended.
  // False once that is a finding.
  virtual bool owe_service() = 0;
  virtual bool has_lost_a_group() const = 0;  // One has had its time, and not served since.

  // ---- The load

  // Nothing: the generator goes on with its own keys.
  virtual std::optional<KeyDemand> demand(const Context& context, bool may_write) = 0;
  // Later demands get another key of this group, if one is known.
  virtual void retire_key(const std::string& group) = 0;
  // A key of this group that nobody else will use.
  virtual std::optional<std::string> take_spare_key(const std::string& group) = 0;
};

}  // namespace clew
