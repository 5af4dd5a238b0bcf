// quorum: leaves a bare majority connected, so that each of its members is needed. It stays until a
// write succeeds. A spare member hides one that never catches up or never votes.
//
//   commit    the majority has the leader, which must replicate to the target
//   election  it lacks the leader, so the target must vote

#include <algorithm>
#include <array>
#include <set>
#include <thread>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/roles.h"
#include "nemesis/election.h"
#include "nemesis/members.h"
#include "nemesis/progress_wait.h"
#include "nemesis/shapes.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

// A leader that is handing over may name none. Any connected majority must make progress, so the
// running node that the others follow will do.
Node leader_or_followed(const Arena& arena, Deadline deadline) try {
  return find_leader(arena, deadline);
} catch (const HarnessError&) {
  constexpr Nanos status_timeout = std::chrono::milliseconds(100);
  auto& primary = dynamic_cast<HasPrimary&>(arena.system);
  std::multiset<std::string> named;
  std::vector<Node> responding;
  for (const Node& node : arena.cluster.nodes())
    if (const auto claim = primary.leadership_of(arena.group, arena.cluster, node,
                                                 Clock::now() + status_timeout)) {
      named.insert(claim->leader);
      responding.push_back(node);
    }
  for (const Node& node : responding)
    if (2 * (named.count(node.name) + 1) > replicas_of(arena).size()) return node;
  throw;
}

class Quorum final : public Fault {
 public:
  static constexpr std::string_view name = "quorum";
  static constexpr std::string_view summary =
      "leaves only a bare majority connected, which includes the target, so that each of its nodes "
      "is needed. A write must then succeed";
  static constexpr std::array<OptionSpec, 4> options{{
      {"of-voters", OptionSpec::Kind::flag, "",
       "count the majority among the current voters; up to two nodes may be removed members or "
       "learners"},
      {"bridge", OptionSpec::Kind::flag, "",
       "for election: the old leader can still reach one member of the majority, which votes only "
       "once that leader has stepped down"},
      {"sole-candidate", OptionSpec::Kind::flag, "",
       "for election: the rest of the majority first misses a write, so in Raft only the target "
       "can win"},
      {"responds-within", OptionSpec::Kind::duration, "900ms",
       "with sole-candidate: give up if the target has not responded after this long"},
  }};

  static FaultEffects effects(const FaultRecord& record) {
    const bool elects = record.kind == "election";
    return {.partial_network = true,
            .needs_voter = elects,
            .observes_only = !elects,
            .needs_fast_links = true};
  }

  static FaultUses uses(const FaultRecord& record) {
    return {.colour = "#50609e",
            .helper = FaultUses::Helper::unless_faults_are_named,
            .in_swarm = record.kind == "election",
            .swarm_target = "one",
            .helper_min_nodes = 3,
            .needs_own_round = true};
  }

  explicit Quorum(const Options& given)
      : of_voters_(given.flag("of-voters")),
        bridge_(given.flag("bridge")),
        sole_candidate_(given.flag("sole-candidate")),
        responds_within_(given.duration("responds-within")) {}

  std::vector<std::string> kinds() const override { return {"commit", "election"}; }
  std::vector<std::string> targets() const override { return {"one", "follower", "minority"}; }
  std::vector<Need> needs() const override { return {Need::hold_links}; }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    if (std::string why = why_no_elections(system); !why.empty()) return why;
    if (of_voters_ && dynamic_cast<const HasMembership*>(&system) == nullptr)
      return "it does not list its members";
    return system.facts().leader_holds_no_data ? "its data has other quorums than its leader" : "";
  }
  std::string why_not_on(std::size_t nodes) const override {
    const std::size_t least = of_voters_ ? 5 : 3;
    return nodes < least ? "it needs at least " + std::to_string(least) + " nodes" : "";
  }
  bool in_all() const override { return false; }  // Beside other faults nothing is demanded.

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    id_ = order.id;
    const std::size_t nodes = store_nodes(arena.system, arena.cluster).size();
    const Node leader = leader_or_followed(arena, deadline);
    const bool keeps_leader = order.kind != "election";
    std::vector<Node> followers = candidates(arena, order, leader, rng, deadline);
    const std::vector<Node> replicas = replicas_of(arena);
    const auto has_no_replica = [&](const Node& node) {
      return std::ranges::count(replicas, node.id, &Node::id) == 0;
    };
    std::erase_if(followers, has_no_replica);
    const std::size_t voters =
        of_voters_ ? keep_voters(followers, arena, deadline) : replicas.size();
    const std::size_t needed = voters / 2 + (keeps_leader ? 0 : 1);
    if (followers.size() < needed) throw HarnessError("too few nodes are running");
    followers.resize(needed);

    std::vector<int> majority;
    if (keeps_leader) majority.push_back(leader.id);
    for (const Node& follower : followers) majority.push_back(follower.id);
    // The group may need the other nodes for something else than votes, such as its metadata.
    for (const Node& node : store_nodes(arena.system, arena.cluster))
      if (has_no_replica(node)) majority.insert(majority.begin(), node.id);
    cut_ = cut_off(static_cast<int>(nodes), majority);
    if (bridge_) {
      std::erase(cut_.links, std::pair(leader.id, majority.back()));
      std::erase(cut_.links, std::pair(majority.back(), leader.id));
    }
    if (sole_candidate_ && !keeps_leader) put_first_ahead(arena, followers);
    hold(arena, cut_);
    Value::Object hit{{"nodes", *hit_nodes(followers).find("nodes")},
                      {"leader", leader.name},
                      {"views", views_of(arena, cut_)}};
    if (keeps_leader) followers.push_back(leader);
    if (of_voters_) hit.emplace_back("majority", hit_nodes(followers));
    return Value::object(std::move(hit));
  }

  Evidence verify(Arena& arena) override {
    const std::size_t held = links_held(arena);
    return {.holds = held == cut_.links.size(),
            .text = std::to_string(held) + " links are held" + candidacy_};
  }

  bool is_done(Arena& arena) override { return progress_.is_over(arena); }
  Nanos overtime() const override { return ProgressWait::in_bare_majority; }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    if (!id_.empty()) need_network(arena, "held").remove(id_);
  }

  Evidence verify_healed(Arena& /*arena*/) override {
    return {.holds = true, .text = "it holds no link"};
  }

 private:
  // Held, not dropped: afterwards the others need not wait for TCP to retransmit.
  void hold(const Arena& arena, const Cut& cut) const {
    LinkMatrix links(static_cast<int>(arena.cluster.nodes().size()));
    for (const auto& [from, to] : cut.links) links.at(from, to).hold = true;
    need_network(arena, "held").overlay(id_, links);
  }

  // With the others of the majority away, a write cannot commit without the first.
  void put_first_ahead(const Arena& arena, const std::vector<Node>& majority) {
    await_status(arena, majority.front(), Clock::now() + responds_within_);
    std::vector<int> others;
    for (std::size_t i = 1; i < majority.size(); ++i) others.push_back(majority[i].id);
    hold(arena, cut_off(static_cast<int>(store_nodes(arena.system, arena.cluster).size()), others));
    const Deadline deadline = Clock::now() + responds_within_;
    ProgressWait write;
    while (!write.is_over(arena) && left(deadline) > Nanos{0})
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    candidacy_ = "; " + majority.front().name +
                 (write.is_over(arena) ? " has a write that its voters lack" : " may not be ahead");
  }

  // The running followers: first those of the target, then the others.
  static std::vector<Node> candidates(const Arena& arena, const Order& order, const Node& leader,
                                      Rng& rng, Deadline deadline) {
    const auto is_running = [](Life life) { return life == Life::running; };
    const std::vector<Node> target = pick_nodes(arena, order.target, rng, deadline, is_running);
    std::vector<Node> all = pick_nodes(arena, "all", rng, deadline, is_running);
    std::erase_if(all, [&](const Node& node) { return node.id == leader.id; });
    rng.shuffle(all);
    std::stable_partition(all.begin(), all.end(), [&](const Node& node) {
      return std::ranges::count(target, node.id, &Node::id) > 0;
    });
    return all;
  }

  // Returns the number of all voters.
  static std::size_t keep_voters(std::vector<Node>& nodes, const Arena& arena, Deadline deadline) {
    std::vector<Member> voters = members_of(arena, deadline);
    std::erase_if(voters, [](const Member& member) { return member.learner; });
    std::erase_if(nodes, [&](const Node& node) { return member_on(voters, node.name) == nullptr; });
    return voters.size();
  }

  std::size_t links_held(const Arena& arena) const {
    const LinkMatrix links = need_network(arena, "held").in_force();
    return static_cast<std::size_t>(std::ranges::count_if(
        cut_.links, [&](const auto& link) { return links.at(link.first, link.second).hold; }));
  }

  const bool of_voters_, bridge_, sole_candidate_;
  const Nanos responds_within_;
  std::string candidacy_;  // Evidence of sole-candidate.
  std::string id_;
  Cut cut_;
  ProgressWait progress_;
};

const Register<Fault, Quorum> quorum_registered;

}  // namespace
}  // namespace clew
