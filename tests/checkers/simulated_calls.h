#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "checkers/certificate.h"
#include "harness/io/history_file.h"
#include "harness/rng.h"
#include "tests/support/calls.h"
#include "tests/support/named_model.h"
#include "tests/support/property.h"
#include "tests/support/verifier.h"

// Long histories of one key, from a store that a test defines.
namespace clew::testing {

inline constexpr std::int64_t long_length = 4000, defect_at = 3000;

// Call `step` takes effect at the time 10 * step, unless it is a timeout that is `lost`.
struct Turn {
  std::int64_t step = 0;
  bool times_out = false, lost = false, defect = false;
  Rng& rng;
};
using SimulatedStore = std::function<Called(const Turn&)>;

inline Called responded(std::string f, Value argument, Value response) {
  return {.f = std::move(f), .asked = std::move(argument), .answer = std::move(response)};
}

// About eight calls are open at a time, and one in thirty times out.
inline std::vector<Called> simulated_calls(const SimulatedStore& store, bool defect,
                                           std::uint64_t seed = property_seed(1)) {
  Rng rng(seed);
  std::vector<Called> calls;
  for (std::int64_t step = 0; step < long_length; ++step) {
    const bool is_calm = step < 100 || std::abs(step - defect_at) < 100 || step + 1 == long_length;
    const bool times_out = !is_calm && rng.chance(1.0 / 30);
    Called call =
        store({step, times_out, times_out && rng.chance(0.5), defect && step == defect_at, rng});
    call.process = step;
    call.from = 100 + 10 * step - rng.between(1, 80);
    call.to = 100 + 10 * step + rng.between(1, 80);
    if (times_out) call.end = Kind::info;
    calls.push_back(std::move(call));
  }
  return calls;
}

// It expects clew-verify to accept the certificate.
inline Verdict certified_verdict(const std::string& model, const std::vector<Called>& calls) {
  const History history = history_of_calls(calls);
  Verdict verdict = linearizable_by_name(model)->check(history, {.proofs = true}, {});
  std::string file;
  for (const Op& op : history.ops()) append_history_line(file, op);
  const HistoryReference reference{"long", history.ops().size(), fnv1a64(file)};
  const auto told = verified(file, certificate_json(verdict, reference, FailMeans::observed));
  EXPECT_EQ(told.code, 0) << told.line;
  return verdict;
}

}  // namespace clew::testing
