// churn: large transactions create and delete thousands of keys. A store that keeps old versions
// restores, copies and compacts them in batches, and a minute of load does not fill the first one.
// The writes are not in the history; the comparison of replicas covers them.

#include <algorithm>
#include <array>
#include <atomic>
#include <thread>

#include "harness/error.h"
#include "harness/fault_state/flood_keys.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/util/nearest.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class Churn final : public Fault {
 public:
  static constexpr std::string_view name = "churn";
  static constexpr std::string_view summary =
      "creates and deletes thousands of keys in large transactions, so that the store has many old "
      "versions";
  static constexpr std::array<OptionSpec, 1> options{{
      {"keys", OptionSpec::Kind::number, "0",
       "the number of keys; default: enough for their versions to exceed the system's "
       "version-batch, usually about 5500"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.clients_only = true, .floods = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#9c4a1a"}; }

  explicit Churn(const Options& given) : keys_(given.number("keys")) {
    if (keys_ < 0 || keys_ > 1'000'000) throw UsageError("keys: must be between 0 and 1000000");
  }

  std::vector<std::string> targets() const override { return {"one", "leader", "follower"}; }
  bool in_all() const override { return false; }
  std::string why_not(const System& system, const std::string& /*kind*/) const override {
    return contains(system.speaks(), "transact") ? "" : "it has no transact operation";
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const Node node = pick_one_node(arena, order.target, rng, deadline);
    if (keys_ == 0) keys_ = keys_for(arena.system);
    running_ = writers;
    for (std::int64_t i = 0; i < writers; ++i)
      threads_.emplace_back([this, arena, node, i](const std::stop_token& stop) {
        write(arena, node, i, stop);
        --running_;
      });
    return hit_nodes({node});
  }

  Evidence verify(Arena& /*arena*/) override {
    return {.holds = deleted_ == keys_,
            .text = std::to_string(deleted_) + " of " + std::to_string(keys_) +
                    " keys were created and deleted"};
  }
  bool is_done(Arena& /*arena*/) override { return running_ == 0; }
  Nanos overtime() const override { return std::chrono::seconds(3); }

  void heal(Arena& /*arena*/, Deadline /*deadline*/) override {
    for (std::jthread& thread : threads_) thread.request_stop();
    threads_.clear();
  }
  Evidence verify_healed(Arena& /*arena*/) override { return {.holds = true, .text = "it ended"}; }

 private:
  static constexpr std::int64_t writers = 8, batch = 100;  // etcd takes 128 steps.
  static constexpr Nanos timeout = std::chrono::seconds(1);

  // Each leaves two versions.
  static std::int64_t keys_for(const System& system) {
    return system.facts().version_batch * 11 / 20 + 1;
  }

  static Op transaction(std::int64_t from, std::int64_t to, bool puts) {
    Value::List steps;
    for (std::int64_t key = from; key < to; ++key)
      steps.emplace_back(puts ? Value::List{"put", std::to_string(key), key}
                              : Value::List{"delete", std::to_string(key)});
    return {.f = "transact",
            .key = std::string(flood_prefix),
            .value = Value::object(
                {{"if", Value::List{}}, {"then", std::move(steps)}, {"else", Value::List{}}})};
  }

  // All puts come first, so that the end of a batch falls between a put and its delete.
  // A writer gives up at its first failure, which the evidence shows.
  void write(const Arena& arena, const Node& node, std::int64_t writer,
             const std::stop_token& stop) try {
    const std::unique_ptr<Client> client = arena.system.connect(arena.cluster, node);
    for (const bool puts : {true, false})
      for (std::int64_t from = writer * batch; from < keys_; from += writers * batch) {
        const std::int64_t to = std::min(from + batch, keys_);
        if (!client || stop.stop_requested() ||
            client->invoke(transaction(from, to, puts), Clock::now() + timeout).kind != Kind::ok)
          return;
        if (!puts) deleted_ += to - from;
      }
  } catch (const std::exception&) { return; }

  std::int64_t keys_;
  std::atomic<std::int64_t> deleted_{0}, running_{0};
  std::vector<std::jthread> threads_;  // Last: they end before the rest goes.
};

const Register<Fault, Churn> churn_registered;

}  // namespace
}  // namespace clew
