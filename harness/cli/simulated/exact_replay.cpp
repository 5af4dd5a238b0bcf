#include "harness/cli/simulated/exact_replay.h"

#include <algorithm>
#include <cstdio>
#include <set>

#include "harness/cli/preflight.h"
#include "harness/cli/shell.h"
#include "harness/cli/simulated/simulated_run.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/records/masking.h"
#include "harness/secrets/redact.h"
#include "harness/store/masked_run.h"
#include "harness/store/sparse_file.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> core_files_in(const fs::path& nodes) {
  std::vector<std::string> cores;
  for (const fs::directory_entry& node : fs::directory_iterator(nodes))
    for (const fs::directory_entry& file : fs::directory_iterator(node))
      if (file.path().filename().string().starts_with("core.")) cores.push_back(file.path());
  std::ranges::sort(cores);
  return cores;
}

// A core file is core.PROGRAM.PID.
std::string program_of(const fs::path& core, const SimulationRecord& record) {
  std::string name = core.stem().string().substr(std::string_view("core.").size());
  for (const auto& [path, seen] : record.guest_paths)
    if (fs::path(seen).filename() == name) return path;
  for (const auto& [path, sum] : record.inputs)
    if (fs::path(path).filename() == name) return path;
  return name;
}

// A core file has the guests' paths of the server's own libraries.
std::string debug_command(const std::string& core, const SimulationRecord& record) {
  std::set<std::string> folders;
  for (const auto& [path, seen] : record.guest_paths)
    if (path.ends_with(".so") || path.find(".so.") != path.npos)
      folders.insert(fs::path(path).parent_path());
  std::vector<std::string> words{"gdb", program_of(core, record), core};
  if (!folders.empty())
    words.insert(words.end(),
                 {"-iex", "set solib-search-path " + join({folders.begin(), folders.end()}, ":")});
  return shell_command(words);
}

void print_stop(const fs::path& folder, Nanos time, const std::string& comparison,
                const SimulationRecord& record, bool json) {
  const std::vector<std::string> cores = core_files_in(folder / "nodes");
  if (json) {
    const Value document = Value::object({{"schema", "clew.stop/1"},
                                          {"time_ns", time.count()},
                                          {"trace", comparison},
                                          {"folder", folder.string()},
                                          {"cores", Value::List(cores.begin(), cores.end())}});
    std::printf("%s\n", to_json(document).c_str());
    return;
  }
  std::printf("stopped at %s of virtual time\ntrace   %s\ndata    %s\n",
              format_duration(time).c_str(), comparison.c_str(),
              (folder / "nodes/*/data-at-stop").c_str());
  for (const std::string& core : cores)
    std::printf("debug   %s\n", debug_command(core, record).c_str());
}

}  // namespace

void repeat_simulated_run(TestArguments& test, const RunInfo& run, const fs::path& folder) {
  test.seed = run.seed;
  test.is_replay = true;
  test.keep = {};  // It could delete the run that is replayed.
  test.notify.on_finish.clear();
  if (!test.schedule.empty() && fs::exists(folder / "schedule.toml"))
    test.schedule = fs::absolute(folder / "schedule.toml").string();
  if (auto record = read_simulation_file(folder)) {
    test.interrupt_at = record->interrupted_at;
    test.replayed = std::make_shared<const SimulationRecord>(std::move(*record));
  }
}

std::string compare_replay(const fs::path& folder, const RunRecord& replay) {
  const std::optional<SimulationRecord> first = read_simulation_file(folder);
  if (!first) return {};
  const std::optional<SimulationRecord> again = read_simulation_file(replay.folder);
  if (!again) return "not compared: the replay did not finish";
  const std::string difference = describe_difference(*first, *again);
  return difference.empty() ? identical_trace : difference;
}

int replay_until(const TestArguments& test, const fs::path& folder, Nanos time,
                 const Voice& voice) {
  const std::optional<SimulationRecord> first = read_simulation_file(folder);
  if (!first) throw UsageError("--stop-at: only a finished run with --cluster sim can be stopped");
  if (time >= first->end - first->zero)
    throw UsageError("--stop-at: the run ends at " + format_duration(first->end - first->zero) +
                     "; give an earlier time");
  const std::unique_ptr<System> system = prepared_system(test, voice);
  const RunSpec spec = resolve(test, *system, PlannedCluster(test), *test.seed);
  const fs::path stopped = folder / ("stop-at-" + std::to_string(time.count() / 1000) + "us");
  fs::remove_all(stopped);
  // A run of 0.7.0 lacks this mark, which keeps the core files out of its bundle.
  if (may_have_secrets() && !has_secrets(folder)) write_file_atomically(folder / masked_file, "");
  Observer nobody;
  const auto outcome =
      SimulatedRun(test, *system, spec, stopped, first->zero + time).run(nobody, {});
  const std::string difference = describe_difference(*first, outcome.record, outcome.has_stopped);
  make_sparse(stopped / "nodes");
  print_stop(stopped, time, difference.empty() ? "identical so far" : difference, outcome.record,
             voice.json);
  return difference.empty() ? 0 : 2;
}

}  // namespace clew
