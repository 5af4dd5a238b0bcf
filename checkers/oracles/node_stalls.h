#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/oracles/oracle.h"
#include "checkers/scan.h"

namespace clew {

inline constexpr const char* node_stall_anomaly = "node-stall";

// Finds a node that serves nothing for `stall_limit` while no fault is active and the others take
// writes, whether or not it recovers. It reads only the outcomes of events.
class NodeStalls final : public VerdictScan {
 public:
  explicit NodeStalls(const RunEvidence& run);  // `run` must outlive it.

  void see(const ClientEvent& event) override;
  std::optional<Verdict> verdict(const History& outline) override;

 private:
  struct AtNode {
    Nanos last_success = Nanos::min();
    std::size_t shared_turns = 0;  // Successes right after another node's and its own.
    // Since its last success, or since the cluster has been steady:
    std::size_t failures = 0, successes_elsewhere = 0;
    bool is_excused = false;
  };
  // One kind of request.
  struct Requests {
    const char* name = "";
    std::size_t least_failures = 0;
    std::map<std::string, AtNode> nodes{};
    const AtNode* last_to_serve = nullptr;
  };

  void track_steadiness(const ClientEvent& event);
  void count(const Op& op, Requests& requests);
  bool is_stalled(const AtNode& node, const Requests& requests, Nanos now) const;
  bool has_excuse(const Op& failure, Nanos since) const;

  const RunEvidence& run_;
  const bool by_kind_;
  std::deque<std::pair<Nanos, Nanos>> faults_;  // From and to, of those that are not over.
  Nanos steady_since_ = never;  // Writes have succeeded since then, with no fault active.
  Nanos last_write_{};
  Requests all_, reads_, writes_;
  std::optional<Verdict> found_;
  const AtNode* stalled_ = nullptr;  // Until it serves again.
};

}  // namespace clew
