#include "nemesis/members.h"

#include <signal.h>

#include <algorithm>
#include <mutex>
#include <thread>
#include <utility>

#include "harness/error.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos answer_patience = std::chrono::seconds(2);
constexpr auto change_again_after = std::chrono::milliseconds(50);
constexpr auto leaving_patience = std::chrono::seconds(1);

constexpr const char* emptied_for = "joined-as";  // In the machine's folder: the member's id.

Deadline soon(Deadline deadline) { return std::min(deadline, Clock::now() + answer_patience); }

}  // namespace

const Member* member_on(const std::vector<Member>& members, const std::string& node) {
  const auto it = std::find_if(members.begin(), members.end(),
                               [&](const Member& member) { return member.node == node; });
  return it == members.end() ? nullptr : &*it;
}

const Member* member_with(const std::vector<Member>& members, const std::string& id) {
  const auto it = std::find_if(members.begin(), members.end(),
                               [&](const Member& member) { return member.id == id; });
  return it == members.end() ? nullptr : &*it;
}

HasMembership& membership_of(const Arena& arena) {
  auto* membership = dynamic_cast<HasMembership*>(&arena.system);
  if (membership == nullptr) throw HarnessError("this system's members cannot be changed");
  return *membership;
}

std::string why_no_change(const System& system, MemberChange change) {
  const auto* membership = dynamic_cast<const HasMembership*>(&system);
  if (membership == nullptr) return "its members cannot be changed while it runs";
  return membership->can(change) ? "" : "it knows no such change of its members";
}

std::vector<Member> members_of(const Arena& arena, Deadline deadline) {
  const Node leader = find_leader(arena, deadline);
  const auto members = membership_of(arena).members(arena.cluster, leader, soon(deadline));
  if (!members) throw HarnessError(leader.name + " does not list the members");
  return *members;
}

void try_until(Deadline deadline, const std::string& what,
               const std::function<bool(std::string& why)>& done) {
  std::string why;
  do {
    try {
      if (done(why)) return;
    } catch (const HarnessError& e) { why = e.what(); }
    std::this_thread::sleep_for(std::min<Nanos>(left(deadline), change_again_after));
  } while (left(deadline) > Nanos{0});
  throw HarnessError(what + (why.empty() ? "" : ": " + why));
}

Newcomer::Newcomer(const Arena& arena, Node node, std::string id, Deadline deadline)
    : node_(std::move(node)), id_(std::move(id)) {
  const std::vector<Member> members = members_of(arena, deadline);
  const Member* member = member_on(members, node_.name);
  if (member == nullptr) throw HarnessError(node_.name + " is no member");
  old_ = *member;
}

// Its server ends by itself once it learns of it.
void Newcomer::remove(Arena& arena, Deadline deadline) const {
  arena.downs->take(node_.name, id_);
  try_until(deadline, node_.name + " was not seen to be removed", [&](std::string& why) {
    const Node via = another_node(arena);
    why = membership_of(arena).remove_member(arena.cluster, via, old_, soon(deadline));
    return member_with(members_of(arena, deadline), old_.id) == nullptr;
  });
}

// Not the one that is removed: it may be gone before it answers.
Node Newcomer::another_node(const Arena& arena) const {
  for (const Node& node : arena.cluster.nodes())
    if (node.id != node_.id && arena.cluster.status(node).life == Life::running &&
        membership_of(arena).members(arena.cluster, node, Clock::now() + answer_patience / 4))
      return node;
  throw HarnessError("no other node answers");
}

void Newcomer::join(Arena& arena, bool learner, Deadline deadline) const {
  arena.downs->take(node_.name, id_);
  try_until(deadline, node_.name + " was not added again", [&](std::string& why) {
    std::vector<Member> members = members_of(arena, deadline);
    if (member_with(members, old_.id) != nullptr) throw HarnessError("it is still a member");
    if (member_on(members, node_.name) == nullptr) {
      stop(arena, deadline);
      why = membership_of(arena).add_member(arena.cluster, another_node(arena), node_, learner,
                                            soon(deadline));
      members = members_of(arena, deadline);
    }
    const Member* now = member_on(members, node_.name);
    if (now == nullptr) return false;
    if (!now->started) make_empty_for(arena, *now, members, deadline);
    let_run(arena);
    return true;
  });
}

// Once for each new member, whichever fault does it: what it has written since then is its own, and
// forgetting that would be a fault of ours.
void Newcomer::make_empty_for(Arena& arena, const Member& member,
                              const std::vector<Member>& members, Deadline deadline) const {
  static std::mutex one_by_one;
  const std::lock_guard lock(one_by_one);
  Machine& machine = arena.cluster.machine(node_);
  if (machine.read(emptied_for, 0, member.id.size() + 1) == member.id) return;
  stop(arena, deadline);  // Somebody may have started the old one again.
  arena.cluster.wipe(node_);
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

bool Newcomer::is_kept_down(const Arena& arena) const {
  return arena.downs->holds(node_.name, id_);
}

Evidence Newcomer::is_member_again(const Arena& arena) const {
  const std::vector<Member> members = members_of(arena, Clock::now() + answer_patience);
  const Member* now = member_on(members, node_.name);
  if (now == nullptr) return {.text = node_.name + " is no member"};
  return {.holds = now->started && !now->learner,
          .text = node_.name + " is " + (now->learner ? "learner " : "member ") + now->id +
                  (now->started ? "" : ", not started yet")};
}

void Newcomer::let_run(Arena& arena) const {
  arena.downs->let_go(id_);
  start_unless_held(arena, node_, id_);
}

}  // namespace clew
