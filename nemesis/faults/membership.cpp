// membership: changes who belongs to the cluster, under load.
//
//   remove    a member is removed; healing adds it again, as a new one without data
//   replace   a member is removed and a new one without data takes its place at once
//   learner   the same, as a learner; healing promotes it
//   transfer  the leader hands over to another member; `every` so often, until that one leads
//   repeat    a voter is added and promoted again, as by an operator who missed the response.
//             It lasts until one more such request gets a response.
//   shrink    a node is asked to remove all others, at once. One without its peers can agree to one
//             such change at most, and finish none. Only in schedules, and when asked for.
//             With `keep-target`, the other nodes of the target stay.

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <thread>

#include "harness/error.h"
#include "harness/fault_state/heal_codes.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/roles.h"
#include "nemesis/members.h"
#include "nemesis/parameters.h"
#include "nemesis/progress_wait.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos look_patience = std::chrono::seconds(2);
constexpr Nanos order_patience = std::chrono::milliseconds(300);  // For what may never be done.
// A change gets this long however short its fault is: etcd refuses all changes for five seconds
// after a member has started, and shows the removal of a leader only after an election.
constexpr Nanos change_timeout = std::chrono::seconds(7);
constexpr Nanos election_timeout = std::chrono::seconds(5);
constexpr Nanos start_timeout = std::chrono::seconds(5);  // For a new member to show as started.
// Below the five seconds after which etcd responds with a timeout of its own.
constexpr Nanos response_timeout = std::chrono::seconds(4);
constexpr Nanos poll_interval = std::chrono::milliseconds(20);
constexpr Nanos shortest_every = std::chrono::milliseconds(5);

// Runs stored before records had a heal code say it only in this sentence, which is therefore
// frozen here, whatever verify_healed() writes today.
std::string migrated_heal_code(const FaultRecord& shrink) {
  if (!shrink.heal_code.empty()) return shrink.heal_code;
  return shrink.heal_evidence.ends_with("some had been removed") ? members_removed : members_kept;
}

class Membership final : public Fault {
 public:
  static constexpr std::string_view name = "membership";
  static constexpr std::string_view summary =
      "removes, replaces or adds members of the cluster, or transfers the leadership";
  static constexpr std::array<OptionSpec, 5> options{{
      {"every", OptionSpec::Kind::duration, "",
       "for transfer: repeat the request at this interval until the leader has handed over"},
      {"may-fail", OptionSpec::Kind::flag, "",
       "for transfer: send the request once, and accept that it may fail"},
      {"keep-target", OptionSpec::Kind::flag, "",
       "for shrink: do not remove the nodes of the target"},
      {"returns", OptionSpec::Kind::flag, "",
       "for remove: restart the removed member with its old data"},
      verified_option,
  }};

  // A removed member has nothing to go on with, and etcd's may panic. A shrink requests the removal
  // of all but one, and usually gets none.
  static FaultEffects effects(const FaultRecord& record) {
    if (record.kind == "transfer" || record.kind == "repeat") return {.restarts_servers = true};
    const bool removed =
        !record.verified_healed ||
        (record.kind == "shrink" ? migrated_heal_code(record) : record.heal_code) != members_kept;
    return {.restarts_servers = true, .may_crash_server = removed, .changes_membership = true};
  }

  static FaultUses uses(const FaultRecord& record) {
    const bool transfers = record.kind == "transfer";
    return {.colour = "#a0309a",
            .needs_no_persistence = true,
            .replaces_member = transfers ? 0 : 1,
            .sweep_tier = 2,
            .beside_faults = transfers ? Parameters{{"may-fail", "true"}} : Parameters{},
            .moves_leader = transfers,
            .rarely_restarts = transfers};
  }

  explicit Membership(const Options& given)
      : every_(duration_of_at_least(given, "every", shortest_every)),
        may_fail_(given.flag("may-fail")),
        keeps_target_(given.flag("keep-target")),
        returns_(given.flag("returns")) {}

  std::vector<std::string> kinds() const override {
    return {"remove", "replace", "learner", "transfer", "shrink", "repeat"};
  }
  std::vector<std::string> drawn_kinds() const override {
    return {"remove", "replace", "learner", "transfer"};
  }
  std::vector<std::string> targets() const override { return {"one", "leader", "follower"}; }
  std::string why_not(const System& system, const std::string& kind) const override {
    static const std::map<std::string, MemberChange> changes{
        {"remove", MemberChange::remove},   {"replace", MemberChange::replace},
        {"learner", MemberChange::learner}, {"transfer", MemberChange::transfer},
        {"shrink", MemberChange::remove},   {"repeat", MemberChange::replace}};
    return why_no_change(system, changes.at(kind));
  }
  std::string why_not_on(std::size_t nodes) const override {
    return keeps_target_ && nodes < 5 ? "it needs at least 5 nodes" : "";
  }
  // The change is the fault; and a system refuses it until it is sure of its members.
  double inject_share() const override { return 1; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    kind_ = order.kind;
    if (kind_ == "transfer") return transfer(arena, order, rng, deadline);
    if (kind_ == "shrink") return shrink(arena, order, rng, deadline);
    if (kind_ == "repeat") return repeat(arena, order, rng, deadline);
    deadline = at_least(arena.stretched(change_timeout), deadline);
    node_ = pick_member(arena, order.target, rng, deadline);
    newcomer_ = Newcomer(arena, node_, order.id, deadline);
    newcomer_.remove(arena, deadline, arena.stretched(election_timeout));
    if (kind_ != "remove") {
      newcomer_.join(arena, kind_ == "learner",
                     at_least(arena.stretched(change_timeout), deadline));
      await_start(arena, Deadline::max());
    } else if (returns_) {
      has_returned_ = true;
      newcomer_.keep_down(arena, Clock::now() + start_timeout);
      arena.downs->lend(node_.name, order.id);
      start_unless_held(arena, node_, order.id);
    }
    return hit_nodes({node_});
  }

  // Its removal was asked for, and may be done whatever the answer was.
  Value partly_hit() const override {
    return newcomer_.old().id.empty() ? Value() : hit_nodes({node_});
  }

  Evidence verify(Arena& arena) override {
    const std::string response = refusal_.empty() ? "accepted" : refusal_;
    if (kind_ == "repeat")
      return {.holds = true, .text = node_.name + " was added again: " + response};
    if (kind_ == "transfer" && may_fail_)
      return {.holds = true, .text = "a transfer to " + node_.name + " was requested: " + response};
    if (kind_ == "shrink")
      return {.holds = true,
              .text = node_.name + " was asked to remove " + std::to_string(leaving_.size()) +
                      " others, and agreed to " + std::to_string(agreed_)};
    const Deadline deadline = Clock::now() + look_patience;
    if (kind_ == "transfer") {
      const Node leader = find_leader(arena, deadline);
      // Another one than it named may have won: one that is behind must not.
      return {.holds = leader.id != old_leader_, .text = leader.name + " leads"};
    }
    const std::vector<Member> members = members_of(arena, deadline);
    const std::string& old = newcomer_.old().id;
    const Member* now = member_on(members, node_.name);
    const bool gone = newcomer_.has_left(members);
    const std::string removed =
        node_.name + (gone ? ": member " + old + " is removed" : ": is still member " + old);
    if (kind_ == "remove") return {.holds = gone && now == nullptr, .text = removed};
    const bool joined = gone && now != nullptr && now->started;
    return {.holds = joined && now->learner == (kind_ == "learner"),
            .text = removed +
                    (joined ? ", joined as " + std::string(now->learner ? "learner " : "") + now->id
                            : ", and was not replaced")};
  }

  // A refusal is a response too.
  bool is_done(Arena& arena) override {
    if (!awaits_response_) return true;
    const Node leader = find_leader(arena, Clock::now() + look_patience);
    const Deadline deadline = Clock::now() + response_timeout;
    membership_of(arena).add_member(arena.cluster, leader, node_, false, deadline);
    awaits_response_ = left(deadline) < poll_interval;
    return !awaits_response_;
  }
  Nanos overtime() const override {
    return awaits_response_ ? ProgressWait::in_bare_majority : Nanos{0};
  }

  void heal(Arena& arena, Deadline deadline) override {
    if (kind_ == "shrink") return bring_back(arena, deadline);
    if (!repeated_.empty()) return remove_duplicate(arena, deadline);
    const std::string& old = newcomer_.old().id;
    if (kind_ == "transfer" || old.empty()) return;
    if (std::exchange(has_returned_, false)) newcomer_.keep_down(arena, deadline);
    const std::vector<Member> members = newcomer_.settled_members(arena, deadline);
    if (!newcomer_.has_left(members)) return newcomer_.let_run(arena);  // Nothing came of it.
    if (member_on(members, node_.name) == nullptr || newcomer_.is_kept_down(arena))
      newcomer_.join(arena, false, deadline);
    newcomer_.let_run(arena);  // A learner may have given up its start while it was cut off.
    newcomer_.promote(arena, deadline);
    await_start(arena, deadline);
  }

  Evidence verify_healed(Arena& arena) override {
    if (awaits_response_)
      return {.holds = true, .text = "further requests got no response", .code = change_unanswered};
    if (kind_ == "repeat") return {.holds = true, .text = "no second member is left"};
    if (kind_ == "transfer") return {.holds = true, .text = "nothing to heal"};
    if (kind_ == "shrink") {
      const std::vector<Member> members = agreed_members(arena, Clock::now() + look_patience);
      const bool all_stayed = std::all_of(leaving_.begin(), leaving_.end(), [&](const auto& each) {
        return !each.has_left(members);
      });
      const std::size_t absent = absent_learner_in(arena, members) == nullptr ? 0 : 1;
      return {.holds = members.size() == leaving_.size() + staying_ + absent,
              .text = std::to_string(members.size()) + " members; " +
                      (all_stayed ? "no member was removed" : "some had been removed"),
              .code = all_stayed ? members_kept : members_removed};
    }
    return newcomer_.is_member_again(arena);
  }

 private:
  static bool is_running(Life life) { return life == Life::running; }

  static Deadline at_least(Nanos time, Deadline deadline) {
    return std::max(deadline, Clock::now() + time);
  }

  // A node that was removed may still run.
  static Node pick_member(const Arena& arena, const std::string& target, Rng& rng,
                          Deadline deadline) {
    Node node = pick_one_node(arena, target, rng, deadline);
    if (target != "one" && target != "follower") return node;
    std::vector<Member> members = members_of(arena, deadline);
    if (member_on(members, node.name) != nullptr) return node;
    const std::string leader = find_leader(arena, deadline).name;
    std::erase_if(members, [&](const Member& it) { return it.node.empty() || it.node == leader; });
    return members.empty() ? node : arena.cluster.node(rng.pick(members).node);
  }

  // The evidence may be looked at only once, right after inject() or heal(). Another fault may
  // keep the node from starting, so a timeout is no error here.
  void await_start(Arena& arena, Deadline deadline) const {
    deadline = std::min(deadline, Clock::now() + arena.stretched(start_timeout));
    try {
      while (left(deadline) > Nanos{0} && is_running(arena.cluster.status(node_).life)) {
        const std::vector<Member> members = members_of(arena, deadline);
        const Member* member = member_on(members, node_.name);
        if (member == nullptr || member->started) return;
        std::this_thread::sleep_for(poll_interval);
      }
    } catch (const HarnessError&) { return; }  // No leader: the evidence will say so.
  }

  Value transfer(Arena& arena, const Order& order, Rng& rng, Deadline deadline) {
    const bool insists = every_ > Nanos{0};
    if (!insists) deadline = at_least(look_patience, deadline);  // It may have begun late.
    const Node leader = find_leader(arena, deadline);
    const std::string target = order.target == "leader" ? "follower" : order.target;
    std::vector<Node> nodes = pick_nodes(arena, target, rng, deadline, is_running);
    if (nodes.front().id == leader.id)
      nodes = pick_nodes(arena, "follower", rng, deadline, is_running);
    node_ = nodes.front();
    const std::vector<Member> members = members_of(arena, deadline);
    const Member* to = member_on(members, node_.name);
    if (to == nullptr) throw HarnessError(node_.name + " is not a member");
    old_leader_ = leader.id;
    if (may_fail_) {
      refusal_ = membership_of(arena).move_leader(arena.cluster, leader, *to,
                                                  Clock::now() + order_patience / 3);
      return hit_nodes({node_});
    }
    std::string why;
    do {
      const Nanos patience = insists ? order_patience : look_patience;
      why = membership_of(arena).move_leader(arena.cluster, leader, *to,
                                             std::min(deadline, Clock::now() + patience));
      std::this_thread::sleep_for(std::min(left(deadline), every_));
      // Whatever it answered last: an earlier request may have done it.
      if (insists && !still_leads(arena, leader)) return hit_nodes({node_});
    } while (insists && left(deadline) > Nanos{0});
    if (!why.empty()) throw HarnessError(why);
    return hit_nodes({node_});
  }

  Value repeat(Arena& arena, const Order& order, Rng& rng, Deadline deadline) {
    deadline = at_least(look_patience, deadline);
    node_ = pick_one_node(arena, order.target, rng, deadline);
    const std::vector<Member> members = members_of(arena, deadline);
    const Member* member = member_on(members, node_.name);
    if (member == nullptr || member->learner) throw HarnessError(node_.name + " is not a voter");
    HasMembership& membership = membership_of(arena);
    const Node leader = find_leader(arena, deadline);
    repeated_ = member->id;
    const Deadline quick = Clock::now() + response_timeout / 4;
    refusal_ = membership.add_member(arena.cluster, leader, node_, false, deadline);
    awaits_response_ = Clock::now() < std::min(quick, deadline);
    if (membership.can(MemberChange::learner))
      membership.promote_member(arena.cluster, leader, *member, deadline);
    return hit_nodes({node_});
  }

  // A system that lists a second member on the node has done as it was told. It must not stay.
  void remove_duplicate(Arena& arena, Deadline deadline) const {
    try_until(arena, deadline, node_.name + " is listed twice", [&](std::string& why) {
      // It needs no leader, or an outage would keep this fault in force and so excuse itself.
      std::vector<Member> members =
          agreed_members(arena, std::min(deadline, Clock::now() + election_timeout));
      if (std::erase_if(members, [&](const Member& it) { return it.id == repeated_; }) == 0)
        return true;  // It was replaced.
      const Member* duplicate = member_on(members, node_.name);
      if (duplicate == nullptr) return true;
      why = membership_of(arena).remove_member(arena.cluster, find_leader(arena, deadline),
                                               *duplicate,
                                               std::min(deadline, Clock::now() + look_patience));
      return false;
    });
  }

  static bool still_leads(Arena& arena, const Node& leader) {
    auto* primary = dynamic_cast<HasPrimary*>(&arena.system);
    const auto claim = primary == nullptr
                           ? std::nullopt
                           : primary->leadership_of(arena.group, arena.cluster, leader,
                                                    Clock::now() + order_patience);
    return claim && claim->leader == leader.name;
  }

  // What it says is true of itself: whoever leads may be cut off.
  Value shrink(Arena& arena, const Order& order, Rng& rng, Deadline deadline) {
    std::vector<Node> staying = pick_nodes(arena, order.target, rng, deadline, is_running);
    if (!keeps_target_) staying.resize(1);
    node_ = *std::find_if(staying.begin(), staying.end() - 1,
                          [&](const Node& node) { return still_leads(arena, node); });
    staying_ = staying.size();
    HasMembership& membership = membership_of(arena);
    const auto members = membership.members(arena.cluster, node_, Clock::now() + order_patience);
    if (!members) throw HarnessError(node_.name + " does not list the members");
    std::vector<Node> others;
    for (const Node& other : store_nodes(arena.system, arena.cluster)) {
      const Member* member = member_on(*members, other.name);
      if (member == nullptr || std::ranges::count(staying, other.id, &Node::id) > 0) continue;
      leaving_.emplace_back(arena, other, order.id, *member);
      others.push_back(other);
    }
    std::vector<std::jthread> askers;
    for (const Newcomer& each : leaving_)
      askers.emplace_back([this, &arena, &membership, &each] {
        try {
          if (membership
                  .remove_member(arena.cluster, node_, each.old(), Clock::now() + order_patience)
                  .empty())
            ++agreed_;
        } catch (const std::exception&) {}  // As good as no answer.
      });
    askers.clear();
    return hit_nodes(others);
  }

  // Whoever is gone for good: that is certain once a later change has succeeded. A leader may queue
  // the removals, so each one that shows is a reason to look again.
  void bring_back(Arena& arena, Deadline deadline) {
    std::vector<Newcomer*> open;
    std::map<const Newcomer*, std::size_t> known;
    for (Newcomer& each : leaving_) {
      open.push_back(&each);
      const auto list =
          membership_of(arena).members(arena.cluster, each.node(), Clock::now() + order_patience);
      known[&each] = list ? list->size() : 0;
    }
    // In the order of their removal, so that those who wait do not list the one that is emptied.
    std::ranges::stable_sort(open, std::greater{},
                             [&](const Newcomer* each) { return known.at(each); });
    while (!open.empty()) {
      await_write(arena, std::min(deadline, Clock::now() + change_timeout));
      const std::vector<Member> members = members_of(arena, deadline);
      const auto gone =
          std::ranges::find_if(open, [&](const Newcomer* each) { return each->has_left(members); });
      if (gone == open.end()) return;
      // One that has not learned of the removals could win an election with the empty node's vote.
      for (const Newcomer* each : open)
        if (each != *gone && each->has_left(members)) each->keep_down(arena, deadline);
      (*gone)->join(arena, false, deadline);
      open.erase(gone);
    }
  }

  static void await_write(const Arena& arena, Deadline deadline) {
    if (arena.asker == nullptr) return;
    const Nanos before = arena.asker->last_change();
    while (arena.asker->last_change() == before && left(deadline) > Nanos{0})
      std::this_thread::sleep_for(shortest_every);
  }

  Nanos every_;
  bool may_fail_;
  bool keeps_target_;
  bool returns_;
  bool has_returned_ = false;
  bool awaits_response_ = false;  // Of a repeat whose first request got one.
  std::string kind_;
  std::string repeated_;  // Of a repeat: the member's id.
  std::string refusal_;   // Of a request that may fail.
  Node node_;
  int old_leader_ = 0;
  Newcomer newcomer_;
  std::vector<Newcomer> leaving_;  // Of a shrink.
  std::size_t staying_ = 0;
  std::atomic<int> agreed_{0};  // To the removal of how many.
};

const Register<Fault, Membership> membership_registered;

}  // namespace
}  // namespace clew
