#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "harness/client.h"
#include "harness/member_state.h"
#include "harness/systems/described/description.h"

namespace clew {

// Tries what a description says of the operations and of [state] while nothing is broken yet: a
// mistake in it would look like one of the store. Edge cases are left to the run.
class Rehearsal {
 public:
  using StateOf = std::function<MemberState(const Node&)>;

  explicit Rehearsal(const Description& system) : system_(system) {}

  // "" when all of it went well, else what did not, which may be different the next time. Throws
  // UsageError with the line in question where an answer is wrong, or errors do not end. With
  // `blames_system`, a wrong response throws FailedTrial instead.
  std::string play(Client& client, Deadline deadline, bool blames_system = false);
  // Likewise, after play(): all nodes must come to report one state, and not that from `before` it.
  std::string compare_states(std::span<const Node> nodes, const StateOf& state_of,
                             const MemberState& before, Deadline deadline) const;

 private:
  const Description& system_;
  int played_ = 0;
  std::optional<Deadline> wrong_since_{};
};

}  // namespace clew
