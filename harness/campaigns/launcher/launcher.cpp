#include "harness/campaigns/launcher/launcher.h"

#include <fcntl.h>

#include <cerrno>
#include <csignal>

#include "harness/campaigns/launcher/process_tree.h"
#include "harness/campaigns/launcher/run_progress.h"
#include "harness/campaigns/launcher/scratch.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/regular_file.h"
#include "harness/node/process.h"
#include "harness/rng.h"
#include "harness/secrets/redact.h"
#include "harness/store/store.h"
#include "harness/util/exit_codes.h"
#include "harness/util/fd.h"
#include "harness/util/text.h"
#include "reports/wording.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr Nanos child_poll = std::chrono::milliseconds(50);

Deadline from_now(Nanos limit) { return limit == never ? Deadline::max() : Clock::now() + limit; }

// The second signal skips the check, so the rest of the time goes to cleaning up.
void interrupt_child(const Process& child, Nanos time_to_save) {
  for (const Nanos time : {time_to_save * 3 / 4, time_to_save / 4}) {
    ::kill(child.pid(), SIGINT);
    if (child.await(Life::gone, Clock::now() + time)) return;
  }
}

// Without the clauses that name a file in `folder`, which is about to be deleted.
std::string without_files_in(const std::string& message, const fs::path& folder) {
  std::vector<std::string> clauses = split_by(message, "; ");
  const std::string first = clauses.front();
  std::erase_if(clauses, [&](const std::string& clause) {
    return clause != first && clause.find(folder.string()) != std::string::npos;
  });
  return join(clauses, "; ");
}

}  // namespace

std::string last_line_of(std::string text) {
  while (text.ends_with('\n')) text.pop_back();
  text.erase(0, text.rfind('\n') + 1);
  return plain(redacted(text.starts_with("clew: ") ? text.substr(6) : text), 400);
}

std::string describe_unfinished(const RunRecord& run) {
  return "had not ended after " + format_duration(run.took) + " of real time" +
         (run.progress.empty() ? "" : ": " + run.progress);
}

RunRecord launch_clew(const ChildCommand& command, const std::stop_token& stop) {
  const CampaignScratch scratch;
  const fs::path errors = scratch.path() / "errors", output = scratch.path() / "output";
  const Fd out(::open(output.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600));
  if (!out) throw EnvironmentError(errno_text("open(" + output.string() + ")", errno));
  std::vector<std::string> argv = command.words;
  argv.insert(argv.begin(), fs::read_symlink("/proc/self/exe").string());
  argv.insert(argv.end(), {"--quiet", "--config=none"});

  const fs::path link = scratch.path() / "run";
  RunRecord run;
  const auto finds_folder = [&] {
    std::error_code none;
    if (const fs::path target = fs::read_symlink(link, none); !none && !command.store.empty())
      run.folder = command.store / target;
    return !run.folder.empty();
  };
  const Deadline start = Clock::now();
  Deadline overdue = from_now(command.start_limit), next_listing = start;
  std::optional<RunOutcome> cut_short;
  const Process child(
      {.argv = argv,
       .env = environment_with({std::string(own_link_variable) + "=" + link.string()}),
       .log = errors,
       .out = out.get(),
       .die_with_thread = true});
  while (!cut_short && !child.await(Life::gone, Clock::now() + child_poll)) {
    if (run.folder.empty() && finds_folder()) {
      overdue = from_now(command.limit);
      for (const fs::path& process : tested_processes(child.pid()))
        run.start_cost = std::max(run.start_cost, cpu_time_of(process));
    }
    if (command.lists_code && !run.folder.empty() && Clock::now() >= next_listing) {
      next_listing = Clock::now() + std::chrono::seconds(1);
      for (const fs::path& process : tested_processes(child.pid()))
        run.loaded_code.merge(code_loaded_by(process));
    }
    if (Clock::now() > overdue) cut_short = RunOutcome::overdue;
    if (stop.stop_requested() || Clock::now() > command.deadline) cut_short = RunOutcome::stopped;
  }
  if (cut_short) {
    if (!command.store.empty()) run.progress = progress_of_run(run.folder);
    interrupt_child(child, command.time_to_save);
  }

  run.took = Clock::now() - start;
  run.was_cut_short = cut_short.has_value();
  run.was_killed = !child.exit_code();
  run.exit_code = child.exit_code().value_or(exit_internal);
  finds_folder();
  RunRecord ended = finished_run(run.exit_code, run.folder);
  run.results = std::move(ended.results);
  // A signal that went to it alone has not stopped the campaign.
  run.outcome = ended.outcome == RunOutcome::stopped ? RunOutcome::unknown : ended.outcome;
  run.output = read_file(output);
  const std::string ending = child.status().ending;
  run.message = run.was_killed ? "it was " + (ending.empty() ? "killed" : ending)
                               : last_line_of(read_file(errors));
  if (stop.stop_requested() && run.outcome != RunOutcome::passed) cut_short = RunOutcome::stopped;
  if (cut_short && run.outcome != RunOutcome::failed) run.outcome = *cut_short;
  return run;
}

RunRecord launch_trial(ChildCommand command, const fs::path& scratch, const std::stop_token& stop) {
  const fs::path store = scratch / "store";
  command.words.insert(command.words.begin(), "__trial");
  command.words.insert(command.words.end(), {"--store=" + store.string(), "--ci=none"});
  command.store = store;
  RunRecord run = launch_clew(command, stop);
  run.message = without_files_in(run.message, store);
  return run;
}

ChildCommand simulation_limits(Deadline deadline) {
  return {.start_limit = longest_simulation,
          .limit = longest_simulation,
          .deadline = deadline,
          .time_to_save = Nanos{0}};
}

std::uint64_t derived_seed(std::uint64_t seed, const std::string& name) {
  return Rng::stream(seed, name).next() % 1'000'000'000'000;
}

}  // namespace clew
