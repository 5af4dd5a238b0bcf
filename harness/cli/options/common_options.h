#pragma once

#include <string>
#include <vector>

#include "harness/cli/options/arguments.h"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace clew {

// Options that several commands have.

void add_config(CLI::App& command, Voice& voice);       // Every command.
void add_report_size(CLI::App& command, Voice& voice);  // Those that write reports.
CLI::Option* add_expect(CLI::App& command, std::string& expect, const char* help);
void add_gates(CLI::App& command, std::vector<std::string>& gates, const char* help);
// How to read what other programs recorded.
void add_import_options(CLI::App& command, std::string& fail_means, bool& independent);

}  // namespace clew
