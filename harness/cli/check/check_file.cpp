#include "harness/cli/check/check_file.h"

#include <algorithm>
#include <cstdio>

#include "checkers/drain.h"
#include "checkers/formats/import.h"
#include "checkers/formats/lines.h"
#include "checkers/formats/poll_results.h"
#include "checkers/messaging/log_steps.h"
#include "checkers/models/initial_value.h"
#include "harness/analysis/analysis.h"
#include "harness/cli/check/check_hints.h"
#include "harness/cli/check/check_long_file.h"
#include "harness/cli/check/check_steps.h"
#include "harness/cli/check/check_workload.h"
#include "harness/cli/check/large_transactions.h"
#include "harness/cli/check/proofs.h"
#include "harness/cli/check/transaction_models.h"
#include "harness/cli/deliver.h"
#include "harness/cli/shell.h"
#include "harness/error.h"
#include "harness/io/input.h"
#include "harness/util/excerpt.h"
#include "harness/util/memory_guard.h"
#include "reports/results/gates.h"

namespace clew {
namespace {

constexpr std::string_view drain_warning =
    "other operations overlap a drain, so the order of its elements is checked only in part";

// Takes a step with what is in a file: its mistakes are those of the file.
template <class Step>
auto of_file(const std::string& path, const Step& step) {
  try {
    return step();
  } catch (const UsageError& e) {
    throw UsageError((path == "-" ? std::string(standard_input) : path) + ": " + e.what());
  }
}

// Throws UsageError where an option that was typed would do nothing with this history.
void refuse_idle_options(const CheckArguments& check, const std::string& path,
                         const Imported& imported) {
  if (!check.certificate.empty() && !imported.verbatim) {
    std::vector<std::string> words{"clew", "convert", path};
    if (!check.fail_means.empty()) words.insert(words.end(), {"--fail-means", check.fail_means});
    if (check.independent) words.emplace_back("--independent");
    if (!check.fields.empty()) words.insert(words.end(), {"--fields", check.fields});
    throw UsageError("--certificate: " + path +
                     " is not in clew's own format; convert it first: " + shell_command(words));
  }
  for (const std::string& gate : check.gates)
    if (!imported.timed && parse_gate(gate).limit > Nanos(0))
      throw UsageError("--gate: " + path + " has no times, so " + gate + " cannot be measured");
}

// The reader has already made nil of the 0 that these keys start with.
void fit_options_to_plume(CheckArguments& check) {
  if (check.initial && parse_initial(*check.initial) != Value(0))
    throw UsageError("--initial: in Plume's format keys always start at 0; leave it out");
  check.initial.reset();
  if (check.model == "multi-register-0") check.model = "multi-register";
  if (check.model.empty() && check.workload.empty()) check.model = "rw-register";
}

void use_expectation(Results& results, const CheckArguments& check) {
  const std::optional<Guaranteed> level = guaranteed(check.expect);
  if (!level || !check.expects_less()) return;
  if (is_transaction_model(check.model) || is_transaction_model(check.workload))
    throw UsageError("--expect: for transactions, name a weaker level with --isolation");
  results.promise = {.level = *level, .words = "--expect " + check.expect + " allows that"};
  results.expects_promised = true;
}

}  // namespace

int check_file(const CheckArguments& check, const Voice& voice, const std::string& path,
               const std::stop_token& stop) {
  return check_file(check, voice, path, stop, [&](Results& results, const HistoryReference& to) {
    print_results(results, {}, voice);
    return save_proofs(check, voice, results, path, to);
  });
}

int check_file(CheckArguments check, const Voice& voice, const std::string& path,
               const std::stop_token& stop, const UseResults& use) {
  (void)asked_for(check);  // Bad options are refused before the file is read.
  ImportOptions options = import_options(check.fail_means, check.independent, check.fields);
  options.limits = read_limits_of(check.check, stop);
  const std::string command = check_command_for(check, path);
  std::string text;
  std::optional<Results> large;
  const bool built_in = check.model_command.empty();
  // The quick readers choose a model themselves.
  const bool is_usual = built_in && !check.expects_less() && check.fields.empty();
  if (is_usual) large = check_large_file(check, path, options.limits, voice.json);
  std::string read_whole;  // A warning.
  try {
    if (!large && is_usual) large = check_long_file(check, voice, path, options.limits);
  } catch (const NotStreamable& why) {
    read_whole = "this long history was read into memory: " + std::string(why.what());
  }
  // If reading it fails, there are no results to hold the warning.
  const auto reading = [&](const auto& step) {
    try {
      return step();
    } catch (const LimitReached&) {
      if (!read_whole.empty()) std::fprintf(stderr, "clew: %s\n", read_whole.c_str());
      throw;
    }
  };
  if (!large) {
    text = reading([&] { return read_input(path, options.limits); });
    if (is_usual) large = check_large_text(check, text, options.limits, voice.json);
  }
  if (large) {
    large->clew_version = CLEW_VERSION;
    large->check_command = command;
    return use(*large, {});
  }
  std::string as_it_was = check.certificate.empty() ? std::string() : text;
  Imported imported =
      reading([&] { return of_file(path, [&] { return import_history(text, options); }); });
  std::string().swap(text);
  complete_poll_results(imported, path, options.limits);
  refuse_idle_options(check, path, imported);
  if (imported.format == Format::plume) fit_options_to_plume(check);
  if (built_in && check.model.empty() && check.workload.empty()) check.model = imported.model;
  const EventLines lines(imported);
  History history = of_file(path, [&] { return history_of(imported); });
  const std::int64_t doubtful = imported.ambiguous_end ? last_completed(history) : -1;
  HistoryReference reference;
  if (!check.certificate.empty()) reference = refer_to(path, as_it_was, history.ops());
  std::string().swap(as_it_was);  // Judging may need the memory.
  FileWorkload chosen = file_workload(check, history);
  check.model = chosen.model;
  refuse_uncertifiable_initial(check);
  if (check.key)
    history = std::ranges::any_of(history.ops(), messaging::has_log_steps)
                  ? messaging::only_steps_of(history, *check.key)
                  : only_key(history, *check.key);
  of_file(path, [&] { need_fitting_model(check, chosen, history); });
  Results results{};
  const bool drains =
      (check.model.ends_with("-queue") || check.workload == "queue") && has_drains(history);
  if (drains) {
    if (!check.certificate.empty())
      throw UsageError(
          "--certificate: clew-verify knows no drain; record its dequeues one by one, or leave "
          "--certificate out");
    if (check.model.empty()) chosen.workload = model_alone(check, "fifo-queue");
  }
  results.workload = chosen.name;
  results.clew_version = CLEW_VERSION;
  use_gates(results, check);
  use_expectation(results, check);
  results.check_command = command;
  if (!read_whole.empty()) results.warnings.push_back(read_whole);
  if (imported.cut) results.warnings.emplace_back(cut_file_warning);
  if (!imported.timed) results.warnings.emplace_back(untimed_warning);
  for (const std::string& lost : imported.lost) results.warnings.push_back("passed over: " + lost);
  results.warnings.insert(results.warnings.end(), imported.notes.begin(), imported.notes.end());
  if (!imported.names.empty())
    results.warnings.push_back("clients are numbered here: " + imported.names);
  try {
    of_file(path, [&] {
      try {
        judge_aloud(results, check.check, voice, [&](const Limits& limits) {
          analyze_history(results, history, *chosen.workload, limits, stop);
        });
      } catch (const UsageError& e) { throw UsageError(lines.locate(excerpt(e.what(), 400))); }
      if (doubtful >= 0) refuse_violation_by_last_line(results, doubtful, imported.lines.back());
    });
    if (drains && !results.verdicts.front().exact) results.warnings.emplace_back(drain_warning);
    add_hints(results, history, check, fail_means_of(check), imported.tuples, stop);
    return use(results, reference);
  } catch (const std::bad_alloc&) {
    const auto invalid = [](const Verdict& verdict) { return verdict.outcome == Outcome::invalid; };
    if (std::none_of(results.verdicts.begin(), results.verdicts.end(), invalid)) throw;
    std::fprintf(stderr, "clew: %s. The violation is proven all the same\n",
                 out_of_memory_message());
    return 1;
  }
}

}  // namespace clew
