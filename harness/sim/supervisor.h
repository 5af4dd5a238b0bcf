#pragma once

#include <cstdio>
#include <tuple>

#include "harness/sim/simulation.h"

namespace clew::sim {

// The whole simulation, inside the sandbox. SIGINT and SIGTERM ask for an interrupt.
Report supervise(const Setting& setting, const std::function<int()>& first_guest,
                 std::FILE* call_log);

inline auto members(Report& it) {  // For WireWriter.
  return std::tie(it.error, it.is_our_bug, it.has_stopped, it.status, it.virtual_time, it.wall_time,
                  it.calls, it.processors, it.interrupted_at, it.inexact_from, it.digest,
                  it.checkpoint_interval, it.checkpoints, it.inputs, it.death_after_refusal,
                  it.watched, it.unseeded_code, it.refusals, it.child_crashes);
}

}  // namespace clew::sim
