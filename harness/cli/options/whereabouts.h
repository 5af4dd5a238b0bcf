#pragma once

#include <filesystem>
#include <string>

#include "harness/cli/options/option_set.h"
#include "harness/cli/options/test_arguments.h"

namespace clew {

// At the top of clew.toml these options choose what a new run tests, so a stored one ignores them.
inline constexpr const char* whereabouts_group = "Where the servers are now";

// Where the servers of a stored run are now. Empty: they are looked for.
struct Whereabouts {
  std::string system_file{}, bin{};

  void declare(OptionSet& options);
};

// arguments_of(), for a run that may have been moved or exported. `run.argv` gets the present
// paths. Throws UsageError, which names the option, for what cannot be found.
TestArguments arguments_here(RunInfo& run, const std::filesystem::path& folder,
                             const Whereabouts& given, const Voice& voice);

}  // namespace clew
