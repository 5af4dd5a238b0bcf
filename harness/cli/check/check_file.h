#pragma once

#include <functional>
#include <stop_token>
#include <string>

#include "checkers/certificate.h"
#include "harness/cli/options/check_arguments.h"
#include "harness/cli/voice.h"
#include "reports/results/results.h"

namespace clew {

inline constexpr const char* cut_file_warning =
    "the history ends inside an event, which was left out";

// `clew check` of a history file, or of standard input for "-". Returns the exit code.
int check_file(const CheckArguments& check, const Voice& voice, const std::string& path,
               const std::stop_token& stop);

// The same, with `use` in place of printing the results and saving the proofs.
using UseResults = std::function<int(Results&, const HistoryReference&)>;
int check_file(CheckArguments check, const Voice& voice, const std::string& path,
               const std::stop_token& stop, const UseResults& use);

}  // namespace clew
