#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/op.h"

namespace clew::testing {

// The history of a correct store of registers with revisions, in the order of a recorder: some
// completions come late. Keys retire, are read again now and then, and are all read at the end.
class SimulatedRun {
 public:
  static constexpr int clients = 6;
  static constexpr Nanos tick = std::chrono::milliseconds(10);

  SimulatedRun(std::uint64_t seed, int operations) : random_(seed) {
    for (int client = 0; client < clients; ++client) seats_.push_back({.process = client});
    while (invoked_ < operations) step(below(clients), true);
    for (std::size_t client = 0; client < seats_.size(); ++client)
      while (seats_[client].stage != Stage::idle) step(client, false);
    final_reads = now_ += tick;
    for (const auto& [key, value] : std::map(values_)) {
      invoke(0, {.f = "read", .key = key});
      while (seats_[0].stage != Stage::idle) step(0, false);
    }
  }

  // Faults at random times. The store does not notice them.
  std::vector<FaultRecord> faults() {
    std::vector<FaultRecord> all;
    for (int i = 1; i <= 5; ++i) {
      const Nanos at = tick * static_cast<int>(below(static_cast<std::size_t>(final_reads / tick)));
      const Nanos end = std::min(at + tick * static_cast<int>(below(200)), final_reads - tick);
      all.push_back({.id = "kill#" + std::to_string(i),
                     .fault = "kill",
                     .target = "one",
                     .due = at,
                     .applied = at,
                     .healing = end,
                     .healed = end,
                     .hit = Value::object({{"nodes", Value::List{"n1"}}}),
                     .verified = true,
                     .verified_healed = true});
    }
    return all;
  }

  std::vector<Op> ops;
  Nanos final_reads{};

 private:
  enum class Stage : std::uint8_t { idle, sent, applied, answered };
  struct Seat {
    std::int64_t process = 0;
    Stage stage = Stage::idle;
    Op op{};
  };

  std::size_t below(std::size_t limit) { return random_() % limit; }

  void record(Op op) {
    op.index = std::ssize(ops);
    ops.push_back(std::move(op));
  }

  void invoke(std::size_t client, Op op) {
    Seat& seat = seats_[client];
    op.time = now_ += tick;
    op.process = seat.process;
    op.node = "n" + std::to_string(client % 3 + 1);
    record(seat.op = std::move(op));
    seat.stage = Stage::sent;
    ++invoked_;
  }

  Op random_operation() {
    const std::size_t newest = static_cast<std::size_t>(invoked_) / 20 + 2;
    if (below(10) == 0) return {.f = "read", .key = "k" + std::to_string(below(newest))};
    const std::string key = "k" + std::to_string(newest - below(3));
    switch (below(5)) {
      case 0: return {.f = "cas", .key = key, .value = Value::List{values_[key], invoked_}};
      case 1:
      case 2: return {.f = "write", .key = key, .value = invoked_};
      default: return {.f = "read", .key = key};
    }
  }

  void apply(Op& op, bool may_fail) {
    Value& value = values_[op.key];
    op.kind = Kind::fail;
    if (may_fail && below(20) == 0) {
      op.error = "no leader";
    } else if (op.f == "cas" && op.value.as_list()[0] != value) {
      op.error = compare_failed;
    } else {
      op.kind = Kind::ok;
      if (op.f == "read") op.value = value;
      value = op.f == "cas" ? op.value.as_list()[1] : op.value;
      op.revision = revision_ += op.f == "read" ? 0 : 1;
    }
    if (!may_fail || op.f == "read" || below(25) != 0) return;
    op.kind = Kind::info;
    op.error = "timeout";
    op.revision = 0;
  }

  void step(std::size_t client, bool may_fail) {
    Seat& seat = seats_[client];
    switch (seat.stage) {
      case Stage::idle: return invoke(client, random_operation());
      case Stage::sent:
        apply(seat.op, may_fail);
        seat.stage = Stage::applied;
        return;
      case Stage::applied:
        seat.op.time = now_ += tick * static_cast<int>(below(2));  // Some times are equal.
        seat.stage = Stage::answered;
        return;
      case Stage::answered: break;
    }
    record(seat.op);
    if (seat.op.kind == Kind::info) seat.process += clients;
    seat.stage = Stage::idle;
  }

  std::mt19937_64 random_;
  std::vector<Seat> seats_;
  std::map<std::string, Value> values_;
  std::int64_t invoked_ = 0, revision_ = 1;
  Nanos now_{};
};

}  // namespace clew::testing
