#pragma once

#include <cstddef>
#include <filesystem>
#include <string>

#include "harness/cli/voice.h"
#include "harness/store/store.h"
#include "reports/results/results.h"

namespace clew {

// Writes results.json, report.html, junit.xml and summary.md, each atomically.
void write_reports(const RunDir& dir, const Results& results, std::size_t most_bytes);

// Writes the reports and prints the outcome. A report that cannot be written is
// told on stderr and costs exit code 4, but never hides a violation. Returns the
// exit code.
int deliver(const Results& results, const RunDir& dir, const Voice& voice);

// The outcome as text, or results.json. `run_dir` may be empty.
std::string results_text(const Results& results, const std::filesystem::path& run_dir,
                         const Voice& voice);
// Prints that to stdout.
void print_results(const Results& results, const std::filesystem::path& run_dir,
                   const Voice& voice);

// Whether the locale can show more than ASCII.
bool utf8_locale();
std::string for_terminal(const std::string& text);  // In ASCII, unless the locale has UTF-8.

}  // namespace clew
