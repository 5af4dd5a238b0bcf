#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>

#include "harness/campaigns/bugs/recorded_rate.h"
#include "harness/campaigns/launcher/launcher.h"
#include "reports/results/batch.h"

namespace clew {

// What further runs of a failure say: whether it is gone, or how often it comes.
class Verification {
 public:
  enum class Answer : std::uint8_t { still_fails, other_failure, not_seen, cannot_tell };
  enum class Goal : std::uint8_t {
    fix,       // It ends with the first run that shows the bug, or a few that fail otherwise.
    this_bug,  // The same, but a run that meets another bug only says nothing.
    sighting,  // It ends with the first that shows the bug, or after so many runs of any kind.
    rate,      // It makes all those runs.
  };
  struct FailedRun {
    std::uint64_t seed = 0;
    Results results{};
    std::filesystem::path folder{};  // Empty until it is stored.
  };

  // It wants as many passes as the rate requires, and at least `runs`.
  Verification(const RecordedRate& recorded, std::uint64_t runs, Goal goal = Goal::fix);

  bool wants_run(std::uint64_t under_way) const;
  bool is_settled() const { return goal_ != Goal::rate && reproduced > 0; }
  bool can_resume() const { return reproduced == 0 && doubt_.empty() && !fails_otherwise(); }
  void see(std::uint64_t seed, const RunRecord& run, bool shows_bug);
  // No number of passes can then show a fix.
  void doubt(std::string reason) { doubt_ = std::move(reason); }

  void multiply_runs(std::uint64_t factor) { needed_ *= factor; }

  Answer answer() const;
  int exit_code() const;
  std::string sentence() const;  // "not seen in 9 runs, where the old build failed 12 of 20"
  std::string progress() const;
  Value to_value() const;
  Reproduction reproduction() const;
  std::uint64_t runs() const { return passed + reproduced + other_failures + unknown; }

  std::uint64_t passed = 0, reproduced = 0, other_failures = 0, unknown = 0;
  std::uint64_t begun = 0;
  std::set<std::string> unapplied;     // The faults of the rate that no pass has had.
  std::optional<FailedRun> failure{};  // The first with the bug, or else with another failure.
  Nanos took{};
  int error_code = 0;  // Of a signal, or of servers that did not start.

 private:
  bool fails_otherwise() const { return other_failures > 0 && goal_ != Goal::this_bug; }
  bool has_too_many_unknown() const;
  std::optional<Nanos> time_needed() const;
  std::string obstacle() const;

  Rate recorded_;
  std::uint64_t needed_;
  Goal goal_;
  std::string doubt_{}, last_unknown_{};
};

}  // namespace clew
