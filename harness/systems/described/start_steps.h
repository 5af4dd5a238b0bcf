#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "harness/systems/described/node_requests.h"

namespace clew {

inline bool passes(const StartStep& step, const StoreAnswer& answer) {
  return step.ok.empty() ? answer.is_good() : answer.fits(step.ok);
}

using RequestsTo = std::function<NodeRequests(const Node&)>;

// Those of `nodes` that have the step's role.
std::span<const Node> in_role_of(const StartStep& step, const Description& system,
                                 std::span<const Node> nodes);
// Those of them for which the step must pass.
std::span<const Node> nodes_of(const StartStep& step, std::span<const Node> nodes);
// Where the step for one of them goes, after that many earlier tries.
NodeRequests requests_for(const StartStep& step, const Node& node, std::span<const Node> nodes,
                          std::size_t tries, const RequestsTo& requests_to);

// Works through the [[setup]] and [ready] tables, once in a run.
class StartSteps {
 public:
  explicit StartSteps(const Description& system)
      : system_(system), passed_(system.start_steps.size()) {}

  // Goes on where it stopped. Returns what is in the way; empty once all are done.
  std::string advance(std::span<const Node> started, const RequestsTo& requests_to,
                      Deadline deadline);
  // What each [[setup]] that has passed got, as the end of a message: one may pass without effect.
  const std::string& setup_responses() const { return setup_responses_; }

 private:
  std::string obstacle(const StartStep& step, const NodeRequests& requests, bool notes_response,
                       Deadline deadline);
  bool has_logged(const Machine& machine, const std::string& pattern);

  const Description& system_;
  std::string setup_responses_{};
  std::vector<std::size_t> passed_;  // For how many nodes, by step.
  std::size_t tries_ = 0;
  std::map<std::string, std::uint64_t>
      searched_{};  // Bytes of the current node's logs, by service.
};

}  // namespace clew
