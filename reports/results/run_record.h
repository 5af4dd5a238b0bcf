#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/records/moment.h"
#include "reports/results/results.h"

namespace clew {

class JsonFields;

enum class RunOutcome : std::uint8_t {
  passed,
  failed,       // It found a violation that is not waived, even if it was cut short afterwards.
  unknown,      // It ended without a verdict, or crashed.
  overdue,      // It was ended at its limit.
  not_started,  // Its options were refused, or its servers did not start.
  stopped,      // At the deadline or by the user, so it says nothing.
};

// What a journal keeps to tell whether a run still stands for a test; see TestIdentity.
struct RunStamp {
  struct Input {
    std::string path{}, hash{};
  };
  std::string identity{}, build{};  // Empty: not known.
  std::vector<Input> inputs{};      // What its servers read beyond their build.
};
void fields(JsonFields& json, RunStamp::Input& it);
void fields(JsonFields& json, RunStamp& it);

// A run that has ended, whichever command made it.
struct RunRecord {
  RunOutcome outcome = RunOutcome::unknown;
  int exit_code = 0;
  bool was_killed = false;  // By a signal; its exit code is then that of an internal error.
  bool was_cut_short = false;
  bool was_only_slow = false;  // Until it was cut short, it went on and showed nothing abnormal.
  Nanos took{};
  std::filesystem::path folder{};       // Empty if it made none.
  std::shared_ptr<const void> files{};  // Keeps a temporary folder.
  std::optional<Results> results{};
  std::string output{};    // Its standard output.
  std::string message{};   // For people: its last error, or how it was ended.
  std::string progress{};  // When it was cut short; see progress_of_run().
  RunStamp stamp{};

  // For the planner that asked for them.
  Nanos start_cost{};  // The CPU time of its costliest server when the load began.
  std::set<std::filesystem::path> loaded_code{};  // By its servers, as seen once a second.
  std::vector<Moment> moments{};
  std::uint64_t calls = 0;  // The system calls of a simulated run.
};

// Of a run that ended by itself, with the results in its folder if it has any.
RunRecord finished_run(int exit_code, const std::filesystem::path& folder);
RunRecord finished_run(int exit_code, std::optional<Results> results);

}  // namespace clew
