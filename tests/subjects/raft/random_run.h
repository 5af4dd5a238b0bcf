#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "tests/subjects/raft/consensus.h"

namespace raft {

struct RandomRun {
  std::string finding{};     // What is wrong, in words; empty: nothing.
  std::size_t answered = 0;  // Operations.
};

// Clients and faults at random on a simulated cluster for `length`; then all is healed, and it must
// get to work again. What clients saw is judged by clew's own checker.
RandomRun run_at_random(const Settings& settings, std::uint64_t seed, Time length,
                        const std::function<void(const Message&)>& on_send = {});

}  // namespace raft
