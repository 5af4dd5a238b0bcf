#include "harness/campaigns/bugs/verify_replay.h"

#include "harness/campaigns/bugs/published_bug.h"
#include "harness/cli/shell.h"
#include "reports/results/causes.h"

namespace clew {

std::optional<Verification> verify_replay(const InexactReplay& run, const VerifyOptions& options,
                                          const Voice& voice) {
  const std::filesystem::path file = run.folder / bug_file_name;
  if (!std::filesystem::exists(file)) return std::nullopt;
  const PublishedBug bug = read_bug(file);
  if (!bug.recorded.is_known()) return std::nullopt;

  FixCheck check{.bug_file = file,
                 .program = program_word(run.info.argv),
                 .command = command_for(bug, false, file).erase({"bin"}),
                 .shows_bug = [&](const Results& it) { return fail_alike(run.recorded, it); },
                 .seed = run.info.seed,
                 .store = run.test.store};
  const RunCommand replayed(run.test);
  check.command.system = replayed.system;
  if (const auto* bin = replayed.find("bin")) check.command.options.push_back(*bin);

  Verification verification(bug.recorded, 1);
  if (run.has_same_servers)
    verification.doubt(
        "the servers are those of the failed run; name the new ones by --bin or --system");
  // Its schedule is not the one that was measured, so its pass does not count.
  const RunRecord first = finished_run(run.replay.exit_code, run.replay.folder);
  if (const bool shows_bug = first.results && check.shows_bug(*first.results);
      shows_bug || first.outcome != RunOutcome::passed)
    verification.see(run.info.seed, first, shows_bug);
  verify_fix(check, options, voice, verification);
  return verification;
}

}  // namespace clew
