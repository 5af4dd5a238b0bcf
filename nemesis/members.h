#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/nemesis.h"

namespace clew {

inline constexpr OptionSpec verified_option{"verified", OptionSpec::Kind::flag, "",
                                            "this membership change is known to work, so a failure "
                                            "is not blamed on the system's TOML file"};

// The members as the leader lists them. Throws HarnessError if no leader has listed them by the
// deadline.
std::vector<Member> members_of(const Arena& arena, Deadline deadline);
// The same. Without a leader, the list on which a majority of the nodes and all that respond agree.
std::vector<Member> agreed_members(const Arena& arena, Deadline deadline);
const Member* member_on(const std::vector<Member>& members, const std::string& node);
const Member* member_with(const std::vector<Member>& members, const std::string& id);
// What the fault `absent-learner` has left in this list, or null.
const Member* absent_learner_in(const Arena& arena, const std::vector<Member>& members);

// The face of a system whose members can change; HarnessError if it has none.
HasMembership& membership_of(const Arena& arena);
// "" if the system can change its members so, else why not.
std::string why_no_change(const System& system, MemberChange change);

// Tries again until `done`, or the servers are frozen; throws HarnessError with `what` and what was
// in the way last.
void try_until(const Arena& arena, Deadline deadline, const std::string& what,
               const std::function<bool(std::string& why)>& done);

// A node that leaves the cluster as one member, and comes back without data as another one, by the
// system's own calls.
//
// Its data is wiped only once the old member is gone for good: a member that forgets what it has
// voted for would be a fault of ours, not of the system. That the node was added again proves it.
// Where it must start before that, see need_final_removal().
//
// Some systems give a rejoining member a new id, and others keep the old one. So the id identifies
// the old member only until it was seen to be gone.
class Newcomer {
 public:
  Newcomer() = default;
  // `id`: of the fault, which keeps the node down meanwhile. Throws HarnessError where the node is
  // no member, or is still needed at the deadline because a new member has not started.
  Newcomer(const Arena& arena, Node node, std::string id, Deadline deadline);
  // The same, where its membership is known.
  Newcomer(const Arena& arena, Node node, std::string id, Member old);

  const Node& node() const { return node_; }
  const Member& old() const { return old_; }  // id "": made by default.

  // Whether the old member has left, although its id may be in `members` again.
  bool has_left(const std::vector<Member>& members) const;
  // The leader's list. A new leader gets some seconds to apply the changes that its predecessor
  // showed.
  std::vector<Member> settled_members(const Arena& arena, Deadline deadline) const;

  // Each throws HarnessError where it was not done in time; what was begun may be done yet. May be
  // called again. `grace`: how long a sent request may take to show, even past the deadline.
  void remove(Arena& arena, Deadline deadline, Nanos grace = {});
  void join(Arena& arena, bool learner, Deadline deadline);
  void promote(Arena& arena, Deadline deadline) const;  // Unless it is a voter.
  // Starts its server, unless another fault keeps it down.
  void let_run(Arena& arena) const;
  void keep_down(Arena& arena, Deadline deadline) const;  // Ends its server.
  bool is_kept_down(const Arena& arena) const;            // By this.
  Evidence is_member_again(const Arena& arena) const;

 private:
  bool is_stale(const Arena& arena, const std::vector<Member>& members) const;
  Node another_node(const Arena& arena) const;
  bool add_and_start(Arena& arena, bool learner, Deadline deadline, std::string& why);
  bool start_and_add(Arena& arena, bool learner, Deadline deadline, std::string& why);
  void need_final_removal(const Arena& arena, Deadline deadline) const;
  std::string add(Arena& arena, bool learner, Deadline deadline);
  bool has_never_run(const Arena& arena, const Member& member) const;
  void make_empty_for(Arena& arena, const Member& member, const std::vector<Member>& members,
                      Deadline deadline) const;
  void stop(const Arena& arena, Deadline deadline) const;

  Node node_{};
  std::string id_{};
  Member old_{};
  std::string old_adder_{};  // The fault that had added the old member, if one had.
  std::optional<Member> seen_added_{};
  bool seen_removed_ = false;
  bool add_sent_ = false;  // Only ever after the old member was seen to be gone.
  bool add_accepted_ = false;
  pid_t stopped_pid_ = 0;  // The node's last process when the add request was sent.
};

}  // namespace clew
