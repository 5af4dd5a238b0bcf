#include "harness/cli/deliver.h"

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <string_view>

#include "harness/analysis/assemble.h"
#include "harness/cli/shell.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/ordered_events.h"
#include "harness/util/exit_codes.h"
#include "harness/util/heap.h"
#include "harness/util/memory_guard.h"
#include "harness/util/program_name.h"
#include "reports/reporter.h"
#include "reports/results/recording.h"
#include "reports/wording.h"

namespace clew {
namespace {

bool set(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' && std::string_view(value) != "0";
}

// Flag, then NO_COLOR, then FORCE_COLOR and CLICOLOR_FORCE, then whether it is a terminal.
bool colour_wanted(When when) {
  if (when != When::automatic) return when == When::always;
  const char* no_colour = std::getenv("NO_COLOR");
  if (no_colour != nullptr && *no_colour != '\0') return false;
  if (set("FORCE_COLOR") || set("CLICOLOR_FORCE")) return true;
  const char* term = std::getenv("TERM");
  if (term != nullptr && std::string_view(term) == "dumb") return false;
  return ::isatty(STDOUT_FILENO) == 1;
}

std::string summary_for(const Results& results, const std::filesystem::path& run_dir,
                        const Voice& voice) {
  const bool colour = colour_wanted(voice.colour);
  // Without a run there may be no report to leave the proof to.
  if (voice.verbose || run_dir.empty() || results.system.empty())
    return text_summary(results, run_dir, colour, utf8_locale());
  const bool can_shrink = results.exit_code == exit_violation && !results.faults.empty();
  return brief_summary(
      results, run_dir, colour, utf8_locale(),
      can_shrink ? shell_command({std::string(program_name()), "minimize", run_dir.string()}) : "");
}

}  // namespace

bool utf8_locale() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const char* value = std::getenv(name);
    if (value == nullptr || *value == '\0') continue;
    const std::string_view text(value);
    return text.find("UTF-8") != text.npos || text.find("utf8") != text.npos ||
           text.find("UTF8") != text.npos;
  }
  return false;
}

std::string for_terminal(const std::string& text) { return utf8_locale() ? text : to_ascii(text); }

void write_reports(const RunDir& dir, const Results& results, std::size_t most_bytes) {
  if (most_bytes == 0)  // A trial, whose folder only clew reads.
    return write_file_atomically(dir.file("results.json"), results_to_json(results));
  std::exception_ptr first;  // One report that fails must not cost the others.
  const auto attempt = [&](const auto& step) {
    try {
      step();
    } catch (...) {
      if (!first) first = std::current_exception();
    }
  };
  Recording recording;
  attempt([&] { recording = read_recording(dir.path(), results); });
  for (const auto& item : ReporterRegistry::instance().entries()) {
    attempt([&] {
      const auto reporter = item.second.make({});
      std::string text = reporter->render(results, recording);
      for (int detail = 1; reporter->shows_recording() && text.size() > most_bytes &&
                           detail <= static_cast<int>(Detail::none);
           ++detail) {
        recording = read_recording(dir.path(), results, static_cast<Detail>(detail));
        text = reporter->render(results, recording);
      }
      write_file_atomically(dir.file(std::string(reporter->file_name()).c_str()), text);
    });
  }
  if (first) std::rethrow_exception(first);
}

std::string results_text(const Results& results, const std::filesystem::path& run_dir,
                         const Voice& voice) {
  std::string text = voice.json ? results_to_json(results) : summary_for(results, run_dir, voice);
  if (!text.empty() && text.back() != '\n') text += '\n';
  return text;
}

void print_results(const Results& results, const std::filesystem::path& run_dir,
                   const Voice& voice) {
  const std::string text = results_text(results, run_dir, voice);
  std::fwrite(text.data(), 1, text.size(), stdout);
  std::fflush(stdout);
}

int deliver(const Results& results, const RunDir& dir, const Voice& voice) {
  std::string problem;
  int code = results.exit_code;
  // Its reports need another pass over the history, for which the verdict need not wait.
  const bool is_long = history_text_bytes(dir.file("history.jsonl")) >= long_history_bytes;
  if (is_long) {
    print_results(results, dir.path(), voice);
    if (!voice.quiet) std::fputs("clew: writing the reports\n", stderr);
    trim_heap();
  }
  try {
    write_reports(dir, results, voice.report_max_mb * 1'000'000);
  } catch (const EnvironmentError& e) {
    problem = e.what();
    code = worse_exit_code(code, exit_environment);
  } catch (const UsageError& e) {  // A damaged file of the run.
    std::fprintf(stderr, "clew: %s\n", e.what());
    code = worse_exit_code(code, exit_usage);
  } catch (const std::bad_alloc&) {
    problem = out_of_memory_message();
    code = worse_exit_code(code, exit_unknown);
  } catch (const std::exception& e) {
    problem = std::string("internal error in a report: ") + e.what();
    code = worse_exit_code(code, exit_internal);
  }
  if (!is_long) print_results(results, dir.path(), voice);
  if (!problem.empty())
    std::fprintf(stderr, "clew: %s; the verdict stands, clew report writes the reports again\n",
                 problem.c_str());
  return code;
}

}  // namespace clew
