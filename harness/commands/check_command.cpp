#include <algorithm>
#include <cstdio>

#include "checkers/formats/import.h"
#include "harness/analysis/analysis.h"
#include "harness/analysis/assemble.h"
#include "harness/campaigns/certify/seal.h"
#include "harness/cli/check/check_file.h"
#include "harness/cli/check/check_steps.h"
#include "harness/cli/check/check_workload.h"
#include "harness/cli/check/proofs.h"
#include "harness/cli/check/quick_checks.h"
#include "harness/cli/deliver.h"
#include "harness/cli/interrupts.h"
#include "harness/cli/options/chosen_plugins.h"
#include "harness/cli/options/isolation_option.h"
#include "harness/cli/options/limit_options.h"
#include "harness/cli/options/tested_options.h"
#include "harness/cli/subcommand.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/input.h"
#include "harness/io/read_limits.h"
#include "harness/store/history_folder.h"
#include "harness/util/exit_codes.h"
#include "harness/util/memory_guard.h"
#include "harness/util/nearest.h"
#include "reports/results/gates.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// A run's folder: everything that was saved about it goes into the results.
int check_run(const CheckArguments& check, const Voice& voice, const RunDir& dir,
              const std::stop_token& stop) {
  StoredRun run = open_stored_run(dir.path(), read_limits_of(check.check, stop));
  if (!check.certificate.empty() || check.fail_means == "absent" || !check.model_command.empty())
    load_history(run);
  Results& results = run.results;
  results.options = compared_options(run.info);
  if (check.fail_means == "absent") forget_refusals(run.ops);
  if (!check.expect.empty()) results.expects_promised = check.expect == "promised";
  const auto workload = recall_plugins(run, check);
  use_gates(results, check);
  results.check_command = check_command_for(check, dir.path().string());
  const fs::path recorded = dir.file("history.jsonl");
  HistoryReference reference;
  if (!check.certificate.empty()) reference = refer_to(recorded, read_file(recorded), run.ops);
  judge_aloud(results, check.check, voice,
              [&](const Limits& limits) { analyze_run(run, *workload, limits, stop, check.key); });
  int code = results.exit_code;
  if (check.key) {
    Voice with_proof = voice;  // No report has it: a part must not replace the whole.
    with_proof.verbose = true;
    print_results(results, dir.path(), with_proof);
  } else {
    code = deliver_unless_sealed(results, dir, voice);
  }
  return worse_exit_code(code, save_proofs(check, voice, results, recorded, reference));
}

// What it means that the history was not read to its end; the exit code.
int tell_limit(const std::string& input, const LimitReached& limit) {
  const Cause cause = limit.cause();
  const bool memory = cause.is(cause_code::memory_limit);
  const std::string option = cause.is(cause_code::time_limit) ? "; --check-timeout raises it"
                             : memory                         ? "; --check-memory raises it"
                                                              : "";
  const bool capped = memory && usable_part_of_memory() < 1;
  std::fprintf(stderr, "clew: %s: not checked: %s while it was read%s%s\n", input.c_str(),
               cause.c_str(), option.c_str(), capped ? ", up to the limit of the cgroup" : "");
  return 2;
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

// Options that do not apply to an input are dropped if they come from a file, else refused.
int check_input(const Invocation& call, CheckArguments check, const std::string& input,
                const std::optional<QuickChecks::Checked>& known, const std::stop_token& stop) {
  const auto typed = [&](const char* option) { return !call.from_file(option); };
  if (const auto file = history_file_named(input, check.store)) {
    guard_input(input == "-" ? std::string(standard_input) : file->string());
    if (check.expect == "promised" && typed("expect"))
      throw UsageError("--expect promised: " + input +
                       " is a history, and only a run knows what its system promises; name a "
                       "model, such as stale-reads");
    if (call.voice.report_max_mb != Voice().report_max_mb && typed("report-max-mb") &&
        check.inputs.size() == 1)
      throw UsageError("--report-max-mb: " + input + " is a history, and only a run gets a report");
    if (check.expect == "promised") check.expect.clear();
    if (!known || *file != input) return check_file(check, call.voice, *file, stop);
    std::fwrite(known->output.data(), 1, known->output.size(), stdout);
    std::fflush(stdout);
    return known->exit_code;
  }
  std::error_code error;
  if (!fs::exists(input, error) && !fs::exists(fs::path(check.store) / input, error) &&
      input != "latest")
    miss(check, input);
  const RunDir dir = RunDir::open(check.store, input);
  guard_input(dir.path().string());
  if (check.independent && typed("independent"))
    throw UsageError("--independent: applies to history files; a run has its keys already");
  if (check.initial && typed("initial"))
    throw UsageError("--initial: the keys of a run start empty; to check it otherwise, give " +
                     dir.file("history.jsonl").string());
  if (!check.fields.empty() && typed("fields"))
    throw UsageError("--fields: applies to Porcupine's operations, not to a run");
  if (check.expects_less())
    throw UsageError("--expect " + check.expect +
                     ": a run takes linearizable or promised; to check it otherwise, give " +
                     dir.file("history.jsonl").string());
  check.independent = false;
  check.fields.clear();
  check.initial.reset();
  return check_run(check, call.voice, dir, stop);
}

void check_model_command(const CheckArguments& check) {
  if (check.model_command.empty()) throw UsageError("--model-command: the command is empty");
  const auto refuse = [](bool given, const std::string& option) {
    if (given) throw UsageError(option + ": does not apply with --model-command; leave one out");
  };
  refuse(!check.model.empty(), "--model");
  refuse(!check.workload.empty(), "--workload");
  refuse(!check.isolation.empty(), "--isolation");
  refuse(check.initial.has_value(), "--initial");
  refuse(!check.certificate.empty(), "--certificate");
}

void check_expectation(CheckArguments& check) {
  if (check.expects_less() && !check.certificate.empty())
    throw UsageError("--certificate: clew-verify knows no --expect " + check.expect +
                     "; leave one out");
  if (check.expect != "eventual") return;
  if ((!check.model.empty() && check.model != "set") || !check.workload.empty() ||
      !check.model_command.empty() || !check.isolation.empty() || check.initial)
    throw UsageError("--expect eventual: applies to --model set only, which starts empty");
  check.model = "set";
}

class CheckCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "check";
  static constexpr std::string_view summary =
      "check recorded histories or runs, without starting a cluster";
  static constexpr int rank = 2;

  void declare(OptionSet& options) override {
    options.alias("analyze");
    options
        .add("input", &check_.inputs, "RUN_OR_FILE",
             "what to check: a run's folder, latest for the newest run, a folder of a Jepsen "
             "store, or a history file. A history is JSON, EDN, a Jepsen log or Plume's text, and "
             "may be gzipped; - is standard input")
        .required();
    options.add_store(check_.store);
    options.add("-w,--workload", &check_.workload, "WORKLOAD",
                "check the history as this workload does; default: the run's own workload, or else "
                "register");
    options.add("--model", &check_.model, "MODEL", "check against this model; see clew list models")
        .excludes("--workload");
    options.add("--model-command", &check_.model_command, "PROGRAM",
                "check against a model of your own: a shell command that reads a state and an "
                "operation as a line of JSON, and prints the possible next states");
    options.add("--isolation", &check_.isolation, "LEVEL",
                "check transactions against this level, such as snapshot-isolation; default: the "
                "run's own, or strict-serializable");
    options.flag("--allow-negative-balances", check_.negative_balances,
                 "with --model bank: allow an account to be overdrawn");
    options.add_import(check_.fail_means, check_.independent, check_.fields);
    options.add("--initial", &initial_, "VALUE",
                "the initial value of each register, key or counter in JSON or EDN, such as 0. For "
                "a bank, it is the total of all balances; default: nil, or 0 for a counter");
    options.add("--key", &key_, "KEY", "check only this key");
    options.add("--certificate", &check_.certificate, "FILE",
                "write a proof of the verdict, which clew-verify can check");
    options
        .add("--gate", &check_.gates, "GATE",
             "a further condition for passing, as for clew test; default: the run's own gates")
        .repeated();
    options
        .add(
            "--expect", &check_.expect, "PROMISE",
            "the consistency model to check. A run takes promised, as for clew test. A history "
            "file takes one of the weaker models, of which eventual is for a set that may be stale "
            "but loses no element; default: the run's own choice, or linearizable")
        .one_of({"linearizable", "promised", "session-order", "stale-reads", "lost-writes",
                 "eventual"});
    options.add("--svg", &check_.svg, "FILE",
                "draw the counterexample as an SVG image in this file");
    limits_.declare(options);
    options.add_report_size();
  }

  void understand(const OptionSet& options) override {
    if (options.given(implied_workload.option)) {
      if (!check_.model.empty())
        throw UsageError(std::string(implied_workload.option) +
                         ": applies to logs, not to a --model; leave one out");
      check_.workload = implied_workload.workload;
    }
    if (options.given("--key")) check_.key = key_;
    if (options.given("--initial")) check_.initial = initial_;
    check_.check = limits_.limits();
    (void)parse_gates(check_.gates);
    check_proof_options(check_);
    check_expectation(check_);
    (void)PorcupineFields(check_.fields);
    if (options.given("--model-command")) check_model_command(check_);
    if (check_.negative_balances && check_.model != "bank")
      throw UsageError("--allow-negative-balances: applies to --model bank only");
    check_.check.proofs = !check_.certificate.empty();
    if (!check_.workload.empty())
      check_.workload_options = options.plugins.of(workload_owner(check_.workload));
  }

  int run(const Invocation& call) override {
    guard_memory();
    CheckArguments& check = check_;
    if (!check.model.empty()) need_known_model(check.model);  // Before any file is read.
    check_isolation_option(check.isolation, check.model.empty() ? check.workload : check.model);
    if (check.initial) asked_for(check)->checkers();
    if (check.isolation.empty()) refuse_uncertifiable_initial(check);  // Else the file decides.
    check.check.threads = affordable_threads(check.check.threads);
    guard_input(check.inputs.front());
    Interrupts interrupts;
    interrupts.only_judging();
    int code = 0;
    QuickChecks quick(check, call.voice, interrupts.judging());
    for (std::size_t i = 0; i < check.inputs.size(); ++i) {
      const std::string& input = check.inputs[i];
      try {
        code = worse_exit_code(
            code, check_input(call, check, input, quick.take(i), interrupts.judging()));
      } catch (const LimitReached& limit) {
        code = worse_exit_code(code, tell_limit(input, limit));
      } catch (const std::bad_alloc&) {
        std::fprintf(stderr, "clew: %s\n", out_of_memory_message());
        code = worse_exit_code(code, exit_unknown);
      } catch (const UsageError& e) {
        if (check.inputs.size() == 1) throw;
        std::fprintf(stderr, "clew: %s\n", e.what());  // It must not hide what the others show.
        code = worse_exit_code(code, exit_usage);
      }
      if (interrupts.exit_code() != 0) return code == exit_violation ? 1 : interrupts.exit_code();
    }
    return code;
  }

 private:
  CheckArguments check_{};
  std::string initial_{}, key_{};
  LimitOptions limits_{};
};

const Register<Subcommand, CheckCommand> check_registered;

}  // namespace
}  // namespace clew
