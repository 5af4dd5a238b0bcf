// connection: one direction of one TCP connection is held, delayed or reset.
//
// Servers often have several connections to a peer, such as for heartbeats and for entries. A fault
// of the whole link keeps their messages in order; this one lets them overtake each other.

#include <array>

#include "harness/capabilities/simulated_faults.h"
#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class ConnectionFault final : public Fault {
 public:
  static constexpr std::string_view name = "connection";
  static constexpr std::string_view summary =
      "holds or delays one direction of one TCP connection between two nodes, or resets that "
      "connection, while their other connections work. It needs --cluster sim";
  static constexpr std::array<OptionSpec, 3> options{{
      {"skip", OptionSpec::Kind::number, "0",
       "let this many writes on the target links pass, and hit the connection of the next one"},
      {"delay", OptionSpec::Kind::duration, "200ms",
       "for delay: how late the connection's data arrives"},
      {"all", OptionSpec::Kind::flag, "",
       "hit every connection that is open on the target links; those that open later work. With "
       "hold, the lab can do this too"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.spares_new_connections = true};
  }
  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#2a6496", .in_searches = true};
  }

  explicit ConnectionFault(const Options& given)
      : skip_(given.number("skip")), delay_(given.duration("delay")), hits_all_(given.flag("all")) {
    if (skip_ < 0 || skip_ > 1'000'000) throw UsageError("skip: must be between 0 and 1000000");
  }

  std::vector<Need> needs() const override {
    return {hits_all_ ? Need::reset_connections : Need::single_connections};
  }
  std::vector<std::string> kinds() const override { return {"hold", "delay", "reset"}; }
  std::vector<std::string> targets() const override { return link_targets(); }
  bool in_all() const override { return false; }

  Parameters draw(const std::string& kind, double strength, Rng& rng) const override {
    Parameters parameters{{"skip", std::to_string(rng.below(4))}};
    if (kind == "delay")
      parameters.emplace_back("delay",
                              std::to_string(1 + static_cast<int>(strength * 1500)) + "ms");
    return parameters;
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    using enum ConnectionTrouble::Kind;
    network_ = dynamic_cast<DisturbsOneConnection*>(&need_network(arena, "held"));
    if (network_ == nullptr) throw EnvironmentError("this cluster cannot single out a connection");
    id_ = order.id;
    const PickedLinks picked = pick_links(arena, order.target, rng, deadline);
    const auto kind = order.kind == "reset" ? reset : order.kind == "delay" ? delay : hold;
    network_->disturb(id_, picked.links, {kind, delay_, static_cast<int>(skip_), hits_all_});
    return hit_links(arena, picked);
  }

  Evidence verify(Arena& /*arena*/) override {
    const std::string victim = network_->disturbed(id_);
    return {.holds = !victim.empty(),
            .text = victim.empty() ? "too little was sent" : "the connection from " + victim};
  }

  void heal(Arena& /*arena*/, Deadline /*deadline*/) override {
    if (network_ != nullptr) network_->stop_disturbing(id_);
  }

  Evidence verify_healed(Arena& /*arena*/) override {
    const bool is_over = network_ == nullptr || network_->disturbed(id_).empty();
    return {.holds = is_over,
            .text = is_over ? "it disturbs no connection" : "it is still in force"};
  }

 private:
  const std::int64_t skip_;
  const Nanos delay_;
  const bool hits_all_;
  DisturbsOneConnection* network_ = nullptr;
  std::string id_;
};

const Register<Fault, ConnectionFault> connection_fault_registered;

}  // namespace
}  // namespace clew
