// total-queue: what goes into a queue comes out at least once, in any order.

#include "checkers/messaging/total_queue.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checkers/oracles/stall_limit.h"
#include "harness/error.h"
#include "workloads/fixed_keys.h"
#include "workloads/with_stats.h"
#include "workloads/workload.h"

namespace clew {
namespace {

// Keeps a backlog in each queue: an empty one has nothing to lose, and a long one is slow to drain.
class BacklogLoad final : public Generator {
 public:
  explicit BacklogLoad(std::vector<std::string> keys) : keys_(std::move(keys)) {}

  Next next(const Context& context) override {
    constexpr std::int64_t backlog = 30;
    const std::string key = next_fixed_key(keys_, context).key;  // Both operations write.
    if (context.rng.chance(queues_[key].length < backlog ? 0.65 : 0.35))
      return Op{.f = "enqueue", .key = key, .value = ++last_element_};
    return Op{.f = "dequeue", .key = key};
  }

  void update(const Op& invocation, const Op& completion) override {
    if (completion.kind != Kind::ok) return;
    Queue& queue = queues_[invocation.key];
    if (invocation.f == "enqueue") {
      ++queue.length;
      if (!queue.early.erase(invocation.value.as_int()))
        queue.owed.insert(invocation.value.as_int());
      return;
    }
    queue.length = completion.value.is_nil() ? 0 : std::max<std::int64_t>(queue.length - 1, 0);
    if (completion.value.is_int() && !queue.owed.erase(completion.value.as_int()))
      queue.early.insert(completion.value.as_int());
  }

  bool owes_elements(const std::string& key) const { return !queues_.at(key).owed.empty(); }
  const std::vector<std::string>& keys() const { return keys_; }

 private:
  struct Queue {
    std::int64_t length = 0;         // An estimate.
    std::set<std::int64_t> owed{};   // Acknowledged, and not yet delivered.
    std::set<std::int64_t> early{};  // Delivered while they were not owed.
  };

  const std::vector<std::string> keys_;
  std::int64_t last_element_ = 0;
  std::map<std::string, Queue> queues_;
};

// Dequeues until the queue is empty. While an element is missing, it must stay so for `wait`.
class PatientDrain final : public KeyReader {
 public:
  PatientDrain(std::string key, BacklogLoad& load, Nanos wait)
      : key_(std::move(key)), load_(load), wait_(wait) {}

  Op next() override { return {.f = "dequeue", .key = key_}; }
  Status update(const Op& invocation, const Op& completion) override {
    if (completion.kind != Kind::ok) return Status::stalled;
    load_.update(invocation, completion);
    if (!completion.value.is_nil()) {
      empty_since_.reset();
      return Status::progressed;
    }
    if (!empty_since_) empty_since_ = completion.time;
    return load_.owes_elements(key_) && invocation.time - *empty_since_ < wait_ ? Status::stalled
                                                                                : Status::done;
  }

 private:
  const std::string key_;
  BacklogLoad& load_;
  const Nanos wait_;
  std::optional<Nanos> empty_since_;
};

class TotalQueueWorkload final : public Workload {
 public:
  static constexpr std::string_view name = "total-queue";
  static constexpr std::string_view summary =
      "clients enqueue and dequeue elements. Each must be dequeued at least once, in any order";
  static constexpr std::array<OptionSpec, 2> options{{
      {"keys", OptionSpec::Kind::number, "4", "the number of queues"},
      {"requeue-wait", OptionSpec::Kind::duration, "30s",
       "how long a drained queue must stay empty before a missing element counts as lost"},
  }};

  explicit TotalQueueWorkload(const Options& given)
      : load_(fixed_keys("queue", given)), requeue_wait_(given.duration("requeue-wait")) {
    if (requeue_wait_ < Nanos{0} || requeue_wait_ > std::chrono::hours(1))
      throw UsageError("--requeue-wait: must be between 0s and 1h");
  }

  std::vector<Verb> verbs() const override {
    return {{.name = "dequeue", .shows = true, .changes = true},
            {.name = "enqueue", .changes = true}};
  }
  Gen load() override { return borrow(load_); }
  Gen final_reads() override {
    std::vector<std::unique_ptr<KeyReader>> readers;
    for (const std::string& key : load_.keys())
      readers.push_back(std::make_unique<PatientDrain>(key, load_, requeue_wait_));
    return read_each_key(std::move(readers), stall_limit + requeue_wait_);
  }
  std::vector<std::unique_ptr<Checker>> checkers() const override {
    return with_stats(total_queue_checker(requeue_wait_), {"dequeue", "drain"});
  }

 private:
  BacklogLoad load_;
  const Nanos requeue_wait_;
};

const Register<Workload, TotalQueueWorkload> total_queue_workload_registered;

}  // namespace
}  // namespace clew
