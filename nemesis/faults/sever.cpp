// sever: a connection ends in the middle of a long message, such as a snapshot.
//
// A partition shows as a timeout or a reset. Here the receiver gets no error, only too few bytes,
// as when the sender gives up or is killed.

#include <array>

#include "harness/capabilities/connection_reset.h"
#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Sever final : public Fault {
 public:
  static constexpr std::string_view name = "sever";
  static constexpr std::string_view summary =
      "closes one TCP connection in the middle of a long message, such as a snapshot";
  static constexpr std::array<OptionSpec, 1> options{{
      {"bytes", OptionSpec::Kind::number, "24000",
       "close the first connection that sends more than this many bytes without a response"},
  }};

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#7d2e68", .in_searches = true};
  }

  explicit Sever(const Options& given) : bytes_(given.number("bytes")) {
    if (bytes_ < 1 || bytes_ > 1'000'000'000)
      throw UsageError("bytes: must be between 1 and 1000000000");
  }

  std::vector<Need> needs() const override { return {Need::reset_connections}; }
  std::vector<std::string> targets() const override { return link_targets(); }
  bool in_all() const override { return false; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    network_ = dynamic_cast<ResetsConnections*>(&need_network(arena, "cut"));
    if (network_ == nullptr) throw HarnessError("connections cannot be closed on this cluster");
    id_ = order.id;
    const PickedLinks picked = pick_links(arena, order.target, rng, deadline);
    network_->sever(id_, picked.links, static_cast<std::uint32_t>(bytes_));
    return hit_links(arena, picked);
  }

  Evidence verify(Arena& /*arena*/) override {
    const bool severed = network_->has_severed(id_);
    return {.holds = severed,
            .text = (severed ? "a message was cut short after " : "no message was longer than ") +
                    std::to_string(bytes_) + " bytes"};
  }

  void heal(Arena& /*arena*/, Deadline /*deadline*/) override {
    if (network_ != nullptr) network_->stop_severing(id_);
  }

  Evidence verify_healed(Arena& /*arena*/) override {
    return {.holds = true, .text = "it closes no more connections"};
  }

 private:
  const std::int64_t bytes_;
  ResetsConnections* network_ = nullptr;
  std::string id_;
};

const Register<Fault, Sever> sever_registered;

}  // namespace
}  // namespace clew
