#include "harness/campaigns/certify/certificates.h"

#include "harness/campaigns/launcher/launcher.h"
#include "harness/campaigns/launcher/scratch.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/node/process.h"

namespace clew {

namespace fs = std::filesystem;

void add_certificate(const fs::path& run, Deadline deadline, const std::stop_token& stop) {
  // `clew check` rewrites the reports of the folder that it checks, so it gets a copy.
  const CampaignScratch scratch;
  const fs::path copy = scratch.path() / "run", made = scratch.path() / certificate_file;
  std::error_code error;
  fs::create_directory(copy, error);
  for (const fs::directory_entry& entry : fs::directory_iterator(run))
    if (entry.is_regular_file() && !error)
      fs::copy_file(entry.path(), copy / entry.path().filename(), error);
  if (error) return;  // The dossier shows that it has none.
  const RunRecord check = launch_clew(
      {.words = {"check", copy.string(), "--certificate=" + made.string(), "--report-max-mb=1"},
       .deadline = deadline},
      stop);
  if (!check.was_cut_short && fs::exists(made))
    write_file_atomically(run / certificate_file, read_file(made));
}

fs::path verifier_program() {
  fs::path program = fs::read_symlink("/proc/self/exe").parent_path() / "clew-verify";
  if (!fs::exists(program))
    throw EnvironmentError(program.string() + " is missing; build or install clew again");
  return program;
}

VerifierAnswer verify_certificate(const fs::path& run, Deadline deadline) {
  if (!fs::exists(run / certificate_file)) return {};
  const CommandResult result =
      run_command({verifier_program().string(), "history.jsonl", certificate_file}, deadline, run);
  if (result.timed_out) return {2, "not verified in time"};
  return {result.exit_code, last_line_of(result.out + result.err)};
}

}  // namespace clew
