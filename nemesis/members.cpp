#include "nemesis/members.h"

#include <signal.h>

#include <algorithm>
#include <mutex>
#include <thread>
#include <utility>

#include "harness/capabilities/absent_learner.h"
#include "harness/error.h"
#include "harness/fault_state/heal_codes.h"
#include "harness/roles.h"
#include "harness/util/polling.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos answer_patience = std::chrono::seconds(2);
constexpr auto change_again_after = std::chrono::milliseconds(50);
constexpr auto leaving_patience = std::chrono::milliseconds(100);

constexpr const char* emptied_for = "joined-as";  // In the machine's folder: the member's id.
constexpr const char* added_by = "added-by";      // There too: the last fault that asked to add it.

std::string last_adder(const Arena& arena, const Node& node) {
  constexpr std::size_t longest_id = 1024;
  return arena.cluster.machine(node).read(added_by, 0, longest_id);
}

Deadline soon(const Arena& arena, Deadline deadline) {
  return std::min(deadline, Clock::now() + arena.stretched(answer_patience));
}

// Until the nodes that `node` reaches list it as `member`. A new etcd member asks any of them for
// its own id, and keeps that of its predecessor if that one lags.
void await_listed(const Arena& arena, const Node& node, const Member& member, Deadline deadline) {
  const Network* network = arena.cluster.network();
  for (const Node& other : store_nodes(arena.system, arena.cluster)) {
    if (other.id == node.id ||
        (network != nullptr && network->in_force().at(node.id, other.id).hole))
      continue;
    while (left(deadline) > Nanos{0}) {
      const auto members = membership_of(arena).members(
          arena.cluster, other, std::min(deadline, Clock::now() + answer_patience / 8));
      if (!members || member_with(*members, member.id) != nullptr) break;
      std::this_thread::sleep_for(change_again_after / 5);
    }
  }
}

// Whether the quorum without `leaving` needs a new member that has not started yet. Such a one may
// refuse to start once the list has changed, which would leave a correct cluster stuck for good.
bool needs_unstarted_member(const Arena& arena, std::vector<Member> voters, const Member& leaving) {
  std::erase_if(voters, [&](const Member& it) { return it.learner || it.id == leaving.id; });
  const auto unstarted = std::ranges::count_if(voters, [&](const Member& it) {
    return !it.started && !it.node.empty() &&
           !last_adder(arena, arena.cluster.node(it.node)).empty();
  });
  return leaving.started && unstarted > 0 && 2 * unstarted >= std::ssize(voters);
}

// A removed member may still list an id that an empty node is about to reuse, and win an election
// with its vote. No consensus survives that.
void stop_removed_members(Arena& arena, const std::vector<Member>& members, Deadline deadline) {
  arena.downs->recall();
  std::vector<Node> removed;
  for (const Node& node : store_nodes(arena.system, arena.cluster))
    if (member_on(members, node.name) == nullptr && arena.downs->is_held(node.name, ""))
      removed.push_back(node);
  kill_and_await(arena, removed, deadline);
}

}  // namespace

const Member* member_on(const std::vector<Member>& members, const std::string& node) {
  // A join that broke off may have left a learner there.
  const Member* found = nullptr;
  for (const Member& member : members)
    if (member.node == node &&
        (found == nullptr || (found->learner && !member.learner && !node.empty())))
      found = &member;
  return found;
}

const Member* member_with(const std::vector<Member>& members, const std::string& id) {
  const auto it = std::find_if(members.begin(), members.end(),
                               [&](const Member& member) { return member.id == id; });
  return it == members.end() ? nullptr : &*it;
}

const Member* absent_learner_in(const Arena& arena, const std::vector<Member>& members) {
  // In other clusters, a member that is not one of the nodes is somebody else's.
  if (dynamic_cast<const HasUnusedAddresses*>(&arena.cluster) == nullptr) return nullptr;
  const Member* member = member_on(members, "");
  return member != nullptr && member->learner ? member : nullptr;
}

HasMembership& membership_of(const Arena& arena) {
  auto* membership = dynamic_cast<HasMembership*>(&arena.system);
  if (membership == nullptr) throw HarnessError("this system's members cannot be changed");
  return *membership;
}

std::string why_no_change(const System& system, MemberChange change) {
  const auto* membership = dynamic_cast<const HasMembership*>(&system);
  if (membership == nullptr) return "its members cannot be changed while it runs";
  return membership->can(change) ? "" : "it does not support this membership change";
}

std::vector<Member> members_of(const Arena& arena, Deadline deadline) {
  // A leader that was just removed, or just started, is named by the others but does not respond.
  for (Nanos timeout = answer_patience / 4;; timeout = std::min(2 * timeout, answer_patience)) {
    const Node leader = find_leader(arena, deadline);
    // Finding it may have taken all the time.
    const Deadline listed_by =
        Clock::now() + std::clamp(left(deadline), answer_patience / 4, timeout);
    if (auto members = membership_of(arena).members(arena.cluster, leader, listed_by))
      return *std::move(members);
    std::this_thread::sleep_for(std::min<Nanos>(left(deadline), change_again_after));
    if (left(deadline) == Nanos{0}) throw HarnessError(leader.name + " does not list the members");
  }
}

std::vector<Member> agreed_members(const Arena& arena, Deadline deadline) try {
  return members_of(arena, deadline);
} catch (const HarnessError&) {
  std::vector<std::vector<Member>> lists;
  for (const Node& node : store_nodes(arena.system, arena.cluster))
    if (auto members =
            membership_of(arena).members(arena.cluster, node, Clock::now() + answer_patience / 4))
      lists.push_back(*std::move(members));
  const auto differs = [&](const std::vector<Member>& list) {
    return !std::ranges::is_permutation(list, lists.front(), {}, &Member::id, &Member::id);
  };
  if (2 * lists.size() <= store_nodes(arena.system, arena.cluster).size() ||
      std::ranges::any_of(lists, differs))
    throw;
  return lists.front();
}

void try_until(const Arena& arena, Deadline deadline, const std::string& what,
               const std::function<bool(std::string& why)>& done) {
  std::string why;
  const Deadline began = Clock::now();
  do {
    std::string latest;
    try {
      if (done(latest)) return;
    } catch (const HarnessError& e) { latest = e.what(); }
    // An attempt that ran out of time would hide why the earlier ones were refused.
    if (!latest.empty() && (why.empty() || left(deadline) > Nanos{0})) why = std::move(latest);
    // Each attempt asks every node several times.
    const Nanos pause = std::clamp<Nanos>((Clock::now() - began) / 4, change_again_after,
                                          routine(4 * change_again_after));
    std::this_thread::sleep_for(std::min(left(deadline), pause));
  } while (left(deadline) > Nanos{0} && !arena.downs->is_frozen());
  throw HarnessError(what + (why.empty() ? "" : ": " + why));
}

Newcomer::Newcomer(const Arena& arena, Node node, std::string id, Deadline deadline)
    : Newcomer(arena, std::move(node), std::move(id), Member{}) {
  while (true) {
    const std::vector<Member> members = members_of(arena, deadline);
    const Member* member = member_on(members, node_.name);
    if (member == nullptr) throw HarnessError(node_.name + " is not a member");
    old_ = *member;
    if (!needs_unstarted_member(arena, members, old_)) return;
    if (left(deadline) < change_again_after)
      throw HarnessError(node_.name + " is needed until a new member has started");
    std::this_thread::sleep_for(change_again_after);
  }
}

Newcomer::Newcomer(const Arena& arena, Node node, std::string id, Member old)
    : node_(std::move(node)),
      id_(std::move(id)),
      old_(std::move(old)),
      old_adder_(last_adder(arena, node_)) {}

bool Newcomer::has_left(const std::vector<Member>& members) const {
  return add_sent_ || member_with(members, old_.id) == nullptr;
}

// Whether the list lacks the last change of this fault, and no other one has added the node since.
bool Newcomer::is_stale(const Arena& arena, const std::vector<Member>& members) const {
  // Without an accepted request, the old id may be from before the removal.
  if (!seen_added_ && add_sent_)
    return !add_accepted_ && member_with(members, old_.id) != nullptr &&
           last_adder(arena, node_) == id_;
  if (!seen_added_)
    return seen_removed_ && !has_left(members) && last_adder(arena, node_) == old_adder_;
  const Member* listed = member_with(members, seen_added_->id);
  return (listed == nullptr || listed->learner != seen_added_->learner) &&
         last_adder(arena, node_) == id_;
}

std::vector<Member> Newcomer::settled_members(const Arena& arena, Deadline deadline) const {
  // After that it counts as overwritten, since some systems list uncommitted changes.
  const Deadline applied_by = std::min(deadline, Clock::now() + 2 * answer_patience);
  while (true) {
    std::vector<Member> members = members_of(arena, deadline);
    if (!is_stale(arena, members) || left(applied_by) == Nanos{0}) return members;
    std::this_thread::sleep_for(change_again_after / 5);
  }
}

// Its server ends by itself once it learns of it.
void Newcomer::remove(Arena& arena, Deadline deadline, Nanos grace) {
  arena.downs->take(node_.name, id_);
  if (add_sent_) return;  // The old id may be the new member's.
  try_until(arena, deadline, node_.name + " was not seen to be removed", [&](std::string& why) {
    const Node via = another_node(arena);
    why = membership_of(arena).remove_member(arena.cluster, via, old_, soon(arena, deadline));
    return has_left(members_of(arena, std::max(deadline, Clock::now() + grace)));
  });
  seen_removed_ = true;
}

// Not the one that is removed: it may be gone before it answers. The leader first: a node that is
// cut off lists the members, too, but loses the request.
Node Newcomer::another_node(const Arena& arena) const {
  if (Node leader = find_leader(arena, Clock::now() + answer_patience); leader.id != node_.id)
    return leader;
  for (const Node& node : store_nodes(arena.system, arena.cluster))
    if (node.id != node_.id && arena.cluster.status(node).life == Life::running &&
        membership_of(arena).members(arena.cluster, node, Clock::now() + answer_patience / 4))
      return node;
  throw HarnessError("no other node responds");
}

void Newcomer::join(Arena& arena, bool learner, Deadline deadline) {
  const bool starts_first = membership_of(arena).starts_before_add();
  if (starts_first) deadline += arena.system.facts().slowest_start;
  arena.downs->take(node_.name, id_);
  try_until(arena, deadline, node_.name + " was not added again", [&](std::string& why) {
    // Another fault must not add and start the node between the list and the wipe.
    static std::mutex one_by_one;
    const std::unique_lock lock(one_by_one, std::try_to_lock);
    return lock && (starts_first ? start_and_add(arena, learner, deadline, why)
                                 : add_and_start(arena, learner, deadline, why));
  });
  if (learner || !seen_added_->learner) return;
  promote(arena, deadline + arena.system.facts().slowest_start);
  seen_added_->learner = false;
}

void Newcomer::promote(Arena& arena, Deadline deadline) const {
  try_until(arena, deadline, node_.name + " was not promoted", [&](std::string& why) {
    const std::vector<Member> members = members_of(arena, deadline);
    const Member* member = member_on(members, node_.name);
    if (member != nullptr && member->learner)  // Refused until it has caught up.
      why = membership_of(arena).promote_member(arena.cluster, find_leader(arena, deadline),
                                                *member, soon(arena, deadline));
    return member != nullptr && !member->learner;
  });
}

// A leader may list a removal that it never commits. A later write proves the commit, and so do the
// lists of all members.
void Newcomer::need_final_removal(const Arena& arena, Deadline deadline) const {
  const auto knows_of_it = [&](const Member& other) {
    if (other.learner || other.node.empty()) return other.learner;
    const auto list = membership_of(arena).members(arena.cluster, arena.cluster.node(other.node),
                                                   Clock::now() + answer_patience / 8);
    return list && has_left(*list);
  };
  std::optional<Deadline> gone_since;
  try_until(arena, deadline, "its removal is not known to be committed", [&](std::string& /*why*/) {
    const bool is_proven =
        gone_since && ((arena.asker != nullptr && arena.asker->changed_since(*gone_since)));
    const std::vector<Member> members = members_of(arena, deadline);
    gone_since =
        has_left(members) ? std::optional(gone_since.value_or(Clock::now())) : std::nullopt;
    return gone_since && (is_proven || std::ranges::all_of(members, knows_of_it));
  });
}

bool Newcomer::start_and_add(Arena& arena, bool learner, Deadline deadline, std::string& why) {
  // Only once, whichever fault does it: from its start on, the new member may be counted on.
  if (last_adder(arena, node_) == old_adder_) {
    need_final_removal(arena, deadline);
    const std::vector<Member> others = members_of(arena, deadline);
    stop(arena, soon(arena, Deadline::max()));
    arena.cluster.wipe(node_);
    arena.on_wipe(node_);
    arena.cluster.machine(node_).put(added_by, id_);
    membership_of(arena).will_join(node_, others);
  }
  add_sent_ = add_accepted_ = true;  // Whoever is listed from now on is the new member.
  let_run(arena);
  std::vector<Member> members = members_of(arena, deadline);
  if (member_on(members, node_.name) == nullptr) {
    why = membership_of(arena).add_member(arena.cluster, another_node(arena), node_, learner,
                                          soon(arena, deadline));
    members = members_of(arena, deadline);
  }
  const Member* now = member_on(members, node_.name);
  if (now == nullptr) return false;
  seen_added_ = *now;
  if (!learner && arena.on_join) arena.on_join(node_);
  return true;
}

bool Newcomer::add_and_start(Arena& arena, bool learner, Deadline deadline, std::string& why) {
  std::vector<Member> members = members_of(arena, deadline);
  // Another fault may have added it again, under the old id.
  if (!has_left(members) && last_adder(arena, node_) == old_adder_)
    throw HarnessError("it is still a member");
  // etcd allows one learner, and its new members must be told all others.
  if (const Member* absent = absent_learner_in(arena, members)) {
    why = membership_of(arena).remove_member(arena.cluster, another_node(arena), *absent,
                                             soon(arena, deadline));
    return false;
  }
  if (member_on(members, node_.name) == nullptr) {
    // A second voter would take the quorum away until it runs.
    why = add(arena,
              learner || (members.size() == 1 && membership_of(arena).can(MemberChange::learner)),
              deadline);
    members = members_of(arena, deadline);
  }
  if (!seen_added_ && is_stale(arena, members)) members = settled_members(arena, deadline);
  const Member* now = member_on(members, node_.name);
  if (now == nullptr) return false;
  if (has_never_run(arena, *now)) {
    make_empty_for(arena, *now, members, deadline);
    await_listed(arena, node_, *now, soon(arena, deadline));
  }
  seen_added_ = *now;
  if (!learner && arena.on_join) arena.on_join(node_);
  let_run(arena);
  return true;
}

// "" if the request was accepted, else why not.
std::string Newcomer::add(Arena& arena, bool learner, Deadline deadline) {
  stop(arena, deadline);
  const Node via = another_node(arena);
  arena.cluster.machine(node_).put(emptied_for, "");  // An earlier member may have had the same id.
  arena.cluster.machine(node_).put(added_by, id_);
  stopped_pid_ = arena.cluster.status(node_).pid;
  add_sent_ = true;
  std::string why =
      membership_of(arena).add_member(arena.cluster, via, node_, learner, soon(arena, deadline));
  add_accepted_ = add_accepted_ || why.empty();
  return why;
}

// Not every system lists whether a member has started. The old id without an accepted request may
// be the old member, whose removal was never committed.
bool Newcomer::has_never_run(const Arena& arena, const Member& member) const {
  if (!member.started) return true;
  const ProcessStatus status = arena.cluster.status(node_);
  return add_sent_ && (add_accepted_ || member.id != old_.id) && status.life == Life::gone &&
         status.pid == stopped_pid_;
}

// Once for each new member, whichever fault does it: what it has written since then is its own, and
// forgetting that would be a fault of ours.
void Newcomer::make_empty_for(Arena& arena, const Member& member,
                              const std::vector<Member>& members, Deadline deadline) const {
  Machine& machine = arena.cluster.machine(node_);
  if (machine.read(emptied_for, 0, member.id.size() + 1) == member.id) return;
  stop(arena, deadline);  // Somebody may have started the old one again.
  if (member.id == old_.id && !arena.downs->is_frozen())
    stop_removed_members(arena, members, deadline);
  arena.cluster.wipe(node_);
  arena.on_wipe(node_);
  machine.put(emptied_for, member.id);
  membership_of(arena).will_join(node_, members);
}

void Newcomer::stop(const Arena& arena, Deadline deadline) const {
  if (arena.cluster.await(node_, Life::gone, std::min(deadline, Clock::now() + leaving_patience)))
    return;
  arena.cluster.signal(node_, SIGKILL);
  if (!arena.cluster.await(node_, Life::gone, deadline))
    throw HarnessError(node_.name + " did not end");
}

void Newcomer::keep_down(Arena& arena, Deadline deadline) const {
  arena.downs->take(node_.name, id_);
  stop(arena, deadline);
}

bool Newcomer::is_kept_down(const Arena& arena) const {
  return arena.downs->holds(node_.name, id_);
}

Evidence Newcomer::is_member_again(const Arena& arena) const {
  const std::vector<Member> members = agreed_members(arena, Clock::now() + answer_patience);
  const Member* now = member_on(members, node_.name);
  if (now == nullptr) return {.text = node_.name + " is not a member"};
  return {.holds = now->started && !now->learner,
          .text = node_.name + " is " + (now->learner ? "learner " : "member ") + now->id +
                  (now->started ? "" : ", not started yet"),
          .code = seen_removed_ || has_left(members) || last_adder(arena, node_) != old_adder_
                      ? ""
                      : members_kept};
}

void Newcomer::let_run(Arena& arena) const {
  arena.downs->let_go(id_);
  start_unless_held(arena, node_, id_);
}

}  // namespace clew
