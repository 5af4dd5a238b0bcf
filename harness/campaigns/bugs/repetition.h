#pragma once

#include <cstdint>
#include <functional>
#include <stop_token>

#include "harness/campaigns/bugs/verification.h"
#include "harness/cli/run_loop.h"

namespace clew {

// How to run a failure again. Every command that does so supplies one of these.
struct Repetition {
  std::function<std::uint64_t(std::uint64_t number)> seed_of{};  // Runs count from 0.
  std::function<RunRecord(std::uint64_t number, const std::stop_token& stop)> run{};
  std::function<bool(const Results&)> shows_bug{};
  RunLoop::Limits limits{};
  std::function<void(const RunRecord&)> on_run{};  // Once it is counted.
  std::function<void()> on_tick{};                 // A few times a second.
};

// Makes the runs that `verification` wants.
void repeat(RunLoop& loop, const Repetition& how, Verification& verification);

}  // namespace clew
