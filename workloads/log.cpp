// log: producers append records to a few logs and consumers follow them, as in Jepsen's Kafka test.

#include "checkers/messaging/log.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "checkers/oracles/stall_limit.h"
#include "harness/util/excerpt.h"
#include "workloads/fixed_keys.h"
#include "workloads/with_stats.h"
#include "workloads/workload.h"

namespace clew {
namespace {

// Keeps malformed responses out of the history, where a send without a result would repeat its
// value as if that were the offset.
class LogClient final : public Client {
 public:
  explicit LogClient(std::unique_ptr<Client> client) : client_(std::move(client)) {}

  Completion invoke(const Op& op, Deadline deadline) override {
    Completion done = client_->invoke(op, deadline);
    if (done.kind != Kind::ok) return done;
    if (op.f == "poll" && done.value.is_nil()) done.value = Value::List{};  // No such log yet.
    if (op.f == "send" && !is_log_offset(done.value))
      return Completion::info("the response is not an offset: " + excerpt(to_json(done.value)));
    if (op.f == "poll" && !is_record_list(done.value))
      return Completion::fail("the response is not [[offset, value], ...]: " +
                              excerpt(to_json(done.value)));
    return done;
  }
  void lift_read_timeout() override { client_->lift_read_timeout(); }

 private:
  const std::unique_ptr<Client> client_;
};

// Moves `position` past the records of a poll. False if none was new.
bool advance_consumer(std::int64_t& position, const Op& completion) {
  if (completion.kind != Kind::ok || !is_record_list(completion.value)) return false;
  const std::int64_t before = position;
  for (const Value& record : completion.value.as_list())
    position = std::max(position, record.as_list()[0].as_int() + 1);
  return position > before;
}

// The clients of a node share one consumer, so that the history has each record once for each node.
class LogLoad final : public Generator {
 public:
  explicit LogLoad(std::vector<std::string> keys) : keys_(std::move(keys)) {}

  Next next(const Context& context) override {
    const auto [group, key, need] = next_fixed_key(keys_, context);
    if (need == KeyDemand::Need::write ||
        (need == KeyDemand::Need::any && !context.reads_only && context.rng.chance(0.5)))
      return send(key);
    std::int64_t from = positions_[{std::string(context.node), key}];
    // Only a second read shows that a new leader has rewritten the end of the log.
    if (context.rng.chance(0.05)) from -= std::min(from, context.rng.between(1, 32));
    return Op{.f = "poll", .key = key, .value = from};
  }
  void update(const Op& invocation, const Op& completion) override {
    advance_consumer(positions_[{invocation.node, invocation.key}], completion);
  }

  Op send(const std::string& key) { return {.f = "send", .key = key, .value = ++last_value_}; }
  const std::vector<std::string>& keys() const { return keys_; }

 private:
  const std::vector<std::string> keys_;
  std::int64_t last_value_ = 0;
  std::map<std::pair<std::string, std::string>, std::int64_t> positions_;  // By node and key.
};

// Sends a marker, and reads from 0 until it is past that: an empty poll alone may be due to a
// lagging high watermark. Each try to send follows a successful poll, because the run repeats a
// key's requests until one succeeds, and a repeated send would be a duplicate.
class FinalLogRead final : public KeyReader {
 public:
  FinalLogRead(std::string key, LogLoad& load) : key_(std::move(key)), load_(load) {}

  Op next() override {
    return sends_next_ ? load_.send(key_) : Op{.f = "poll", .key = key_, .value = position_};
  }
  Status update(const Op& invocation, const Op& completion) override {
    sends_next_ = false;
    if (completion.kind != Kind::ok) return Status::stalled;
    if (invocation.f == "send") {
      marker_ = completion.value.as_int();
      position_ = 0;
      return Status::progressed;
    }
    sends_next_ = !marker_;
    if (advance_consumer(position_, completion)) return Status::progressed;
    return marker_ && position_ > *marker_ ? Status::done : Status::stalled;
  }

 private:
  const std::string key_;
  LogLoad& load_;
  bool sends_next_ = false;
  std::optional<std::int64_t> marker_;  // Its offset.
  std::int64_t position_ = 0;
};

class LogWorkload final : public Workload {
 public:
  static constexpr std::string_view name = "log";
  static constexpr std::string_view summary =
      "clients send records to logs and poll them, as in Kafka. No record may be lost, duplicated, "
      "reordered or skipped";
  static constexpr std::array<OptionSpec, 2> options{{
      {"keys", OptionSpec::Kind::number, "4", "the number of logs"},
      {"allow-unseen", OptionSpec::Kind::flag, "",
       "in a history from Jepsen or Maelstrom, accept records at the end of a log that no client "
       "polled"},
  }};

  explicit LogWorkload(const Options& given)
      : load_(fixed_keys("log", given)), allow_unseen_(given.flag("allow-unseen")) {}

  std::vector<Verb> verbs() const override {
    return {{.name = "poll", .shows = true}, {.name = "send", .changes = true}};
  }
  std::unique_ptr<Client> adapt(std::unique_ptr<Client> client) const override {
    return std::make_unique<LogClient>(std::move(client));
  }
  Gen load() override { return borrow(load_); }
  Gen final_reads() override {
    std::vector<std::unique_ptr<KeyReader>> readers;
    for (const std::string& key : load_.keys())
      readers.push_back(std::make_unique<FinalLogRead>(key, load_));
    return read_each_key(std::move(readers), stall_limit);
  }
  std::vector<std::unique_ptr<Checker>> checkers() const override {
    return with_stats(log_checker(allow_unseen_), {"crash", "debug-topic-partitions"});
  }

 private:
  LogLoad load_;
  const bool allow_unseen_;
};

const Register<Workload, LogWorkload> log_workload_registered;

}  // namespace
}  // namespace clew
