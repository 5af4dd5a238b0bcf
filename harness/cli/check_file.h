#pragma once

#include <stop_token>
#include <string>

#include "harness/cli/options/check_arguments.h"
#include "harness/cli/voice.h"

namespace clew {

inline constexpr const char* cut_file_warning =
    "the history ends inside an event, which was left out";

// `clew check` of a history file, or of standard input for "-". Returns the exit code.
int check_file(CheckArguments check, const Voice& voice, const std::string& path,
               const std::stop_token& stop);

}  // namespace clew
