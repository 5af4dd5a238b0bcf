#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/generator.h"

namespace clew {

// What the clients of the register workload ask, and of others with independent keys, so that
// mistakes show while the run goes on:
//
//   - Keys are in use for a while, and then given up: nobody writes them again, so what was
//     written last stays to be seen. Each is read once more through every node, and now and then
//     for the rest of the run.
//   - When no change is acknowledged for a moment, as while a leader is gone, half of the keys in
//     use are given up at once: the next write would cover one that was lost. The others stay in
//     use: one that is done twice shows only where another one came between. Most reads then ask
//     for what was acknowledged last: a new leader that misses anything misses that.
//   - After a crash, no key in use is written until it has been read.
//   - A key whose writes keep failing stays in use, so that the liveness check can decide.
//   - A key is given up, too, when a write of it stays unknown while a later one was acknowledged:
//     if it is applied a second time, nothing covers that.
//   - Some writes go to cold keys, each in its turn. A member that skips a few entries of its log
//     is right again a moment later about the keys in use; about these it stays wrong for seconds.
//   - Of a node's clients one is always free to read. A leader that was cut off acknowledges no
//     write any more, and whoever waits for one does not see that it still answers, with the past.
//   - Now and then a value is large, so that snapshots, batches and slow links matter: up to what
//     the system takes, and ever more rarely, since its disks keep them all.
//   - A change that is not answered in a multiple of the usual time is given up as unknown, so that
//     clients are there when the cluster goes on.
//   - A store with several groups also gets the operations that its run demands for each.
class RegisterLoad final : public Generator {
 public:
  struct Mix {  // Weights.
    std::uint64_t read = 0, write = 0, cas = 0;
  };
  struct Settings {
    std::size_t keys = 1;          // In use at a time.
    std::int64_t ops_per_key = 1;  // Then it is given up.
    Mix mix{};
    std::size_t largest_value = 0;  // In bytes; 0: all are numbers.
    std::int64_t cold_keys = 0;
    std::optional<std::int64_t> writers{};  // Of each node; its other clients only read.
    // What other workloads do to a key: `seen` is the latest answer about it, nil at first, and no
    // two calls get one number. Empty: writes and swaps.
    std::function<Op(const Value& seen, std::int64_t number, Rng& rng)> change{};
    Op look{.f = "read"};       // Shows what a key holds.
    bool looks_change = false;  // It takes something away, so it hangs as any change does.
    std::string key_prefix = "k";
    std::int64_t patient_writers = 0;  // Of each node: they do not give up early.
    bool reaches_groups = false;       // See ReachesGroups.
  };

  explicit RegisterLoad(const Settings& settings);
  void allow_large(std::size_t bytes) { settings_.largest_value = bytes; }
  void limit_routine_values(std::size_t bytes) { largest_routine_value_ = bytes; }
  // Some CAS then expect a present key to be absent, or an absent one to have a value.
  void compare_with_absence() { compares_with_absence_ = true; }
  void use_unusual_values() { uses_unusual_values_ = true; }
  void leave_out_cas() { settings_.mix.write += std::exchange(settings_.mix.cas, 0); }
  void see_crash() { has_crashed_ = true; }  // From any thread.
  bool has_large_values() const;
  std::size_t largest_routine_value() const;  // 0 if all are small.
  const Mix& mix() const { return settings_.mix; }

  Next next(const Context& context) override;
  void update(const Op& invocation, const Op& completion) override;
  Nanos patience(int worker) const override;

  // Once it is over: each key is looked at once by whoever is free, then the latest ones through
  // every node.
  Gen final_reads() const;
  std::vector<Op> reads_of_all_keys() const;

  std::int64_t keys_used() const { return next_key_; }
  static std::string key_name(std::int64_t number) { return "k" + std::to_string(number); }

 private:
  struct Key {
    std::string name{};
    std::int64_t given = 0;  // Operations so far.
    Value seen{};            // The last value anybody was seen to read or write.
    Nanos changed{};         // When the change that was acknowledged last had been invoked.
    int failed_writes = 0;   // In a row, each after a change of another key at that node.
    std::int64_t changes_at_failure = 0;
    bool awaits_read = false;  // Since a crash.
    Nanos last_read{};         // Of a group's key: when it was last read for that reason.
  };
  struct Place {                       // A node.
    std::map<int, bool> changing{};    // By worker: whether it asked for a change last.
    std::deque<std::string> unread{};  // Keys that were given up and not read here since.
    int timeouts = 0;                  // Of changes, in a row.
  };

  bool is_change(const Op& op) const {
    return op.f != settings_.look.f || op.value != settings_.look.value;
  }
  std::string name_of(std::int64_t key) const { return settings_.key_prefix + std::to_string(key); }
  Op look_at(std::string key) const;
  std::vector<Op> looks(std::int64_t first, std::int64_t end) const;
  Place& sit_down(const Context& context);
  bool may_change(const Place& place, const Context& context) const;
  std::optional<std::string> old_key(Place& place, Rng& rng) const;
  std::optional<Op> group_operation(bool may_change, const Context& context);
  Key* key_in_use(const std::string& name);
  void read_everywhere(const std::string& key);
  std::optional<Op> cold_operation(bool may_change, Rng& rng);
  std::int64_t cold_keys_used() const;
  Op operation_on(Key& key, bool may_change, const Context& context);
  Value fresh_value(const Key& key, const Context& context);
  Value small_value() const;
  void give_up(Key& key);
  Nanos patience_at(const Place& place) const;
  void learn_of(Key& key, const Op& invocation, const Op& completion);
  void learn_time(Place& place, Nanos took, bool answered);

  Settings settings_;
  std::size_t largest_routine_value_ = SIZE_MAX;
  bool compares_with_absence_ = false, uses_unusual_values_ = false;
  std::vector<Key> keys_{};
  std::map<std::string, Key> group_keys_{};             // By name; all that were used.
  std::map<std::string, Place, std::less<>> places_{};  // By node.
  std::map<int, Place*> seats_{};                       // By worker.
  std::int64_t next_key_ = 0;
  std::int64_t last_value_ = 0;  // Of all keys: a value tells its write in the whole run.
  std::int64_t cold_writes_ = 0;
  std::int64_t changes_ = 0;       // That were acknowledged.
  std::string changed_last_{};     // The key of the change that was acknowledged last.
  std::string changed_last_at_{};  // Its node.
  std::atomic<bool> has_crashed_{false};
  Nanos last_crash_{};
  Nanos next_large_{};                    // When a value may be large again.
  std::optional<Nanos> waiting_since_{};  // For any change to be answered.
  Nanos usual_{};                         // What a change takes, about.
};

}  // namespace clew
