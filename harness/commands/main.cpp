// clew: the command line. Its commands register themselves, see subcommand.h.

#include "harness/cli/error_exit.h"
#include "harness/cli/options/arguments.h"
#include "harness/error.h"
#include "harness/util/exit_codes.h"

int main(int argc, char** argv) try {
  if (argc < 2) {  // Shows what there is. But no job may pass because its command got lost.
    clew::parse_arguments({"clew", "--help"});
    return clew::exit_usage;
  }
  const auto arguments = clew::parse_arguments({argv, argv + argc});
  if (!arguments) return 0;
  try {
    return arguments->command->run(arguments->call);
  } catch (const clew::UsageError& e) {
    throw clew::UsageError(clew::located(arguments->call.origins, e.what()));
  }
} catch (const std::exception&) { return clew::report_error(); }
