#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/value.h"

namespace clew::messaging {

// Numbers values from 0 in order of appearance. Unlike Values it keeps no copy of them, since
// every message is a new one: an integer takes about 20 bytes.
class ValueNumbers {
 public:
  std::uint32_t number(const Value& value);
  std::string json(std::uint32_t number) const;  // As canonical_json().

 private:
  std::size_t first_slot(std::uint64_t hash) const;
  void grow();

  std::vector<std::uint64_t> hashes_;  // By number. An integer is its own hash.
  std::vector<std::string> texts_;     // Likewise; empty or missing for an integer.
  std::vector<std::uint32_t> slots_;   // Open addressing: a number + 1, or 0 if free.
};

}  // namespace clew::messaging
