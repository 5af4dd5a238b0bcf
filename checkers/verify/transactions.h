// Certificates about transactions. Like the rest of clew-verify, it shares no code with the
// checker.
#pragma once

#include <cstdint>
#include <istream>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace clew_verify::transactions {

using Answer = std::pair<int, std::string>;  // The exit code and the line to print.

// Throws nothing. The code is -1 if the certificate is not about transactions.
Answer verify(std::istream& history, const std::string& certificate);

// The rest is shared by the source files.

[[noreturn]] inline void wrong(const std::string& why) { throw Answer{1, "does not hold: " + why}; }
[[noreturn]] inline void untold(const std::string& why) { throw Answer{2, "not verified: " + why}; }

enum Base { read_uncommitted, read_committed, read_atomic, snapshot_isolation, serializable };
struct Level {
  Base base = serializable;
  bool session = false, realtime = false;
};

// Keys and values are numbered by their JSON text.
using List = std::vector<int>;
struct Step {
  bool write = false;
  int key = 0;
  List values{};  // One of a write. What a read returned: of a register one, or none at first.
};

struct Txn {
  std::int64_t index = 0, process = 0, invoked = 0, completed = INT64_MAX;
  std::size_t number = 0;  // Its place among the invocations of the file.
  bool ok = false, failed = false;
  std::vector<Step> steps{};  // Reads are left out unless it is ok.

  std::string name() const { return "event " + std::to_string(index); }
  // What it wrote to `key` before its step `end`.
  List writes(int key, std::size_t end = SIZE_MAX) const {
    List values;
    for (std::size_t i = 0; i < steps.size() && i < end; ++i)
      if (steps[i].write && steps[i].key == key) values.push_back(steps[i].values[0]);
    return values;
  }
};

struct History {
  bool lists = true;
  std::vector<Txn> txns{};
  std::unordered_map<std::int64_t, std::size_t> by_index{};
  std::unordered_map<std::string, int> numbers{};
  // By key and value: the writer, a failed one only if there is no other.
  std::map<std::pair<int, int>, const Txn*> writers{};
  std::map<int, bool> written_twice{};  // Keys where a value has two writers that did not fail.

  const Txn& at(std::int64_t index) const {
    if (!by_index.contains(index)) wrong("event " + std::to_string(index) + " is no invocation");
    return txns[by_index.at(index)];
  }
  const Txn* writer(int key, int value) const {
    const auto it = writers.find({key, value});
    return it == writers.end() ? nullptr : it->second;
  }
};

// What the read `step` of `txn` saw of other transactions. False if it lacks the own writes.
bool external_part(const History& history, const Txn& txn, std::size_t step, List& seen);

// Each of these returns only if its claim holds.

// The transactions, committed in this order, return what they did. One that is listed twice begins
// at its first place.
void check_order(const History& history, Level level, const std::vector<std::int64_t>& order);

// These reads of `key` show the anomaly `name`, which `level` forbids.
void check_reads(const History& history, Level level, const std::string& name, int key,
                 const std::vector<std::int64_t>& readers);

struct Edge {
  std::int64_t from = 0, read = 0;
  std::string kind{};
  int key = -1;
  bool assumed = false;
};
struct Case {
  std::vector<Edge> cycle{};
  std::vector<std::size_t> uses{};
};
// Every order of the writes gives one of these cycles, which `level` forbids.
void check_cases(const History& history, Level level, const std::vector<Case>& cases);

}  // namespace clew_verify::transactions
