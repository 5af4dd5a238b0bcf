#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/clock.h"

namespace clew::sim {

// Hashes all that the guests do, node by node, so that two runs can be compared.
class Trace {
 public:
  explicit Trace(int nodes) : hashes_(static_cast<std::size_t>(nodes) + 1) {}

  void add(int node, std::uint64_t value) {
    std::uint64_t& hash = hashes_[static_cast<std::size_t>(node)];
    hash = (hash ^ value) * 0x9e37'79b9'7f4a'7c15;
    hash ^= hash >> 29U;
  }
  void add(int node, std::string_view bytes);
  void advance_to(Nanos now) {
    while (now >= next_checkpoint_) add_checkpoint();
  }

  std::string digest() const;  // Of everything so far.
  // One at each multiple of the interval: four hexadecimal digits a node, the clients first.
  const std::vector<std::string>& checkpoints() const { return checkpoints_; }
  Nanos interval() const { return interval_; }  // It doubles as the run grows.

 private:
  void add_checkpoint();

  std::vector<std::uint64_t> hashes_;
  std::vector<std::string> checkpoints_{};
  Nanos interval_ = std::chrono::milliseconds(50), next_checkpoint_ = interval_;
};

}  // namespace clew::sim
