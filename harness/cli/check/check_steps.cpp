#include "harness/cli/check/check_steps.h"

#include <cstdio>

#include "harness/cli/shell.h"
#include "harness/cli/status/violation_news.h"
#include "harness/defaults.h"
#include "harness/util/memory_guard.h"
#include "harness/util/program_name.h"
#include "reports/results/gates.h"
#include "workloads/workload.h"

namespace clew {
namespace {

// Those that differ from the workload's defaults.
void add_workload_options(std::vector<std::string>& words, const CheckArguments& check) {
  const auto& specs = WorkloadRegistry::instance().find("workload", check.workload).options;
  const Options defaults = defaults_of(specs);
  for (const OptionSpec& spec : specs) {
    const std::string option = "--" + std::string(spec.name);
    if (spec.kind == OptionSpec::Kind::flag) {
      if (check.workload_options.flag(spec.name)) words.push_back(option);
    } else if (check.workload_options.many(spec.name) != defaults.many(spec.name)) {
      for (const std::string& value : check.workload_options.many(spec.name))
        words.insert(words.end(), {option, value});
    }
  }
}

}  // namespace

std::string check_command_for(const CheckArguments& check, const std::string& what) {
  std::vector<std::string> words{std::string(program_name()), "check", what};
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty()) words.insert(words.end(), {option, value});
  };
  add("--workload", check.workload);
  if (!check.workload.empty()) add_workload_options(words, check);
  add("--model", check.model);
  add("--model-command", check.model_command);
  add("--isolation", check.isolation);
  if (check.negative_balances) words.emplace_back("--allow-negative-balances");
  if (check.initial) words.insert(words.end(), {"--initial", *check.initial});
  add("--fail-means", check.fail_means);
  if (check.independent) words.emplace_back("--independent");
  add("--fields", check.fields);
  if (check.key) add("--key", *check.key);
  for (const std::string& gate : check.gates) words.insert(words.end(), {"--gate", gate});
  add("--expect", check.expect);
  return shell_command(words);
}

void use_gates(Results& results, const CheckArguments& check) {
  if (!check.gates.empty()) results.gates = parse_gates(check.gates);
}

void judge_aloud(const Results& results, Limits limits, const Voice& voice,
                 const std::function<void(const Limits&)>& analyze) {
  const bool redraws = voice.progress == ProgressStyle::terminal;
  const std::string clear = redraws ? "\r\x1b[K" : "";
  {
    const auto say = [&](const std::string& line) {
      if (!voice.quiet) std::fputs((clear + "clew: " + line + "\n").c_str(), stderr);
    };
    const auto redraw = [&](const std::string& text) {
      std::fputs((clear + "clew: " + text).c_str(), stderr);
    };
    ViolationNews news(limits.explaining, say,
                       redraws ? ViolationNews::Say(redraw) : ViolationNews::Say());
    limits.proven = [&news](const std::string& key) { news.tell(key); };
    analyze(limits);
  }
  std::fputs(clear.c_str(), stderr);
  if (results.cause.is(cause_code::memory_limit) &&
      allocation_failed())  // --check-memory would not help.
    std::fprintf(stderr, "clew: %s\n", out_of_memory_message());
}

ReadLimits read_limits_of(const Limits& options, const std::stop_token& stop) {
  ReadLimits limits{.memory_bytes = options.memory_bytes, .stop = stop};
  if (options.time < std::chrono::hours(24 * 365)) limits.deadline = Clock::now() + options.time;
  return limits;
}

}  // namespace clew
