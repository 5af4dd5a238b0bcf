#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/clock.h"
#include "harness/coverage.h"
#include "harness/sim/server_events.h"

namespace clew::sim {

// What servers have asked of the simulator and did not get. Nothing here changes a run.
class UnmodelledUses {
 public:
  // It was accepted, and has no effect. What the clients' side does is not under test.
  void note(int node, const std::string& what) { add(node, what, false); }
  // It failed, as it may on some real machine. The server's way around it is what the run tests.
  void note_refusal(Nanos time, int node, const std::string& what) {
    constexpr std::size_t most_refusals = 100'000;
    add(node, what, true);
    if (node != 0 && refusals_.size() < most_refusals) refusals_.push_back({time, node, what});
  }

  const std::vector<Refusal>& refusals() const { return refusals_; }

  std::vector<Untested> gaps() const {
    std::vector<Untested> all;
    all.reserve(uses_.size());
    for (const auto& [what, is_refused] : uses_)
      all.push_back({what,
                     is_refused ? "a server asked for it, and the simulator refused"
                                : "a server used it, and the simulator does not model it",
                     "a run without --cluster sim"});
    return all;
  }

 private:
  void add(int node, const std::string& what, bool is_refused) {
    constexpr std::size_t most_uses = 100;
    if (node != 0 && uses_.size() < most_uses) uses_.emplace(what, is_refused);
  }

  std::map<std::string, bool> uses_{};
  std::vector<Refusal> refusals_{};
};

}  // namespace clew::sim
