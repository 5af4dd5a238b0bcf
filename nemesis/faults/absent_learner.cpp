// absent-learner: adds a learner that never starts, in place of the last such one.
//
// These membership changes take milliseconds and alter no quorum, so they fit into a scenario about
// something else. The learner stays after the heal: the checks between rounds then show a node that
// has lost it, or that counts it as a voter.

#include "harness/capabilities/absent_learner.h"

#include <array>
#include <thread>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/members.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class AbsentLearner final : public Fault {
 public:
  static constexpr std::string_view name = "absent-learner";
  static constexpr std::string_view summary =
      "adds a learner (a member without a vote) that never starts, and removes the one that it "
      "added before. The learner stays after the heal";
  static constexpr std::array<OptionSpec, 0> options{};

  static FaultEffects effects(const FaultRecord& /*record*/) { return {}; }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#86407f"}; }

  explicit AbsentLearner(const Options& /*given*/) {}

  std::vector<Need> needs() const override { return {Need::unused_addresses}; }
  std::vector<std::string> targets() const override { return {"one", "leader", "follower"}; }
  bool in_all() const override { return false; }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    return system.facts().tolerates_absent_learner
               ? ""
               : "it needs learners, and in a TOML file verified = true";
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const auto* network = dynamic_cast<const HasUnusedAddresses*>(&arena.cluster);
    const std::optional<Node> absent =
        network == nullptr ? std::nullopt : network->absent_node(rng);
    if (!absent) throw HarnessError("this cluster has no unused address");
    const Node via = pick_one_node(arena, order.target, rng, deadline);
    evidence_ = replace(arena, via, *absent);
    return hit_nodes({via});
  }

  Evidence verify(Arena& /*arena*/) override { return evidence_; }
  void heal(Arena& /*arena*/, Deadline /*deadline*/) override {}
  Evidence verify_healed(Arena& /*arena*/) override {
    return {.holds = true, .text = "the learner stays until the next member is added"};
  }

 private:
  // No request is repeated: the scenario may have cut the leader off on purpose.
  static Evidence replace(const Arena& arena, const Node& via, const Node& absent) {
    const auto timeout = [] { return Clock::now() + std::chrono::milliseconds(400); };
    HasMembership& membership = membership_of(arena);
    const auto members = membership.members(arena.cluster, via, timeout());
    if (!members) return {.text = via.name + " does not list the members"};
    std::string done;
    if (const Member* last = absent_learner_in(arena, *members)) {
      const std::string why = membership.remove_member(arena.cluster, via, *last, timeout());
      if (!why.empty()) return {.text = "the removal of " + last->id + " is unconfirmed: " + why};
      done = "learner " + last->id + " was removed; ";
      // etcd responds a little before its Raft layer accepts the next change.
      std::this_thread::sleep_for(std::chrono::milliseconds(25));
    }
    const std::string why = membership.add_member(arena.cluster, via, absent, true, timeout());
    return {.holds = why.empty() || !done.empty(),
            .text = done + "a learner at " + absent.address +
                    (why.empty() ? " was added" : " is unconfirmed: " + why)};
  }

  Evidence evidence_;
};

const Register<Fault, AbsentLearner> absent_learner_registered;

}  // namespace
}  // namespace clew
