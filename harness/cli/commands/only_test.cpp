// For clew-etcd, which ./clew builds for the first test and calls for nothing else.

#include "harness/cli/commands/commands.h"
#include "harness/cli/options/completion.h"
#include "harness/error.h"
#include "harness/systems/described/described_system.h"

namespace clew {

int execute(const Arguments& arguments) {
  if (arguments.command == Arguments::Command::test) return test_command(arguments);
  throw UsageError("this program can only test; ./clew builds the one that does it all");
}

int complete_command(const std::vector<std::string>& /*words*/) { return 0; }

void add_described_system(const std::string& system, const std::filesystem::path& /*file*/) {
  throw UsageError(system +
                   ": this program only knows etcd; ./clew builds the one that does it all");
}
std::vector<ExistingNode> existing_nodes(const std::string& /*system*/) { return {}; }
std::string description_to_keep(const std::string& /*system*/) { return {}; }

}  // namespace clew
