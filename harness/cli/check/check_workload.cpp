#include "harness/cli/check/check_workload.h"

#include <algorithm>
#include <set>

#include "checkers/directories/by_family.h"
#include "checkers/drain.h"
#include "checkers/eventual_set.h"
#include "checkers/messaging/log_steps.h"
#include "checkers/models/initial_value.h"
#include "checkers/models/models.h"
#include "checkers/stats.h"
#include "checkers/usual_verbs.h"
#include "harness/analysis/power_promise.h"
#include "harness/cli/check/model_command.h"
#include "harness/cli/check/transaction_models.h"
#include "harness/cli/options/chosen_plugins.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/isolation_option.h"
#include "harness/cli/options/test_arguments.h"
#include "harness/cli/options/tested_options.h"
#include "harness/defaults.h"
#include "harness/error.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

// In place of a workload, where only the model is known.
class ModelAlone final : public Workload {
 public:
  ModelAlone(const std::string& model, FailMeans fail_means, Value initial)
      : model_(model_by_name(model)), fail_means_(fail_means), initial_(std::move(initial)) {}
  std::vector<Verb> verbs() const override { return verbs_of(model_); }
  Gen load() override { return nullptr; }
  std::vector<std::unique_ptr<Checker>> checkers() const override {
    std::vector<std::unique_ptr<Checker>> checkers;
    auto checker = linearizable_from(model_, fail_means_, initial_);
    if (model_.name.ends_with("-queue"))
      checker = with_drains(std::move(checker), model_.name == "fifo-queue");
    checkers.push_back(std::move(checker));
    checkers.push_back(stats({"cas", "cas-version"}));
    return checkers;
  }

 private:
  const ModelEntry& model_;
  FailMeans fail_means_;
  Value initial_;
};

// Likewise for --expect eventual.
class EventualSetAlone final : public Workload {
 public:
  std::vector<Verb> verbs() const override { return {usual_verb("add"), usual_verb("read")}; }
  Gen load() override { return nullptr; }
  std::vector<std::unique_ptr<Checker>> checkers() const override {
    std::vector<std::unique_ptr<Checker>> checkers;
    checkers.push_back(eventual_set());
    return checkers;
  }
};

// Likewise for --model-command, with the operations that occur in `ops`.
class CommandAlone final : public Workload {
 public:
  CommandAlone(const CheckArguments& check, std::span<const Op> ops)
      : command_(check.model_command), fail_means_(fail_means_of(check)) {
    std::set<std::string_view> names;
    for (const Op& op : ops)
      if (op.process >= 0 && names.insert(op.f).second) verbs_.push_back(usual_verb(op.f));
  }
  std::vector<Verb> verbs() const override { return verbs_; }
  Gen load() override { return nullptr; }
  std::vector<std::unique_ptr<Checker>> checkers() const override {
    std::vector<std::unique_ptr<Checker>> checkers;
    checkers.push_back(linearizable_by_command(command_, fail_means_));
    checkers.push_back(stats({"cas", "cas-version"}));
    return checkers;
  }

 private:
  std::string command_;
  FailMeans fail_means_;
  std::vector<Verb> verbs_;
};

// By their operations. A linearizable model would accuse a valid run of these.
void refuse_weak_workloads(const std::set<std::string_view>& asked) {
  for (const auto& [f, workload] :
       {std::pair{"broadcast", "broadcast"}, {"generate", "unique-ids"}, {"echo", "echo"}})
    if (asked.contains(f))
      throw UsageError(
          "this looks like Maelstrom's " + std::string(workload) +
          " workload, which does not test linearizability and so is outside clew's subject");
  if (asked == std::set<std::string_view>{"add", "read"})
    throw UsageError(
        "this is a history of a counter or a set; choose --model counter or --model set. "
        "Maelstrom's g-counter, pn-counter and g-set allow stale reads, so they are not "
        "linearizable; check a g-set with --expect eventual");
}

// Throws UsageError, with the models that fit, where the history is none of a register.
void need_register(const History& history) {
  std::set<std::string_view> asked;
  for (const Op& op : history.ops())
    if (op.kind == Kind::invoke && op.process >= 0) asked.insert(op.f);
  if (asked.erase("drain") > 0) asked.insert("dequeue");
  refuse_weak_workloads(asked);
  std::string fitting;
  for (const ModelEntry& model : models()) {
    const auto knows = [&](std::string_view f) {
      return std::find(model.functions.begin(), model.functions.end(), f) != model.functions.end();
    };
    if (!std::all_of(asked.begin(), asked.end(), knows)) continue;
    if (model.name == "cas-register") return;
    fitting += (fitting.empty() ? "" : " or ") + std::string(model.name);
  }
  if (asked.contains("txn") && !fitting.empty()) fitting += " or rw-register";
  if (asked.contains("enqueue") && !fitting.empty()) fitting += ", or with --workload total-queue";
  if (!fitting.empty())
    throw UsageError("this is not a register history; check it with --model " + fitting);
}

std::unique_ptr<Workload> with_defaults(const std::string& name,
                                        const std::string& isolation = "") {
  const Options defaults = defaults_of(WorkloadRegistry::instance().find("workload", name).options);
  return make_workload(name, with_isolation(defaults, isolation));
}

// The register workload for a history that also has counters, lists and directories.
std::unique_ptr<Workload> with_all_operations() {
  Options options = defaults_of(WorkloadRegistry::instance().find("workload", "register").options);
  options.set("operations", {"all"});
  return make_workload("register", options);
}

// The isolation level to check a run against; empty where none applies.
std::string isolation_of(const CheckArguments& check, const StoredRun& run) {
  const std::string& named = check.model.empty() ? check.workload : check.model;
  const std::string& subject = named.empty() ? run.info.workload : named;
  check_isolation_option(check.isolation, subject);
  if (!has_isolation_level(subject)) return "";
  std::string given = check.isolation;
  try {
    if (given.empty()) given = arguments_of(run.info, run.folder).isolation;
  } catch (const UsageError&) {}  // recall_plugins() warns of it, and the verdict names the level.
  return chosen_isolation(given, run.results.expects_promised, run.results.promise);
}

}  // namespace

FailMeans fail_means_of(const CheckArguments& check) {
  return check.fail_means == "absent" ? FailMeans::absent : FailMeans::observed;
}

std::unique_ptr<Workload> model_alone(const CheckArguments& check, const std::string& model) {
  return std::make_unique<ModelAlone>(model, fail_means_of(check),
                                      check.initial ? parse_initial(*check.initial) : Value());
}

std::unique_ptr<Workload> asked_for(const CheckArguments& check) {
  if (check.expect == "eventual") return std::make_unique<EventualSetAlone>();
  if (is_transaction_model(check.model)) return transaction_model(check);
  if (!check.model.empty()) return model_alone(check, check.model);
  if (check.initial) {
    if (check.workload.empty() || check.workload == "register")
      return model_alone(check, "cas-register");
    if (check.workload == "rw-register") {
      CheckArguments by_model = check;
      by_model.model = check.workload;
      return transaction_model(by_model);
    }
    if (check.workload == "counter") return model_alone(check, "counter");
    throw UsageError("--initial: does not apply to the workload " + check.workload +
                     "; name a model with --model instead");
  }
  if (check.workload.empty()) return nullptr;
  return make_workload(check.workload, with_isolation(check.workload_options, check.isolation));
}

void need_known_model(const std::string& name) {
  std::vector<std::string> known;
  for (const ModelEntry& model : models()) known.emplace_back(model.name);
  for (const auto& model : transaction_models) known.emplace_back(model.first);
  if (!contains(known, name)) throw UsageError(unknown_name("model", name, known));
}

std::unique_ptr<Workload> recall_plugins(StoredRun& run, CheckArguments check) {
  check.isolation = isolation_of(check, run);
  std::unique_ptr<Workload> workload = asked_for(check);
  if (!check.model_command.empty()) workload = std::make_unique<CommandAlone>(check, run.ops);
  Results& results = run.results;
  const bool needs_system = results.promise.weaker() && !results.promise_with_power;
  try {
    if (workload && !needs_system) return workload;
    const TestArguments test = arguments_of(run.info, run.folder);
    if (needs_system) note_promise_with_power(results, *make_system(test));
    if (workload) return workload;
    return make_workload(run.info.workload, with_isolation(test.workload_options, check.isolation));
  } catch (const UsageError& e) {
    const std::string why =
        ", since the run's own options cannot be parsed: " + std::string(e.what());
    if (!workload) results.warnings.push_back("checked with the workload's defaults" + why);
    if (needs_system) results.warnings.push_back("any power loss may explain lost writes" + why);
  }
  return workload ? std::move(workload) : with_defaults(run.info.workload, check.isolation);
}

FileWorkload file_workload(CheckArguments check, const History& history) {
  if (!check.model_command.empty())
    return {std::make_unique<CommandAlone>(check, history.ops()), "custom", "custom"};
  if (check.model.empty() && check.workload.empty() && check.isolation.empty() && !check.initial &&
      std::ranges::any_of(history.ops(), messaging::implies_log))
    return {.workload = with_defaults("log"), .name = "log"};
  FileWorkload chosen{.model = model_for(check, history)};
  check.model = chosen.model;
  chosen.name = !check.model.empty() ? check.model : check.workload;
  if (chosen.name.empty()) chosen.name = "register";
  chosen.mixed =
      check.model.empty() && !check.initial && chosen.name == "register" && has_named_keys(history);
  chosen.workload = chosen.mixed ? with_all_operations() : asked_for(check);
  if (!chosen.workload) chosen.workload = with_defaults("register");
  return chosen;
}

void need_fitting_model(const CheckArguments& check, const FileWorkload& chosen,
                        const History& history) {
  if (chosen.model.empty() && check.workload.empty() && !chosen.mixed && chosen.name != "log")
    need_register(history);
}

}  // namespace clew
