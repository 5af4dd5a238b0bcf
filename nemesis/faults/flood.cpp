// flood: extra clients write as fast as they can, so that logs grow and a node that is away needs a
// snapshot. Their keys are their own, and their writes are not in the history.

#include <algorithm>
#include <array>
#include <atomic>
#include <thread>

#include "harness/error.h"
#include "harness/fault_state/flood_keys.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/systems/large_value.h"
#include "harness/util/nearest.h"
#include "harness/util/polling.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos flood_timeout = std::chrono::milliseconds(700);
constexpr Nanos flood_backoff = std::chrono::milliseconds(50);
// The first writers also leave a large value, so that a snapshot takes several frames and writes.
constexpr std::int64_t most_flood_writers = 1000, large_flood_values = 2, paced_writers = 24;
constexpr std::size_t large_flood_value = 32'000;
constexpr std::int64_t most_flood_megabytes = 1000, bulk_writers = 4;
constexpr Nanos longest_bulk_load = std::chrono::seconds(20);

class Flood final : public Fault {
 public:
  static constexpr std::string_view name = "flood";
  static constexpr std::string_view summary =
      "adds clients that write as fast as they can, so that logs grow and a lagging node needs a "
      "snapshot";
  static constexpr std::array<OptionSpec, 2> options{{
      {"writers", OptionSpec::Kind::number, "0",
       "the number of extra clients; default: 128 for a system that batches requests, otherwise 4; "
       "in the simulator, 24 slow ones"},
      {"megabytes", OptionSpec::Kind::number, "0",
       "write this many megabytes to new keys and then stop, so that snapshots are large"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.clients_only = true, .floods = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#c2366f",
            .helper = FaultUses::Helper::always,
            .in_swarm = true,
            .in_sweep = true,
            .loads = 1};
  }

  explicit Flood(const Options& given)
      : writers_(given.number("writers")), megabytes_(given.number("megabytes")) {
    if (megabytes_ < 0 || megabytes_ > most_flood_megabytes)
      throw UsageError("megabytes: must be between 0 and 1000");
    if (writers_ < 0 || writers_ > most_flood_writers)
      throw UsageError("writers: must be between 0 and 1000");
  }

  std::vector<std::string> targets() const override { return node_targets(); }
  bool in_all() const override { return false; }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    return contains(system.speaks(), "write") ? "" : "it has no write operation";
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const std::vector<Node> nodes =
        with_clients(arena, pick_nodes(arena, order.target, rng, deadline));
    const std::int64_t usual = megabytes_ > 0                    ? bulk_writers
                               : is_paced_                       ? paced_writers
                               : arena.system.batches_requests() ? 128
                                                                 : 4;
    for (std::int64_t i = 0; i < (writers_ > 0 ? writers_ : usual); ++i)
      threads_.emplace_back(
          [this, arena, i, node = nodes[static_cast<std::size_t>(i) % nodes.size()]](
              const std::stop_token& stop) { write(arena, node, i, stop); });
    return hit_nodes(nodes);
  }

  Evidence verify(Arena& /*arena*/) override {
    return {.holds = written_ > 0, .text = std::to_string(written_) + " extra writes"};
  }
  bool is_done(Arena& arena) override { return !lacks_data(arena); }
  Nanos overtime() const override { return megabytes_ > 0 ? longest_bulk_load : Nanos{0}; }
  void heal(Arena& /*arena*/, Deadline /*deadline*/) override {
    for (std::jthread& thread : threads_) thread.request_stop();
    threads_.clear();
  }
  Evidence verify_healed(Arena& /*arena*/) override { return {.holds = true, .text = "it ended"}; }

 private:
  static std::size_t size_of_bulk_value(const Arena& arena) {
    return std::min(large_flood_value, arena.system.largest_value());
  }
  bool lacks_data(const Arena& arena) const {
    return written_ * static_cast<std::int64_t>(size_of_bulk_value(arena)) < megabytes_ * 1'000'000;
  }

  void write(const Arena& arena, const Node& node, std::int64_t writer,
             const std::stop_token& stop) {
    std::unique_ptr<Client> client;
    bool is_large =
        writer < large_flood_values && arena.system.largest_value() >= large_flood_value;
    for (std::int64_t value = 1; !stop.stop_requested(); ++value) {
      Op op{.f = "write", .key = flood_key(writer), .value = value};
      if (megabytes_ > 0) {
        if (!lacks_data(arena)) return;
        op.key = flood_key((value + 1) * most_flood_writers + writer);
        op.value = large_value(value, size_of_bulk_value(arena));
      } else if (is_large) {
        op.key = flood_key(most_flood_writers + writer);
        op.value = large_value(value, large_flood_value);
      }
      Kind outcome = Kind::info;
      try {
        if (!client) client = arena.system.connect(arena.cluster, node);
        outcome = client->invoke(op, Clock::now() + flood_timeout).kind;
      } catch (const std::exception&) { outcome = Kind::info; }
      is_large = is_large && outcome == Kind::fail;
      if (outcome == Kind::info) client.reset();
      if (outcome == Kind::ok) ++written_;
      if (outcome != Kind::ok || is_paced_) sleep_for(flood_backoff, stop);
    }
  }

  const std::int64_t writers_, megabytes_;
  // Computing takes no virtual time, so nothing else would limit a flood in the simulator.
  const bool is_paced_ = writers_ == 0 && megabytes_ == 0 && routine_slowdown > 1;
  std::atomic<std::int64_t> written_{0};
  std::vector<std::jthread> threads_;  // Last: they end before the rest goes.
};

const Register<Fault, Flood> flood_registered;

}  // namespace
}  // namespace clew
