#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "harness/fault_record.h"
#include "harness/history.h"

namespace clew {

// A write that did not fail.
struct KeyWrite {
  const Op* request = nullptr;  // Null for the initial value of a register.
  Nanos invoked = Nanos::min();
  Nanos ended = never;  // Its response or timeout.
  Nanos acknowledged = never;
  Nanos done = never;           // It had certainly taken effect by then: acknowledged, or seen.
  bool seen_elsewhere = false;  // Through another node than its own.
  // Of a register: each CAS is a child of the write that it replaced. Places in a walk of that
  // tree.
  std::size_t root = 0, enter = 0, leave = 0;
  std::string_view served_by{};  // If its client went on to another node.
};

// A successful read, or the comparison of a successful CAS.
struct KeyRead {
  const Op* request = nullptr;
  const Op* response = nullptr;
  Nanos returned{};
  std::vector<std::size_t> sources{};  // The writes whose values it returned, ascending.
  std::int64_t count = 0;              // Of a counter, in increments.
  Nanos newest = Nanos::min();         // The invocation of the latest write that it shows.

  const std::string& server() const {
    return response == nullptr || response->served_by.empty() ? request->node : response->served_by;
  }
};

// Which writes of one key each read shows or misses.
class KeyReads {
 public:
  // `other`: reads do not identify writes, because of the model or because values repeat.
  enum class Shape : std::uint8_t { other, cell, list, set, counter };
  enum class Sight : std::uint8_t { shows, misses, neither };

  // `invocations` are positions in `history`; `model` is that of the checker.
  KeyReads(const History& history, std::span<const std::size_t> invocations,
           std::string_view model);

  Shape shape() const { return shape_; }
  const std::vector<KeyWrite>& writes() const { return writes_; }  // By invocation.
  const std::vector<KeyRead>& reads() const { return reads_; }     // By invocation.

  // A read misses a write if it began after the write was done and returned a state without it.
  // Not for counters.
  Sight sight(const KeyRead& read, std::size_t write) const;

 private:
  bool find_sources();
  bool find_counts();
  void number_tree(const std::vector<std::vector<std::size_t>>& children,
                   std::span<const std::size_t> roots);

  Shape shape_ = Shape::other;
  std::vector<KeyWrite> writes_;
  std::vector<KeyRead> reads_;
};

}  // namespace clew
