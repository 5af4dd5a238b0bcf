#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/op.h"
#include "harness/verb.h"

namespace clew {

// When each node last served a read and a write. For any thread.
class NodeService {
 public:
  NodeService(std::vector<Verb> verbs, Nanos slowest_start)
      : verbs_(std::move(verbs)), slowest_start_(slowest_start) {}

  void see(const Op& op);
  void see(const FaultRecord& fault);

  // The nodes without a successful read, or without a successful write, since `time`. Each kind
  // counts only if every node served it before the first fault: in some systems only leaders do.
  std::vector<std::string> silent_since(Nanos time) const;
  // Whether so many nodes have each served both before the first fault.
  bool all_served_at_first(std::size_t nodes) const;
  bool all_read_since(Nanos time) const;
  // Whether it has served nothing since a fault restarted it, and that is still a usual wait.
  bool is_starting(const std::string& node, Nanos now) const;
  bool is_any_starting(Nanos now) const;

 private:
  struct Served {
    std::array<Nanos, 2> last{};  // Of reads and of writes.
    std::array<bool, 2> at_first{};
    Nanos restarted{}, start_due{};

    bool is_starting(Nanos now) const {
      return std::ranges::max(last) < restarted && now < start_due;
    }
  };

  bool lacks(const Served& served, std::size_t kind, Nanos since) const;

  const std::vector<Verb> verbs_;
  const Nanos slowest_start_;
  mutable std::mutex mutex_;
  std::map<std::string, Served> nodes_;
  bool had_fault_ = false;
};

}  // namespace clew
