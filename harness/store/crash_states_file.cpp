#include "harness/store/crash_states_file.h"

#include <algorithm>
#include <array>
#include <fstream>

#include "harness/error.h"
#include "harness/store/json_lines.h"

namespace clew {
namespace {

constexpr const char* crash_states_file = "crash-states.jsonl";
constexpr std::array crash_results{"started", "failed", "undecided"};

CrashTrial::Result crash_result_named(const std::string& name) {
  const auto* found = std::ranges::find(crash_results, name);
  if (found == crash_results.end()) throw UsageError("result must be started, failed or undecided");
  return static_cast<CrashTrial::Result>(found - crash_results.begin());
}

}  // namespace

std::string crash_state_folder(const std::string& node) { return "nodes/" + node + "/crash-state"; }

void append_crash_trial(const std::filesystem::path& run_folder, const CrashTrial& trial) {
  const std::filesystem::path file = run_folder / crash_states_file;
  std::ofstream out(file, std::ios::app);
  out << to_json(
             Value::object({{"time", trial.time.count()},
                            {"node", trial.node},
                            {"crash", trial.crash},
                            {"result", crash_results.at(static_cast<std::size_t>(trial.result))},
                            {"reason", trial.reason},
                            {"diagnosis", trial.diagnosis},
                            {"folder", trial.folder}}))
      << '\n';
  if (!out.flush())
    throw EnvironmentError("cannot write " + file.string() +
                           "; free some space and repeat the run");
}

std::vector<CrashTrial> read_crash_trials(const std::filesystem::path& run_folder) {
  std::vector<CrashTrial> trials;
  read_json_lines(run_folder / crash_states_file, [&](const Value& line) {
    const auto text = [&](const char* name) {
      return needed(line, name, &Value::is_text).as_text();
    };
    trials.push_back({.time = Nanos(needed(line, "time", &Value::is_int).as_int()),
                      .node = text("node"),
                      .crash = text("crash"),
                      .result = crash_result_named(text("result")),
                      .reason = text("reason")});
    CrashTrial& trial = trials.back();
    const bool is_older = line.find("folder") == nullptr;
    trial.diagnosis = is_older ? "" : text("diagnosis");
    trial.folder = is_older ? crash_state_folder(trial.node) : text("folder");
  });
  return trials;
}

}  // namespace clew
