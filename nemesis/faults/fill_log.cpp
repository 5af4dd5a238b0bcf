// fill-log: writes one segment of the log, so that every node rotates its log file. A minute of
// load does not get that far. The requests are large CAS that fail, or else writes of one key, so
// the data does not grow.
// The fault counts as applied when they are done.

#include <algorithm>
#include <array>
#include <atomic>
#include <thread>

#include "harness/fault_state/flood_keys.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/systems/large_value.h"
#include "harness/util/nearest.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class FillLog final : public Fault {
 public:
  static constexpr std::string_view name = "fill-log";
  static constexpr std::string_view summary =
      "writes enough data for every node to start a new log file";
  static constexpr std::array<OptionSpec, 0> options{};

  static FaultEffects effects(const FaultRecord& /*record*/) { return {.clients_only = true}; }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#6a4f2a"}; }

  explicit FillLog(const Options& /*given*/) {}

  std::vector<std::string> targets() const override { return {"one", "leader", "follower"}; }
  bool in_all() const override { return false; }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    if (segment_of(system) == 0) return "the size of its log files is not known (log-segment)";
    const std::vector<std::string> operations = system.speaks();
    return contains(operations, "cas") || contains(operations, "write")
               ? ""
               : "it has no cas or write operation";
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const Node node = pick_one_node(arena, order.target, rng, deadline);
    wanted_ = segment_of(arena.system);
    deadline = Clock::now() + time_limit;
    std::array<std::jthread, writers> threads;
    for (std::jthread& thread : threads)
      thread = std::jthread([&] { write(arena, node, deadline); });
    return hit_nodes({node});
  }

  Evidence verify(Arena& /*arena*/) override {
    return {
        .holds = written_ >= wanted_,
        .text = std::to_string(written_) + " bytes for a log file of " + std::to_string(wanted_)};
  }
  void heal(Arena& /*arena*/, Deadline /*deadline*/) override {}
  Evidence verify_healed(Arena& /*arena*/) override { return {.holds = true, .text = "it ended"}; }

 private:
  // More in flight would delay the heartbeats.
  static constexpr std::size_t writers = 8, value_size = 64'000;
  static constexpr Nanos time_limit = std::chrono::seconds(5), timeout = std::chrono::seconds(1);

  static std::size_t segment_of(const System& system) { return system.facts().log_segment; }

  void write(const Arena& arena, const Node& node, Deadline deadline) try {
    const std::size_t size = std::min(value_size, arena.system.largest_value());
    const bool has_cas = contains(arena.system.speaks(), "cas");
    std::unique_ptr<Client> client;
    while (written_ < wanted_ && Clock::now() < deadline) {
      if (!client) client = arena.system.connect(arena.cluster, node);
      if (!client) return;
      const Value value = large_value(++sent_, size);  // No key holds it.
      const auto response =
          client->invoke({.f = has_cas ? "cas" : "write",
                          .key = flood_key(0),
                          .value = has_cas ? Value(Value::List{value, value}) : value},
                         std::min(deadline, Clock::now() + timeout));
      if (has_cas ? response.error == compare_failed : response.kind == Kind::ok) {
        written_ += has_cas ? 2 * size : size;
      } else {
        client.reset();
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
      }
    }
  } catch (const std::exception&) { return; }  // The evidence shows how far it got.

  std::size_t wanted_ = 0;
  std::atomic<std::size_t> written_{0};
  std::atomic<std::int64_t> sent_{0};
};

const Register<Fault, FillLog> fill_log_registered;

}  // namespace
}  // namespace clew
