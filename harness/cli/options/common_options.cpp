#include "harness/cli/options/common_options.h"

#include <CLI/CLI.hpp>

#include "harness/cli/options/option_table.h"

namespace clew {

void add_config(CLI::App& command, Voice& voice) {
  command
      .add_option("--config", voice.config,
                  "a TOML file with options that are not typed; default clew.toml, if there is "
                  "one here; none: no file")
      ->type_name("FILE");
  command.add_flag("--print-config", voice.print_config,
                   "print the options in force and where each comes from, and do nothing");
}

void add_report_size(CLI::App& command, Voice& voice) {
  command
      .add_option(
          "--report-max-mb", voice.report_max_mb,
          "report.html stays below so many megabytes: it leaves out values, then logs, then "
          "operations, those of failing keys last")
      ->capture_default_str()
      ->type_name("NUMBER")
      ->check(between(1, 100'000));
}

CLI::Option* add_expect(CLI::App& command, std::string& expect, const char* help) {
  return command.add_option("--expect", expect, help)
      ->type_name("PROMISE")
      ->check(one_of({"linearizable", "promised"}));
}

void add_gates(CLI::App& command, std::vector<std::string>& gates, const char* help) {
  command.add_option("--gate", gates, help)
      ->expected(1)
      ->allow_extra_args(false)
      ->take_all()
      ->type_name("GATE");
}

void add_import_options(CLI::App& command, std::string& fail_means, bool& independent) {
  command
      .add_option("--fail-means", fail_means,
                  "a failed cas is absent (never happened), or observed a refusal; default "
                  "observed in console logs, else absent unless its error is compare-failed")
      ->type_name("MEANING")
      ->check(one_of({"absent", "observed"}));
  command.add_flag("--independent", independent,
                   "values are [key value] tuples of jepsen.independent; known from reads, if any");
}

}  // namespace clew
