#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/conditions/refutation.h"
#include "harness/rng.h"
#include "tests/checkers/kin.h"

namespace clew::testing {

struct ModelFuzzCount {
  // One history in so many is judged by the whole checker, too, which takes most of the time.
  std::uint64_t whole_every = 1;
  std::uint64_t histories = 0, valid = 0;
  std::uint64_t polynomial = 0, frontier = 0, wgl = 0;  // How often each gave an answer.
  std::uint64_t tied = 0;  // Histories in which a process did several things at one time.
  std::uint64_t streams = 0, unsure = 0;  // Judged live; that could not tell.
  std::uint64_t cores = 0;                // Counterexamples judged again.
  std::uint64_t certificates = 0;         // That clew-verify accepted.
  KinCount kin{};                         // Histories whose verdict follows.
};

// The models that model_fuzz_once() knows.
std::vector<std::string> fuzzed_models();

// One random small history of the model: every engine by itself and the whole
// checker must say what trying all orders of the plain program says. Returns
// what is wrong, with the history; "" if all agree.
std::string model_fuzz_once(const std::string& model, Rng& rng, ModelFuzzCount& count);

struct ShortcutCount {
  std::uint64_t histories = 0, valid = 0;
  std::uint64_t likely = 0;  // Valid ones whose order was found without the frontier.
  std::uint64_t local_proofs = 0;
  std::map<Refutation::Rule, std::uint64_t> refuted{};
};

// Likewise, for the necessary conditions, the local proof and the search for a likely order, which
// is several times as quick. If `certify`, clew-verify must accept a refutation too.
std::string shortcut_fuzz_once(const std::string& model, Rng& rng, bool certify,
                               ShortcutCount& count);

// `brief`: it neither proves a violation again nor explains it.
std::unique_ptr<Checker> fuzzed_checker(const std::string& model, bool brief);

}  // namespace clew::testing
