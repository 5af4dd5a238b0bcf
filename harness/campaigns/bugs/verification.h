#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>

#include "harness/campaigns/bugs/recorded_rate.h"
#include "harness/campaigns/launcher/launcher.h"

namespace clew {

// What runs of a bug's file, each with its own seed, say about whether the bug is gone.
class Verification {
 public:
  enum class Answer : std::uint8_t { still_fails, other_failure, not_seen, cannot_tell };
  struct FailedRun {
    std::uint64_t seed = 0;
    Results results{};
    std::filesystem::path folder{};  // Empty until it is stored.
  };

  // It wants as many passes as the rate requires, and at least `runs`.
  Verification(RecordedRate recorded, std::uint64_t runs);

  bool wants_run(std::uint64_t under_way) const;
  void see(std::uint64_t seed, const ChildRun& run, bool shows_bug);
  // No number of passes can then show a fix.
  void doubt(std::string reason) { doubt_ = std::move(reason); }

  void multiply_runs(std::uint64_t factor) { needed_ *= factor; }

  Answer answer() const;
  int exit_code() const;
  std::string sentence() const;  // "not seen in 9 runs, where the old build failed 12 of 20"
  std::string progress() const;
  Value to_value() const;
  std::uint64_t runs() const { return passed + reproduced + other_failures + unknown; }

  std::uint64_t passed = 0, reproduced = 0, other_failures = 0, unknown = 0;
  std::optional<FailedRun> failure{};  // The first with the bug, or else with another failure.
  Nanos took{};
  int error_code = 0;  // Of a signal, or of servers that did not start.

 private:
  bool has_too_many_unknown() const;
  std::optional<Nanos> time_needed() const;
  std::string obstacle() const;

  Rate recorded_;
  std::uint64_t needed_;
  std::set<std::string> unapplied_;
  std::string doubt_{}, last_unknown_{};
};

}  // namespace clew
