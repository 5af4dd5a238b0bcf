#include "reports/results/run_record.h"

#include "harness/error.h"
#include "harness/io/json_fields.h"
#include "harness/io/regular_file.h"
#include "harness/util/exit_codes.h"

namespace clew {

void fields(JsonFields& json, RunStamp::Input& it) { json("path", it.path)("hash", it.hash); }

void fields(JsonFields& json, RunStamp& it) {
  json.optional("identity", it.identity, !it.identity.empty());
  json.optional("build", it.build, !it.build.empty());
  json.optional("inputs", it.inputs, !it.inputs.empty());
}

RunRecord finished_run(int exit_code, const std::filesystem::path& folder) {
  std::optional<Results> results;
  std::string damage;
  try {
    if (std::error_code none; !folder.empty() && exists(folder / "results.json", none))
      results = results_from_json(read_regular_file(folder / "results.json"));
  } catch (const UsageError& error) { damage = error.what(); }
  RunRecord run = finished_run(exit_code, std::move(results));
  run.folder = folder;
  if (!damage.empty()) run.message = damage;
  return run;
}

RunRecord finished_run(int exit_code, std::optional<Results> results) {
  RunRecord run{.exit_code = exit_code, .results = std::move(results)};
  if (!run.results)
    run.message = "it ended with exit code " + std::to_string(exit_code) + " before it had results";
  if (exit_code == exit_valid) run.outcome = RunOutcome::passed;
  if (exit_code == exit_violation) run.outcome = RunOutcome::failed;
  if (is_interrupt(exit_code)) run.outcome = RunOutcome::stopped;
  if ((exit_code == exit_environment || exit_code == exit_usage) && !run.results)
    run.outcome = RunOutcome::not_started;
  return run;
}

}  // namespace clew
