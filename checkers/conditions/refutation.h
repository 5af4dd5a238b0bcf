#pragma once

#include <cstdint>
#include <vector>

#include "checkers/engines/engine.h"

namespace clew {

// A necessary condition of linearizability that a response breaks. It is a proof by few calls.
struct Refutation {
  enum class Rule : std::uint8_t {
    inconsistent,   // The response contradicts itself.
    never_written,  // It has a value that nobody had begun to write.
    overwritten,    // It has a value that `earlier` shows to be gone, and nobody can have restored.
    too_low,        // It has a count below the least that the additions allow,
    too_high,       // or above the most.
    regressed,      // It has a number that only grows, and is behind that of `earlier`.
    duplicated,     // It raises such a number from the same value as `earlier` does.
    two_holders,    // It grants a lock that `earlier` holds.
    not_held,       // It confirms the release of a lock that the client cannot have held.
    overdrawn,      // It delivers a value more often than clients had begun to enqueue it.
    no_order,       // It has no order together with `others`; see local_proof.h.
  };
  Rule rule = Rule::inconsistent;
  CallId culprit = no_call;
  CallId earlier = no_call;
  CallId writer = no_call;  // Of the value in question. It came too early or too late.
  std::vector<CallId> others{};

  // Ascending.
  std::vector<CallId> calls() const {
    std::vector<CallId> out = others;
    out.insert(out.end(), {culprit, earlier, writer});
    std::ranges::sort(out);
    out.erase(std::unique(out.begin(), out.end()), out.end());
    std::erase(out, no_call);
    return out;
  }
  // The events up to this position have no order.
  template <class Calls>
  Position end(const Calls& all) const {
    Position last = all[culprit].ret;
    for (const CallId id : others)
      if (all[id].known()) last = std::max(last, all[id].ret);
    return last;
  }
};

}  // namespace clew
