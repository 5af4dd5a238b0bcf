#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "harness/systems/described/led_system.h"

namespace clew {

// A TOML-defined system with [members].
class MemberedSystem : public LedSystem, public HasMembership {
 public:
  using LedSystem::LedSystem;

  SystemFacts facts() const override;
  bool can(MemberChange change) const override;
  std::optional<std::vector<Member>> members(Cluster& cluster, const Node& via,
                                             Deadline deadline) override;
  std::string remove_member(Cluster& cluster, const Node& via, const Member& member,
                            Deadline deadline) override;
  std::string add_member(Cluster& cluster, const Node& via, const Node& node, bool learner,
                         Deadline deadline) override;
  std::string promote_member(Cluster& cluster, const Node& via, const Member& member,
                             Deadline deadline) override;
  std::string move_leader(Cluster& cluster, const Node& leader, const Member& to,
                          Deadline deadline) override;
  void will_join(const Node& node, const std::vector<Member>& members) override;
  bool starts_before_add() const override { return join_order != JoinOrder::add_then_start; }

  bool has_request(const std::string& change) const {
    return what().members->changes.contains(change);
  }
  std::string adding_request(bool learner) const;  // Its name; empty if there is none.

  JoinOrder join_order = what().members->join;  // clew doctor tries the others too.

 protected:
  std::vector<Node> listed(const Cluster& cluster, const Node& node) override;
  bool has_joined(const Node& node) override;
  std::int64_t id_of(const Node& node) const override;

 private:
  struct Joins {
    int count = 0;
    std::vector<std::string> members{};  // Their nodes, at the last one.
  };

  std::optional<std::vector<Member>> members_in(const StoreAnswer& answer, const Cluster& cluster);
  Variables voter_lists(const Cluster& cluster, std::vector<Member> members, const Member& subject,
                        bool votes) const;
  std::string order(Cluster& cluster, const Node& via, const std::string& change,
                    const Member& subject, Variables own, Deadline deadline);

  mutable std::mutex mutex_{};
  std::map<int, Joins> joins_{};  // By node id.
};

}  // namespace clew
