#pragma once

#include <cstdint>
#include <vector>

#include "checkers/model.h"

namespace clew {

// Hashes of configurations that led nowhere. It may forget some, and a collision only makes the
// search miss an order.
class DeadEnds {
 public:
  bool contains(std::uint64_t hash) const { return slots_[place(hash)] == hash; }
  void add(std::uint64_t hash) {
    if (++recent_ > slots_.size() / 2 && slots_.size() < max_slots) grow();
    slots_[place(hash)] = hash;
  }
  // The search has moved on, so newer entries may replace the present ones.
  void age() { recent_ = 0; }
  std::size_t bytes() const { return slots_.size() * sizeof(std::uint64_t); }

 private:
  static constexpr std::size_t max_slots = std::size_t{1} << 21;

  std::size_t place(std::uint64_t hash) const { return hash & (slots_.size() - 1); }
  void grow() {
    std::vector<std::uint64_t> old(4 * slots_.size());
    old.swap(slots_);
    for (const std::uint64_t slot : old) slots_[place(slot)] = slot;
  }

  std::vector<std::uint64_t> slots_ = std::vector<std::uint64_t>(256);
  std::size_t recent_ = 0;
};

}  // namespace clew
