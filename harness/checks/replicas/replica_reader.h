#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "harness/checks/replicas/key_ledger.h"
#include "harness/checks/replicas/record.h"
#include "harness/nemesis.h"

namespace clew {

// Compares one replica with the ledger by reading keys from it. Its requests are not part of the
// history. For one thread at a time.
//
// A local read may be stale, so the replica must first show a marker that was written after the
// ledger's snapshot. Without local reads, the node must be the leader and is read as clients do.
class ReplicaReader {
 public:
  ReplicaReader(Arena arena, const KeyLedger& ledger, std::function<Nanos()> now);

  bool reads_locally() const { return local_ != nullptr; }

  // Where the groups of keys are known: from now on it reads and marks only this one.
  void select(Groups* groups, const std::string& group);

  // Reads up to `max_keys`, mostly those written since the node was last examined. Confirming a
  // mismatch may go on past the deadline.
  Examination examine(const Node& node, std::size_t max_keys, Deadline deadline,
                      const std::stop_token& stop);

  // Writes a new value to a key that no workload uses.
  Completion write_marker(const Node& via, Deadline deadline);

 private:
  struct Replica {
    std::unique_ptr<Client> client{}, local_client{};
    std::uint64_t examined = 0;  // The ledger's position then.
  };

  Completion send(const Node& node, bool local, const Op& op, Deadline deadline);
  Completion read(const Node& node, const std::string& key);
  bool is_current(const Node& node);
  std::string await_current(const Node& node, Deadline deadline, const std::stop_token& stop);
  std::vector<KeyLedger::Entry> choose_keys(const Node& node, std::size_t max_keys);
  std::optional<Divergence> confirm(const Node& node, const KeyLedger::Entry& entry);
  std::vector<std::int64_t> process_ids(const Node& node) const;

  Arena arena_;
  const KeyLedger& ledger_;
  std::function<Nanos()> now_;
  ReadsLocally* local_;
  Rng rng_{1};
  std::map<int, Replica> replicas_;  // By node id.
  std::int64_t marker_ = 0;
  std::map<std::string, std::string> marker_keys_{{"", "replica-marker"}};  // By group.
};

}  // namespace clew
