#include "checkers/messaging/log_history.h"

#include <algorithm>
#include <limits>
#include <set>
#include <unordered_map>

#include "checkers/messaging/log.h"
#include "checkers/messaging/log_steps.h"
#include "harness/io/consumer_moves.h"
#include "harness/util/check.h"
#include "harness/util/excerpt.h"

namespace clew::messaging {
namespace {

using namespace std::string_view_literals;

void expect(bool holds, const Op& op, const char* what) {
  if (!holds) reject(op, std::string("needs ") + what + ", not " + excerpt(to_text(op.value), 60));
}

template <class Item>
std::uint32_t next_place(const std::vector<Item>& items) {
  CLEW_CHECK(items.size() < std::numeric_limits<std::uint32_t>::max());
  return static_cast<std::uint32_t>(items.size());
}

class LogReader {
 public:
  explicit LogReader(const Requests& requests) : requests_(requests) {}

  LogHistory read(Anomalies& anomalies) {
    Requests::Buffer buffer;
    for (std::uint32_t at = 0; at < requests_.size(); ++at) {
      if (anomalies.must_stop_soon()) return {};
      const Exchange exchange = requests_.exchange(at, buffer);
      const Op& op = *exchange.invocation;
      if (op.f == "send"sv || op.f == "poll"sv || op.f == "txn"sv)
        read_operation(exchange);
      else if (op.f == "assign"sv || op.f == "subscribe"sv)
        read_assignment(exchange);
      else if (op.f == "crash"sv)
        consumer_of(op).positions.clear();
      else if (op.f != "debug-topic-partitions"sv)
        reject(op,
               "is no operation of a log, which has send, poll, txn, assign, subscribe and crash");
    }
    mark_committed();
    return std::move(out_);
  }

 private:
  struct Position {
    std::uint32_t poll = 0;         // The last one with records.
    std::size_t unknown_polls = 0;  // Of its consumer, at that time.
  };
  using Positions = std::map<std::string, Position>;  // By key.
  struct Consumer {
    Positions positions{};
    bool subscribed = false;        // A rebalance may then move it between operations.
    bool moves_unrecorded = false;  // Also within one, and the history would not say so.
    std::size_t unknown_polls = 0;  // Each may have moved it forward.
  };

  // A process that goes on after an `info` is still the same consumer.
  Consumer& consumer_of(const Op& op) { return consumers_[requests_.client(op.process)]; }

  void read_operation(const Exchange& exchange) {
    const Op& op = *exchange.invocation;
    const bool has_steps = op.f == "txn"sv || (op.key.empty() && op.value.is_list());
    if (std::exchange(knows_notation_, true) && has_steps != out_.is_jepsens)
      reject(op, "differs in notation from earlier events; use lists of steps in all or in none");
    out_.is_jepsens = has_steps;
    if (has_steps) return read_steps(exchange);
    if (op.f == "send"sv)
      return add_send(exchange, op.key, op.value,
                      exchange.ok() ? &exchange.completion->value : nullptr);
    expect(is_log_offset(op.value), op, "the offset to read from");
    if (!exchange.ok()) return;
    static const Value no_records = Value::List{};
    const Value& records = exchange.completion->value;
    add_poll(*exchange.completion, {.request = exchange.request, .from = op.value.as_int()}, op.key,
             records.is_nil() ? no_records : records);
  }

  void read_assignment(const Exchange& exchange) {
    const Op& op = *exchange.invocation;
    expect(op.value.is_list() || op.value.is_nil(), op, "a list of keys");
    if (exchange.outcome() == Kind::fail) return;
    Consumer& consumer = consumer_of(op);
    consumer.subscribed = op.f == "subscribe"sv || (consumer.subscribed && !exchange.ok());
    consumer.moves_unrecorded = !exchange.ok() || exchange.completion->error == rebalanced;
    out_.has_subscriptions |= consumer.subscribed;
    Positions kept;
    if (!consumer.subscribed && exchange.ok() && exchange.completion->error != sought_beginning &&
        op.value.is_list())
      for (const Value& key : op.value.as_list())
        kept.insert(consumer.positions.extract(key_name(key)));
    consumer.positions = std::move(kept);
  }

  void read_steps(const Exchange& exchange) {
    const Op& op = *exchange.invocation;
    expect(op.value.is_list(), op, "a list of steps");
    const Value::List& steps = op.value.as_list();
    // An aborted transaction may still tell what its polls returned.
    const bool has_results =
        exchange.ok() || (exchange.completion != nullptr && exchange.completion->value.is_list());
    const Op& response = has_results ? *exchange.completion : op;
    expect(response.value.is_list() && response.value.as_list().size() >= steps.size(), response,
           "a result for each step");
    Consumer& consumer = consumer_of(op);
    Positions before = exchange.ok() ? Positions() : consumer.positions;
    for (std::size_t i = 0; i < response.value.as_list().size(); ++i) {
      const Value& result = response.value.as_list()[i];
      if (i >= steps.size() || is_poll_step(steps[i])) {
        read_poll_step(exchange, response, result, consumer);
        continue;
      }
      expect(is_send_step(steps[i]), op, "steps such as [:send key value] and [:poll]");
      read_send_step(exchange, response, steps[i].as_list(), result);
    }
    if (!exchange.ok()) consumer.positions = std::move(before);  // An abort rewinds the consumer.
    if (exchange.outcome() == Kind::info && std::ranges::any_of(steps, is_poll_step))
      ++consumer.unknown_polls;
    if (consumer.subscribed) consumer.positions.clear();
  }

  void read_send_step(const Exchange& exchange, const Op& response, const Value::List& step,
                      const Value& result) {
    constexpr const char* form =
        "[:send key [offset value]] with the key and value of its invocation";
    const std::string key = key_name(step[1]);
    expect(is_send_step(result) && key_name(result.as_list()[1]) == key, response, form);
    const Value& record = result.as_list()[2];
    if (record == step[2]) return add_send(exchange, key, step[2], nullptr);
    expect(record.is_list() && record.as_list().size() == 2 && record.as_list()[1] == step[2],
           response, form);
    const Value& offset = record.as_list()[0];
    add_send(exchange, key, step[2], offset.is_nil() ? nullptr : &offset);
  }

  void read_poll_step(const Exchange& exchange, const Op& response, const Value& result,
                      Consumer& consumer) {
    constexpr const char* form = "[:poll {key [[offset value] ...]}]";
    expect(is_poll_step(result), response, form);
    if (exchange.ok() && result.as_list().size() == 1) {
      ++out_.missing_results;
      ++consumer.unknown_polls;
    }
    const bool may_rebalance =
        consumer.subscribed &&
        (consumer.moves_unrecorded || !exchange.ok() || response.error == rebalanced);
    if (&response == exchange.invocation || result.as_list().size() == 1 ||
        result.as_list()[1].is_nil())
      return;
    expect(result.as_list()[1].is_object(), response, form);
    for (const auto& [key, records] : result.as_list()[1].as_object()) {
      if (records.is_nil() || (records.is_list() && records.as_list().empty())) continue;
      const std::vector<Poll>& polls = out_.logs[key].polls;
      Poll poll{.request = exchange.request};
      if (const auto last = consumer.positions.find(key); last != consumer.positions.end()) {
        poll.previous = last->second.poll;
        poll.may_skip = last->second.unknown_polls != consumer.unknown_polls;
        poll.from = polls[last->second.poll].records.back().offset + 1;
      }
      if (!may_rebalance) consumer.positions[key] = {next_place(polls), consumer.unknown_polls};
      add_poll(response, poll, key, records);
    }
  }

  void add_send(const Exchange& exchange, const std::string& key, const Value& value,
                const Value* offset) {
    expect(!value.is_nil(), *exchange.invocation, "a value");
    Log& log = out_.logs[key];
    Send send{.request = exchange.request,
              .process = exchange.invocation->process,
              .message = message_of(log, value)};
    if (offset != nullptr) {
      expect(is_log_offset(*offset), *exchange.completion, "an offset from 0 up as its result");
      send.offset = offset->as_int();
    }
    Message& message = log.messages[send.message];
    if (!message.send || log.sends[*message.send].request.outcome() == Kind::fail)
      message.send = next_place(log.sends);
    else if (exchange.outcome() != Kind::fail)
      reject(*exchange.invocation, "repeats the value " + log.value_text(send.message) +
                                       "; send each value to a log only once");
    log.sends.push_back(send);
  }

  void add_poll(const Op& response, Poll poll, const std::string& key, const Value& records) {
    expect(is_record_list(records), response, "records as [[offset value] ...]");
    Log& log = out_.logs[key];
    std::vector<Record>& block = block_for(records.as_list().size());
    for (const Value& record : records.as_list()) {
      const std::uint32_t message = message_of(log, record.as_list()[1]);
      block.push_back({record.as_list()[0].as_int(), message});
      if (poll.request.ok()) log.messages[message].last_poll = next_place(log.polls);
    }
    poll.records = std::span(block).last(records.as_list().size());
    log.polls.push_back(poll);
  }

  // One that takes `count` more records without moving.
  std::vector<Record>& block_for(std::size_t count) {
    constexpr std::size_t block_records = 4096;
    auto& blocks = out_.record_blocks;
    if (blocks.empty() || blocks.back().size() + count > blocks.back().capacity())
      blocks.emplace_back().reserve(std::max(block_records, count));
    return blocks.back();
  }

  static std::uint32_t message_of(Log& log, const Value& value) {
    const std::uint32_t message = log.values.number(value);
    if (message == log.messages.size()) log.messages.emplace_back();
    return message;
  }

  void mark_committed() {
    std::set<std::uint32_t> observed;
    for (const auto& [key, log] : out_.logs)
      for (const Send& send : log.sends)
        if (send.request.outcome() == Kind::info && log.messages[send.message].last_poll)
          observed.insert(send.request.at());
    for (auto& [key, log] : out_.logs)
      for (Send& send : log.sends)
        send.committed = send.request.ok() || observed.contains(send.request.at());
  }

  const Requests& requests_;
  LogHistory out_;
  bool knows_notation_ = false;
  std::unordered_map<std::int64_t, Consumer> consumers_;  // By client.
};

std::string poll_text(const Log& log, const Poll& poll, Offset near) {
  const auto& all = poll.records;
  auto at = std::ranges::find(all, near, &Record::offset);
  if (at == all.end())
    at = std::ranges::find_if(all, [&](const Record& it) { return it.offset > near; });
  std::string text =
      poll.from && !poll.previous ? "poll from " + std::to_string(*poll.from) : "poll";
  if (at == all.end()) return text + (all.empty() ? " -> nothing" : " -> ...");
  text += at == all.begin() ? " -> [" : " -> ... [";
  text += std::to_string(at->offset) + " " + log.value_text(at->message);
  return text + (at + 1 == all.end() ? "]" : "] ...");
}

}  // namespace

Witness Log::witness(const Send& send) const {
  std::string text = "send " + value_text(send.message);
  if (send.offset) text += " -> offset " + std::to_string(*send.offset);
  return {send.request, send.request.outcome() == Kind::fail ? text + ": failed" : text};
}

Witness Log::witness(const Poll& poll, Offset near) const {
  return {poll.request, [this, &poll, near] { return poll_text(*this, poll, near); }};
}

std::string Log::text(const Record& record) const {
  return value_text(record.message) + " at offset " + std::to_string(record.offset);
}

std::string Log::value_text(std::uint32_t message) const {
  return excerpt(values.json(message), 40);
}

LogHistory read_log_history(const Requests& requests, Anomalies& anomalies) {
  return LogReader(requests).read(anomalies);
}

}  // namespace clew::messaging
