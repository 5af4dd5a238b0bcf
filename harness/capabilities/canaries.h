#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/op.h"

namespace clew {

// Keys that only the fault `canary` uses. Nothing overwrites them by chance, so an experiment shows
// a lost write under any load. Each has a number. Thread-safe.
class Canaries {
 public:
  enum class Use : std::uint8_t {
    create,
    change,
    read,
    chase,  // A write, a read, and if there is one a CAS that expects the written value.
    race    // A write, and then several changes that must not all start from its value.
  };

  virtual ~Canaries() = default;
  // New ones for a round: one for each kind of write, or only one for a plain write.
  virtual std::vector<std::size_t> add_each_kind(const std::string& round) = 0;
  virtual std::size_t add_plain(const std::string& round) = 0;
  // None if the run has no large values.
  virtual std::vector<std::size_t> add_large(const std::string& round) = 0;
  // Those of the round that some operation was made for.
  virtual std::vector<std::size_t> used_in(const std::string& round) const = 0;
  virtual bool has_key(const std::string& key) const = 0;
  // To be sent in this order. Each call has new values, so no write is ever sent twice.
  virtual std::vector<Op> operations(std::size_t canary, Use use) = 0;
};

// Optional interface of a Workload.
class HasCanaries {
 public:
  virtual ~HasCanaries() = default;
  virtual Canaries* canaries() = 0;  // Null if its options rule them out.
};

}  // namespace clew
