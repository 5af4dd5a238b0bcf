#include "harness/campaigns/bugs/regression_suite.h"

#include <set>

#include "harness/error.h"
#include "harness/util/exit_codes.h"
#include "harness/util/text.h"
#include "reports/files/junit_suite.h"
#include "reports/wording.h"

namespace clew {

BugFolder read_bug_folder(const std::filesystem::path& folder) {
  std::set<std::filesystem::path> files;
  std::error_code error;
  // Editors and archivers leave hidden copies.
  for (const auto& entry : std::filesystem::directory_iterator(folder, error))
    if (const std::string name = ascii_lower(entry.path().filename().string());
        name.ends_with(".toml") && !name.starts_with('.'))
      files.insert(entry.path());
  if (error) throw UsageError("cannot read the folder " + folder.string() + ": " + error.message());
  BugFolder found;
  for (const std::filesystem::path& file : files)
    if (is_bug_file(file))
      found.tests.push_back({file, read_bug(file)});
    else
      found.other_files.push_back(file.filename());
  if (found.tests.empty())
    throw UsageError(folder.string() +
                     " has no TOML file with a [bug] table; clew explore and clew minimize write "
                     "one as bug.toml");
  return found;
}

std::string regression_junit(const std::vector<RegressionTest>& tests) {
  Markup xml;
  xml.raw("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n").open("testsuites").raw("\n");
  for (const RegressionTest& test : tests) {
    JunitRun run{.name = plain(test.bug.name), .exit_code = test.exit_code, .trouble = test.result};
    if (test.exit_code == exit_violation) {
      const Verification::FailedRun& failure = test.verification.value().failure.value();
      run.results = &failure.results;
      if (!failure.folder.empty()) run.attachment = failure.folder / "report.html";
    }
    write_suite(xml, run);
  }
  return xml.close().raw("\n").take();
}

}  // namespace clew
