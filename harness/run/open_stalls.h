#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/op.h"
#include "harness/records/incident.h"
#include "harness/verb.h"

namespace clew {

// The liveness cases of a run that are not decided yet: a cluster that takes no write, and a node
// that fails while the others serve. Their time counts only while no fault explains them. It uses
// no clock, and is not thread-safe.
class OpenStalls {
 public:
  // Longer than an election or a restart takes, and less than half of the shortest liveness limit.
  static constexpr Nanos notable = std::chrono::seconds(7);

  explicit OpenStalls(std::vector<Verb> verbs);

  void see(const Op& op);
  void see(const FaultRecord& fault, Nanos now);
  // Its server has exited, or need not serve: that is an incident of its own.
  void forget(const std::string& node);

  // Since when the oldest case has been without an explanation.
  Nanos oldest(Nanos now) const;
  // Whether a node that was failing at `time` has neither served since, nor had its full time.
  bool awaits_node(Nanos time, Nanos now) const;
  // The notable stalls that have ended since the last call. `is_over`: the others too.
  std::vector<Incident> take(bool is_over);

 private:
  // One kind of request, at one node or at all.
  struct Requests {
    Nanos last_success = Nanos::min();
    Nanos failing_since = never, last_failure{};
    std::size_t failures = 0;  // Since `failing_since`.
    std::string last_error{};
    bool served_at_first = false;  // Before the first fault.
    int shared_turns = 0;          // Successes right after another node's and its own.
  };
  struct OfKind {
    const char* name = "";
    std::map<std::string, Requests> nodes{};
    std::string last_to_serve{};

    bool is_served_everywhere() const;
  };

  void see_at_node(const Op& op, OfKind& kind);
  void end(Requests& requests, const std::string& node, const char* kind, Nanos time,
           bool is_over = false);
  void end_at_nodes(Nanos time, bool is_over = false);
  static void add_failure(Requests& requests, const Op& op, Nanos earliest);

  const std::vector<Verb> verbs_;
  const bool by_kind_;
  std::array<OfKind, 2> kinds_;
  Requests writes_{};                       // Of the whole cluster.
  std::map<std::string, bool> in_force_{};  // By id: whether the cluster must serve all the same.
  bool had_fault_ = false;
  Nanos last_change_{};  // Of the faults.
  std::vector<Incident> ended_{};
};

}  // namespace clew
