#include "harness/cli/options/tested_options.h"

#include <algorithm>
#include <set>

#include "harness/cli/options/arguments.h"
#include "harness/cli/shell.h"
#include "harness/system.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// The same test, whatever these say. Which build is tested (bin) is what a trend follows.
constexpr std::string_view other_options =
    " bin capture check-memory check-threads check-timeout ci color config dry-run expect "
    "explain-timeout "
    "fail-fast gate help isolation json max-log-mb name nemesis on-finish on-finish-limit "
    "print-config "
    "progress progress-interval quiet report-max-mb seed store test-count time-limit workload ";

bool is_verbosity(const OptionRow& row) { return row.name == "verbose" && row.group == "Output"; }

bool is_tested(const std::string& name) {
  return other_options.find(" " + name + " ") == std::string_view::npos;
}

}  // namespace

std::vector<OptionRow> with_defaults_of(const RunSpec& spec, std::vector<OptionRow> rows) {
  for (OptionRow& row : rows)
    if (const auto it = spec.defaults.find(row.name); it != spec.defaults.end())
      row.fallback = it->second;
  return rows;
}

void record_options(RunInfo& run, const std::vector<OptionRow>& rows, const System& system) {
  const auto timers = system.facts().stock_timers;
  const auto is_timer = [&](const std::string& name) {
    return name == "read-timeout" ||
           std::ranges::any_of(timers, [&](const auto& timer) { return timer.first == name; });
  };
  std::vector<std::string> unusual, mode;
  for (const OptionRow& row : rows) {
    if (row.flags.empty() || !is_tested(row.name) || is_verbosity(row)) continue;
    if (row.group == retention_group || row.group == access_group || row.group == shards_group)
      continue;
    const std::string text = row.values.empty() ? row.fallback : join(row.values, " ");
    run.options.emplace_back(row.name, text);
    if (text == row.fallback) continue;
    unusual.push_back("--" + row.name + (row.placeholder.empty() ? "" : "=" + text));
    if (row.group.starts_with("Options of the system") && !is_timer(row.name))
      mode.push_back(unusual.back());
  }
  run.mode = shell_command(mode);
  run.compared_options = shell_command(unusual);
}

std::string compared_options(const RunInfo& run) {
  if (run.compared_options) return *run.compared_options;
  std::vector<std::string> call{"clew", "test", "--workload=" + run.workload};
  if (SystemRegistry::instance().entries().contains(run.system)) call.push_back(run.system);
  const CommandTable table = command_table(call);
  std::vector<std::string> words;
  for (const auto& [name, text] : run.options) {
    std::string as_it_comes;
    bool flag = false;
    for (const OptionRow& row : table.find("test")->options)
      if (row.name == name) as_it_comes = row.fallback, flag = row.placeholder.empty();
    if (text != as_it_comes) words.push_back("--" + name + (flag ? "" : "=" + text));
  }
  return shell_command(words);
}

std::vector<std::string> words_of(const std::vector<OptionRow>& rows) {
  static const std::set<std::string> left_out{
      "seed",      "test-count",      "store",    "name",
      "json",      "quiet",           "color",    "help",
      "config",    "print-config",    "dry-run",  "ci",
      "on-finish", "on-finish-limit", "progress", "progress-interval"};
  std::vector<std::string> words;
  for (const OptionRow& row : rows) {
    if (row.values.empty() || row.flags.empty() || left_out.contains(row.name)) continue;
    if (row.group == retention_group || row.group == shards_group || is_verbosity(row)) continue;
    if (row.placeholder.empty()) {
      words.push_back("--" + row.name);
    } else {
      for (const std::string& value : row.values) words.push_back("--" + row.name + "=" + value);
    }
  }
  return words;
}

}  // namespace clew
