#pragma once

#include <memory>
#include <string>

#include "checkers/fail_means.h"
#include "harness/analysis/stored_run.h"
#include "harness/cli/options/check_arguments.h"
#include "workloads/workload.h"

namespace clew {

// Whose checkers `clew check` uses.

FailMeans fail_means_of(const CheckArguments& check);

// Throws UsageError, with the nearest name.
void need_known_model(const std::string& name);

// By --model, --workload or --initial; null: none was given.
std::unique_ptr<Workload> asked_for(const CheckArguments& check);

// The workload of a run, with the options that it had. Also notes what its system promises while
// it has power, which run.json does not say.
std::unique_ptr<Workload> recall_plugins(StoredRun& run, CheckArguments check);

struct FileWorkload {
  std::unique_ptr<Workload> workload{};
  std::string model{};  // --model, or what the history suggests.
  std::string name{};   // For Results::workload.
  bool mixed = false;   // The names of its keys select their models.
};

// For a history file, by the options and by the kinds of operations in it.
FileWorkload file_workload(CheckArguments check, const History& history);

// Throws UsageError, with the models that fit, if no option names one and `history` is not of a
// register.
void need_fitting_model(const CheckArguments& check, const FileWorkload& chosen,
                        const History& history);

std::unique_ptr<Workload> model_alone(const CheckArguments& check, const std::string& model);

}  // namespace clew
