#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/models/directory.h"
#include "harness/generator.h"
#include "workloads/expiry_load.h"
#include "workloads/families.h"

namespace clew {

// Operations on directories (checkers/models/directory.h). Two are in use at a time, and a slow one
// that outlasts a watch. One is retired
// after a few dozen operations, or a few writes without a response, which keeps the search small.
// Retired ones are read through every node, also at old revisions, and lose their leases seconds
// later, when restarts and snapshots have come between.
class DirectoryLoad final : public Generator {
 public:
  explicit DirectoryLoad(Families chosen);

  Next next(const Context& context) override;
  void update(const Op& invocation, const Op& completion) override;
  Nanos patience(int worker) const override { return patience_.at(worker); }

  // Reads of the latest `count` directories, or of all if there are fewer.
  std::vector<Op> reads(std::int64_t count) const;
  Gen await_expiry() const;

 private:
  enum class Lease : std::uint8_t { none, requested, granted };
  struct Known {
    std::string name{};
    int operations = 0;
    int unsettled = 0;                          // Writes in flight or of unknown outcome.
    std::array<Value, Directory::keys> seen{};  // A guess, so that conditions often hold.
    std::array<Lease, Directory::leases> leases{};
    Value just_leased{};                    // A key.
    std::vector<std::int64_t> revisions{};  // Of its acknowledged writes.
    std::int64_t resume = 0;                // Where its next watch starts; 0: anywhere.
  };
  struct Revocation {
    std::int64_t directory = 0;
    int lease = 0;
    bool is_done = false;  // Then a write tries to use the lease.
  };

  bool has(std::string_view family) const { return chosen_.contains(family); }
  bool has_watches() const { return has("watches") || has("progress") || has("filters"); }
  std::int64_t open_directory();
  Value fresh_value();
  Value value_for(const Known& directory, std::size_t key, Rng& rng);
  Value::List any_entry(const Known& directory, Rng& rng);
  void retire(std::int64_t& number, const Context& context);
  void read_everywhere(const std::string& name);
  Op choose(const Context& context);
  Op read_of(const std::string& name, Rng& rng) const;
  std::optional<Op> compaction(const Context& context);
  std::optional<Op> watch(const Context& context);
  std::optional<Op> crowd(const Context& context);
  Op watch_of(const std::string& name, std::int64_t from, double filtered, Rng& rng) const;
  std::optional<Op> on_other_keys(const Context& context);
  std::optional<Op> revisit(const Context& context);
  std::optional<std::int64_t> any_revision(const Known& directory, Rng& rng) const;
  std::optional<Op> draw(Known& directory, Rng& rng);
  Op lease_operation(Known& directory, Rng& rng);
  Op transaction(const Known& directory, bool writes, Rng& rng);
  void learn(Known& directory, const Op& invocation, const Op& completion);

  Families chosen_;
  ExpiryLoad expiry_;
  std::vector<std::int64_t> nested_revisions_;  // The latest ones.
  std::map<std::int64_t, Known> directories_;   // The latest ones, by number.
  std::array<std::int64_t, 3> in_use_{};        // The last is the slow one.
  std::int64_t opened_ = 0, last_value_ = 0;
  std::map<std::string, std::deque<std::string>, std::less<>> unread_;  // By node.
  std::multimap<Nanos, Revocation> revocations_;                        // By when they are due.
  std::map<int, Nanos> patience_;                                       // By worker.
  Nanos usual_{};                                                       // Latency of a write.
  Nanos next_compaction_{}, next_slow_write_{}, next_backlog_{}, next_crowd_{}, next_api_check_{};
  std::int64_t api_checks_ = 0;
  std::map<std::string, Nanos> next_watch_;     // By node.
  std::set<std::string, std::less<>> stalled_;  // Nodes whose last watch failed.
  std::int64_t compacted_ = 0, compactions_ = 0;
  std::deque<std::int64_t> backlog_;  // The revisions of the latest writes, if not compacted.
  // Where to compact: revisions that hold only a put, and a delete with its directory.
  std::deque<std::int64_t> puts_;
  std::optional<std::pair<std::int64_t, std::int64_t>> last_delete_;
  bool compacts_at_deletes_ = true;
  // Of a directory that was compacted at a delete, by when they are due.
  std::multimap<Nanos, std::int64_t> due_watches_;
};

}  // namespace clew
