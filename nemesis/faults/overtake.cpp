// overtake: the last messages of a connection arrive after those of the one that replaces it.
//
// TCP hides reordered and duplicated frames. Only across connections does a server see an old
// message after a newer one, or the same message twice.

#include <array>

#include "harness/capabilities/connection_reset.h"
#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/parameters.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Overtake final : public Fault {
 public:
  static constexpr std::string_view name = "overtake";
  static constexpr std::string_view summary =
      "resets TCP connections at the sender, and delivers their last messages at the heal, after "
      "newer messages of the connections that replaced them";
  static constexpr std::array<OptionSpec, 1> options{{
      {"within", OptionSpec::Kind::duration, "1s",
       "hit the connections that send data within this time"},
  }};

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#2f7f8f", .in_searches = true, .delays = 2};
  }

  explicit Overtake(const Options& given)
      : within_(duration_of_at_least(given, "within", std::chrono::milliseconds(1))) {}

  std::vector<Need> needs() const override { return {Need::reset_connections}; }
  std::vector<std::string> targets() const override { return link_targets(); }
  bool in_all() const override { return false; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    network_ = dynamic_cast<ResetsConnections*>(&need_network(arena, "held"));
    if (network_ == nullptr) throw HarnessError("connections cannot be reset on this cluster");
    id_ = order.id;
    const PickedLinks picked = pick_links(arena, order.target, rng, deadline);
    network_->strand(id_, picked.links, Clock::now() + within_);
    return hit_links(arena, picked);
  }

  Evidence verify(Arena& /*arena*/) override {
    const std::size_t connections = network_->stranded(id_);
    return {.holds = connections > 0,
            .text = "connections whose last data is kept: " + std::to_string(connections)};
  }

  void heal(Arena& /*arena*/, Deadline /*deadline*/) override {
    if (network_ != nullptr) network_->deliver_stranded(id_);
  }

  Evidence verify_healed(Arena& arena) override {
    const Evidence kept = verify(arena);
    return {.holds = !kept.holds, .text = kept.text};
  }

 private:
  const Nanos within_;
  ResetsConnections* network_ = nullptr;
  std::string id_;
};

const Register<Fault, Overtake> overtake_registered;

}  // namespace
}  // namespace clew
