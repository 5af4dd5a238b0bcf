// The arguments of a run that is over, from what its run.json tells.

#include <map>
#include <utility>

#include "harness/cli/options/arguments.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/shipped_systems.h"
#include "harness/cli/options/test_arguments.h"
#include "harness/cli/options/tested_options.h"
#include "harness/error.h"
#include "harness/run/server_settings.h"
#include "harness/store/run_journals.h"
#include "harness/systems/described/described_system.h"

namespace clew {
namespace {

// The defaults that `run` had, as options, where today's may be different.
std::map<std::string, std::string> recorded_defaults(const RunInfo& run,
                                                     const TestArguments& test) {
  std::map<std::string, std::string> defaults;
  if (!run.compared_options) return defaults;
  // These come back with the server settings.
  const auto randomized = options_set_by(run.server_settings, *make_system(test));
  for (const OptionRow& row : test.rows)
    for (const auto& [name, text] : run.options)
      if (name == row.name && row.values.empty() && !row.placeholder.empty() && !text.empty() &&
          (text != row.fallback || name == "rate") && name != "schedule" &&
          !randomized.contains(name))
        defaults[name] = text;
  return defaults;
}

}  // namespace

TestArguments parse_test(std::vector<std::string> words) {
  words.emplace_back("--config=none");
  const auto parsed = parse_arguments(words);
  auto* test = parsed ? dynamic_cast<TestArguments*>(parsed->command.get()) : nullptr;
  if (test == nullptr) throw UsageError("these are not the options of a run of clew test");
  return std::move(*test);
}

TestArguments arguments_of(const RunInfo& run, const std::filesystem::path& folder) {
  if (run.argv.empty()) throw UsageError("the run was not recorded by clew test");
  // Of a described system the run has kept the description.
  if (const auto kept = folder / "system.toml"; std::filesystem::exists(kept))
    for (const std::string& word : run.argv)
      if (const std::string name = read_system(word).name;
          (is_described(name) || is_shipped(name)) && title_of(name) == run.system)
        add_described_system(name, kept);
  const TestArguments typed = parse_test(run.argv);
  const auto defaults = recorded_defaults(run, typed);
  std::vector<std::string> words = run.argv;
  for (const auto& [name, text] : defaults) words.push_back("--" + name + "=" + text);
  TestArguments test = parse_test(words);
  test.given = typed.given;
  // The file may have changed or be gone.
  if (!std::exchange(test.known_issues_file, {}).empty())
    test.known_issues = known_issue_journal.read(folder);
  test.rows = with_defaults_of({.defaults = defaults}, typed.rows);
  return test;
}

}  // namespace clew
