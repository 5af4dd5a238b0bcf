#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "checkers/transactions/transactions.h"
#include "harness/op.h"

namespace clew::txn {

using Id = std::uint32_t;
inline constexpr Id none = std::numeric_limits<Id>::max();

// A key or a value. Integers below `first_name` stand for themselves; the rest are numbered.
using Token = std::int64_t;
inline constexpr Token first_name = Token{1} << 62;

struct Txn {
  std::int64_t index = 0;  // Of its invocation.
  std::int64_t process = 0;
  Nanos invoked{}, completed = Nanos::max();
  Id first_step = 0, end_step = 0;
  Id previous = none;      // The last ok transaction of its process.
  std::uint16_t node = 0;  // Into TxnHistory::nodes.
  Kind outcome = Kind::info;
};

struct MicroOp {
  Id txn = 0, key = 0;
  Id item = none;  // Of a write its Element. Of a read its Version; none if the result is unknown.
  bool write = false;
};

// A value of one key that was written or read.
struct Element {
  Token value = 0;
  Id version = none;  // The first that ends in it.
};

// What a read returned, as a node of its key's prefix tree: reads that agree share their storage.
// The root is the empty key, and a register's value is a list of one element.
struct Version {
  Token value = 0;
  Id element = none, parent = none;
  Id child = none;  // The first.
};

struct KeyEntry {
  Token name = 0;
  Id root = 0;
};

// A history of transactions in flat arrays, about 150 bytes a transaction.
struct TxnHistory {
  Datatype datatype = Datatype::list_append;
  std::vector<Txn> txns{};
  std::vector<MicroOp> steps{};
  std::vector<Element> elements{};
  std::vector<Version> versions{};
  std::vector<KeyEntry> keys{};
  std::vector<Id> acknowledged{};    // The ok transactions, by time of completion.
  std::vector<std::string> names{};  // As JSON, from `first_name` on.
  std::vector<std::string> nodes{""};
  // Of start_with(): what the empty key holds, as JSON, and the steps whose write a read of that
  // may have seen instead.
  std::string initial{};
  std::vector<Id> writes_of_initial{};

  bool lists() const { return datatype == Datatype::list_append; }
  std::string json(Token token) const {
    return token < first_name ? std::to_string(token)
                              : names[static_cast<std::size_t>(token - first_name)];
  }
};

template <class Items>
Id count_of(const Items& items) {
  return static_cast<Id>(items.size());
}

}  // namespace clew::txn
