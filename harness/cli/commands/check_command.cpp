#include <algorithm>
#include <cstdio>
#include <set>

#include "checkers/formats/import.h"
#include "checkers/models.h"
#include "checkers/stats.h"
#include "harness/atomic_file.h"
#include "harness/cli/commands/commands.h"
#include "harness/cli/interrupts.h"
#include "harness/cli/judge.h"
#include "harness/cli/oracles.h"
#include "harness/cli/proofs.h"
#include "harness/cli/shell.h"
#include "harness/defaults.h"
#include "harness/error.h"
#include "harness/history_file.h"
#include "harness/input.h"
#include "harness/nearest.h"
#include "harness/read_limits.h"
#include "harness/regular_file.h"
#include "nemesis/schedule/journal.h"
#include "reports/reporter.h"
#include "reports/results/gates.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view cut_warning = "the history ends inside an event, which was left out";
constexpr std::string_view untimed_warning =
    "the history has no times, only an order; a millisecond stands for each event";

History only_key(const History& history, const std::string& key) {
  std::vector<Op> kept;
  for (const Op& op : history.ops())
    if (op.key == key) kept.push_back(op);
  if (kept.empty()) throw UsageError("--key: no operation has the key '" + key + "'");
  return History(std::move(kept), history);
}

// In place of a workload, where only the model is known.
class ModelAlone final : public Workload {
 public:
  ModelAlone(const std::string& model, FailMeans fail_means)
      : model_(model_by_name(model)), fail_means_(fail_means) {}
  std::vector<Verb> verbs() const override { return verbs_of(model_); }
  Gen load() override { return nullptr; }
  std::vector<std::unique_ptr<Checker>> checkers() const override {
    std::vector<std::unique_ptr<Checker>> checkers;
    checkers.push_back(model_.make(fail_means_));
    checkers.push_back(stats({"cas", "cas-version"}));
    return checkers;
  }

 private:
  const ModelEntry& model_;
  FailMeans fail_means_;
};

// Throws UsageError, with the models that fit, where the history is none of a register.
void need_register(const History& history) {
  std::set<std::string_view> asked;
  for (const Op& op : history.ops())
    if (op.process >= 0) asked.insert(op.f);
  std::string fitting;
  for (const ModelEntry& model : models()) {
    const auto knows = [&](std::string_view f) {
      return std::find(model.functions.begin(), model.functions.end(), f) != model.functions.end();
    };
    if (!std::all_of(asked.begin(), asked.end(), knows)) continue;
    if (model.name == "cas-register") return;
    fitting += (fitting.empty() ? "" : " or ") + std::string(model.name);
  }
  if (!fitting.empty())
    throw UsageError("this is no history of a register; judge it by --model " + fitting);
}

FailMeans fail_means_of(const CheckArguments& check) {
  return check.fail_means == "absent" ? FailMeans::absent : FailMeans::observed;
}

std::unique_ptr<Workload> make_workload(const std::string& name, const Options& options) {
  return WorkloadRegistry::instance().find("workload", name).make(options);
}

// By --model or --workload; null: neither was given.
std::unique_ptr<Workload> asked_for(const CheckArguments& check) {
  if (!check.model.empty()) return std::make_unique<ModelAlone>(check.model, fail_means_of(check));
  if (check.workload.empty()) return nullptr;
  return make_workload(check.workload, check.workload_options);
}

std::unique_ptr<Workload> with_defaults(const std::string& name) {
  return make_workload(name,
                       defaults_of(WorkloadRegistry::instance().find("workload", name).options));
}

// The workload of a run, with the options that it had.
std::unique_ptr<Workload> workload_of(const RunInfo& info, const fs::path& folder,
                                      std::vector<std::string>& warnings) {
  try {
    return make_workload(info.workload, arguments_of(info, folder).test.workload_options);
  } catch (const UsageError& e) {
    warnings.push_back(
        "judged with the workload's defaults, since the run's own options are not "
        "understood: " +
        std::string(e.what()));
  }
  return with_defaults(info.workload);
}

// The words that judge `what` like this again.
std::string again(const CheckArguments& check, const std::string& what) {
  std::vector<std::string> words{"./clew", "check", what};
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty()) words.insert(words.end(), {option, value});
  };
  add("--workload", check.workload);
  add("--model", check.model);
  add("--fail-means", check.fail_means);
  if (check.independent) words.emplace_back("--independent");
  if (check.key) add("--key", *check.key);
  for (const std::string& gate : check.gates) words.insert(words.end(), {"--gate", gate});
  add("--expect", check.expect);
  return shell_command(words);
}

// Those that were asked for, in place of the run's own.
void use_gates(Results& results, const CheckArguments& check) {
  if (check.gates.empty()) return;
  results.gates.clear();
  for (const std::string& gate : check.gates) results.gates.push_back(parse_gate(gate));
}

// A violation is told at once: that it is proven takes less time than to show it well.
void judge_aloud(Results& results, const History& history, const Workload& workload,
                 const CheckOptions& options, const Voice& voice, const std::stop_token& stop,
                 std::vector<Verdict> others = {}) {
  const bool redraws = voice.progress == ProgressStyle::terminal;
  const std::string clear = redraws ? "\r\x1b[K" : "";
  {
    const auto say = [&](const std::string& line) {
      if (!voice.quiet) std::fputs((clear + "clew: " + line + "\n").c_str(), stderr);
    };
    const auto redraw = [&](const std::string& text) {
      std::fputs((clear + "clew: " + text).c_str(), stderr);
    };
    ViolationNews news(options.explaining, say,
                       redraws ? ViolationNews::Say(redraw) : ViolationNews::Say());
    judge(results, history, workload, options, stop, news, std::move(others));
  }
  std::fputs(clear.c_str(), stderr);
}

// The gates that a run was started with, where its results cannot tell: one that is forgotten
// would be a pass.
std::vector<Gate> gates_typed(const RunInfo& info) {
  const std::string option = "--gate";
  std::vector<Gate> gates;
  for (std::size_t i = 0; i < info.argv.size(); ++i) {
    if (info.argv[i].starts_with(option + "="))
      gates.push_back(parse_gate(info.argv[i].substr(option.size() + 1)));
    if (info.argv[i] == option && i + 1 < info.argv.size())
      gates.push_back(parse_gate(info.argv[i + 1]));
  }
  return gates;
}

// What only the results of the run know: who led, and its gates if they were changed since.
void take_over(Results& results, const RunInfo& info, const fs::path& file) {
  std::error_code error;
  if (!fs::exists(file, error)) {
    results.warnings.emplace_back("the run did not end by itself: this is what was recorded of it");
    results.gates = gates_typed(info);
    return;
  }
  try {
    const Results before = results_from_json(read_regular_file(file));
    results.leaders = before.leaders;
    results.zero = before.zero;
    for (const Gate& gate : before.gates) results.gates.push_back(parse_gate(gate.text));
  } catch (const UsageError& e) {
    results.warnings.push_back("results.json is damaged: who led is not known (" +
                               std::string(e.what()) + ")");
    results.gates = gates_typed(info);
  }
}

// Judging has these limits, too.
ReadLimits limits_of(const CheckOptions& options, const std::stop_token& stop) {
  ReadLimits limits{.memory_bytes = options.memory_bytes, .stop = stop};
  if (options.timeout < std::chrono::hours(24 * 365))
    limits.deadline = Clock::now() + options.timeout;
  return limits;
}

// A run's folder: everything that was saved about it goes into the results.
int check_run(const CheckArguments& check, const Voice& voice, const RunDir& dir,
              const std::stop_token& stop) {
  RunInfo info{};
  try {
    info = run_info_from_json(read_regular_file(dir.file("run.json")));
  } catch (const UsageError& e) { throw UsageError(dir.path().string() + ": " + e.what()); }
  std::error_code error;
  if (!fs::exists(dir.file("history.jsonl"), error))
    throw UsageError(
        dir.path().string() +
        ": nothing was recorded, for its cluster did not start; nodes/n1/log tells why");
  HistoryFile file = read_history_file(dir.file("history.jsonl"), limits_of(check.check, stop));
  Results results = results_of(info);
  if (!check.expect.empty()) results.expects_promised = check.expect == "promised";
  auto workload = asked_for(check);
  if (!workload) workload = workload_of(info, dir.path(), results.warnings);
  results.verbs = workload->verbs();
  if (file.cut) results.warnings.emplace_back(std::string(cut_warning) + ": the run was killed");
  if (fs::exists(dir.file("schedule.jsonl"), error))
    results.faults = read_journal(dir.file("schedule.jsonl"));
  take_over(results, info, dir.file("results.json"));
  use_gates(results, check);
  results.check_command = again(check, dir.path().string());
  History history(std::move(file.ops), info.concurrency);
  if (check.key) history = only_key(history, *check.key);
  const fs::path recorded = dir.file("history.jsonl");
  HistoryReference reference;
  if (!check.certificate.empty()) reference = refer_to(recorded, read_file(recorded), history);
  // Of a part nobody can say whether the whole recovered.
  std::vector<Verdict> others;
  if (!check.key) others = ask_oracles(results, history, dir.path());
  judge_aloud(results, history, *workload, check.check, voice, stop, std::move(others));
  int code = results.exit_code;
  if (check.key) {
    print_results(results, dir.path(), voice);  // A part must not replace the whole.
  } else {
    code = deliver(results, dir, voice);
  }
  return worse_exit_code(code, save_proofs(check, voice, results, recorded, reference));
}

// Takes a step with what is in a file: its mistakes are those of the file.
template <class Step>
auto of_file(const std::string& path, const Step& step) {
  try {
    return step();
  } catch (const UsageError& e) {
    throw UsageError((path == "-" ? std::string(standard_input) : path) + ": " + e.what());
  }
}

// What it means that the history was not read to its end; the exit code.
int tell_limit(const std::string& input, const LimitReached& limit) {
  const std::string cause = limit.what();
  const std::string option = cause == "time limit"     ? "; --check-timeout raises it"
                             : cause == "memory limit" ? "; --check-memory raises it"
                                                       : "";
  std::fprintf(stderr, "clew: %s: not judged: %s while it was read%s\n", input.c_str(),
               cause.c_str(), option.c_str());
  return 2;
}

int check_file(const CheckArguments& check, const Voice& voice, const std::string& path,
               const std::stop_token& stop) {
  auto workload = asked_for(check);
  if (!workload) workload = with_defaults("register");
  ImportOptions options{.independent = check.independent};
  if (!check.fail_means.empty()) options.fail_means = fail_means_of(check);
  options.limits = limits_of(check.check, stop);
  std::string text = read_input(path, options.limits);
  std::string as_it_was = check.certificate.empty() ? std::string() : text;
  Imported imported = of_file(path, [&] { return import_history(text, options); });
  text = {};
  if (!check.certificate.empty() && !imported.verbatim)
    throw UsageError("--certificate: " + path +
                     " is not in clew's own format; convert it first: clew convert " + path);
  History history = of_file(path, [&] { return history_of(imported); });
  HistoryReference reference;
  if (!check.certificate.empty()) reference = refer_to(path, as_it_was, history);
  as_it_was = {};  // Judging may need the memory.
  if (check.key) history = only_key(history, *check.key);
  if (check.model.empty() && check.workload.empty()) of_file(path, [&] { need_register(history); });
  Results results{};
  results.workload = !check.model.empty() ? check.model : check.workload;
  if (results.workload.empty()) results.workload = "register";
  results.clew_version = CLEW_VERSION;
  use_gates(results, check);
  results.check_command = again(check, path);
  if (imported.cut) results.warnings.emplace_back(cut_warning);
  if (!imported.timed) results.warnings.emplace_back(untimed_warning);
  for (const std::string& lost : imported.lost) results.warnings.push_back("passed over: " + lost);
  if (!imported.names.empty())
    results.warnings.push_back("clients are told by number here: " + imported.names);
  of_file(path, [&] { judge_aloud(results, history, *workload, check.check, voice, stop); });
  print_results(results, {}, voice);
  return save_proofs(check, voice, results, path, reference);
}

// What is neither a file nor a run was most likely meant to be a file.
[[noreturn]] void miss(const CheckArguments& check, const std::string& input) {
  const fs::path folder = fs::path(input).parent_path();
  std::vector<std::string> there;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(folder.empty() ? "." : folder, error))
    there.push_back(entry.path().filename());
  const std::string guess = nearest(fs::path(input).filename().string(), there);
  throw UsageError(input + ": there is no such file" +
                   (guess.empty() ? ", and no such run in " + check.store
                                  : "; did you mean '" + (folder / guess).string() + "'?"));
}

int check_input(const CheckArguments& check, const Voice& voice, const std::string& input,
                const std::stop_token& stop) {
  std::error_code error;
  if (input == "-") return check_file(check, voice, input, stop);
  if (fs::exists(input, error) && !fs::is_directory(input, error))
    return check_file(check, voice, input, stop);
  if (!fs::exists(input, error) && !fs::exists(fs::path(check.store) / input, error) &&
      input != "latest")
    miss(check, input);
  return check_run(check, voice, RunDir::open(check.store, input), stop);
}

}  // namespace

int check_command(const Arguments& arguments) {
  const CheckArguments& check = arguments.check;
  if (!check.model.empty()) model_by_name(check.model);  // A typo is told before any file is read.
  Interrupts interrupts;
  interrupts.only_judging();
  int code = 0;
  for (const std::string& input : check.inputs) {
    try {
      code =
          worse_exit_code(code, check_input(check, arguments.voice, input, interrupts.judging()));
    } catch (const LimitReached& limit) {
      code = worse_exit_code(code, tell_limit(input, limit));
    } catch (const UsageError& e) {
      if (check.inputs.size() == 1) throw;
      std::fprintf(stderr, "clew: %s\n", e.what());  // It must not hide what the others show.
      code = worse_exit_code(code, 254);
    }
    if (interrupts.exit_code() != 0) return code == 1 ? 1 : interrupts.exit_code();
  }
  return code;
}

int report_command(const Arguments& arguments) {
  const RunDir dir = RunDir::open(arguments.report_store, arguments.report_run);
  Results results{};
  try {
    results = results_from_json(read_regular_file(dir.file("results.json")));
  } catch (const UsageError& e) {
    throw UsageError(std::string(e.what()) + "; clew check " + dir.path().string() +
                     " makes it anew");
  }
  return deliver(results, dir, arguments.voice);
}

}  // namespace clew
