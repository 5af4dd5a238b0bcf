#include "harness/cli/options/export_arguments.h"

#include <CLI/CLI.hpp>

#include "harness/cli/options/common_options.h"
#include "harness/cli/options/option_table.h"

namespace clew {
namespace {

const std::vector<std::string> forms = {"jsonl", "edn", "porcupine", "chrome", "csv", "bundle"};

}  // namespace

CLI::App* add_export(CLI::App& app, ExportArguments& arguments) {
  CLI::App* command = app.add_subcommand(
      "export", "write a run's operations for other programs, or pack the run into one file");
  command
      ->add_option("run", arguments.input,
                   "a run's folder, latest, or a history; - is standard input")
      ->required()
      ->type_name("RUN_OR_FILE");
  command
      ->add_option("--to", arguments.to,
                   "edn is Jepsen's, chrome a trace for ui.perfetto.dev, bundle all files of the "
                   "run as .tar.gz")
      ->capture_default_str()
      ->type_name("FORM")
      ->check(one_of(forms));
  command
      ->add_option("-o,--output", arguments.output,
                   "a file; default standard output, for a bundle NAME-TIME.tar.gz")
      ->type_name("FILE");
  add_store(*command, arguments.store);
  add_import_options(*command, arguments.fail_means, arguments.independent);
  return command;
}

}  // namespace clew
