#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/oracles/duties.h"
#include "checkers/oracles/failing_requests.h"
#include "checkers/oracles/quiet_time.h"
#include "checkers/scan.h"

namespace clew {

// Finds a node that never serves an operation which two of its equals serve, whatever its errors
// are. ServiceTracker demands of a node only what it has given before.
class UnequalNodes final : public EventScan {
 public:
  // `run` must outlive it, and may grow meanwhile.
  explicit UnequalNodes(const RunEvidence& run);

  void see(const ClientEvent& event) override;
  void see_new_evidence() { quiet_.see_new_evidence(); }

  bool is_undecided(Nanos now) const;
  std::vector<FailingRequests> findings() const;

 private:
  // An operation at a node that has never served it.
  struct Lack {
    FailingRequests seen{};
    bool is_proven = false, has_had_its_time = false;
  };
  struct Operation {
    NodeSet servers{};
    std::size_t tries = 0, successes = 0;                      // At those.
    std::map<std::string, std::vector<Nanos>> last_success{};  // By group and node.
    std::map<std::size_t, Lack> lacks{};                       // By node.
  };

  bool is_owed(const ClientEvent& event) const;
  void see_failure(const Op& op, std::size_t node, Operation& operation, const std::string& group);
  NodeSet equals_of(const std::string& node) const;
  bool are_witnesses_enough() const;

  const RunEvidence& run_;
  QuietTime quiet_;
  std::map<std::string, Operation> operations_{};
  std::vector<Nanos> last_success_;  // By node, of any operation.
  bool names_failed_conditions_ = false;
};

}  // namespace clew
