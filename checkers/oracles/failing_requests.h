#pragma once

#include <compare>
#include <cstddef>
#include <string>

#include "harness/clock.h"

namespace clew {

// Some of a run's requests. An empty member stands for any.
struct RequestClass {
  std::string node{}, group{}, f{};

  bool overlaps(const RequestClass& other) const {
    const auto agree = [](const std::string& first, const std::string& second) {
      return first.empty() || second.empty() || first == second;
    };
    return agree(node, other.node) && agree(group, other.group) && agree(f, other.f);
  }
  auto operator<=>(const RequestClass&) const = default;
};

// Requests that kept failing without a fault, for longer than a recovery may take.
struct FailingRequests {
  RequestClass requests{};
  std::size_t errors = 0, tries = 0;
  std::string error{};  // The last one.
  Nanos first_error{}, last_error{};
  Nanos quiet_since{};  // The begin of the quiet period of the last error.
};

// A run goes on a little beyond the proof, since the final check may place a fault's times apart
// from those that the run knew.
inline constexpr Nanos spare_time = std::chrono::seconds(4);
inline constexpr std::size_t least_errors = 10, spare_errors = 2;
// Fewer errors do not make a run go on. Nor do requests that the load has stopped sending.
inline constexpr std::size_t suspicious_errors = 3;
inline constexpr Nanos longest_pause_of_load = std::chrono::seconds(20);

}  // namespace clew
