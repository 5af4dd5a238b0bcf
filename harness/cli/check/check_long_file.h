#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/analysis/long_check.h"
#include "harness/cli/options/check_arguments.h"
#include "harness/cli/voice.h"

namespace clew {

class LineImport;

// After the last line: adds the gates and the warnings about the file. Throws NotStreamable.
void note_import(Results& results, const CheckArguments& check, const LineImport& import, bool cut);

// Checks a file of `long_from` bytes or more as a stream. Nothing if it is shorter. Throws
// LimitReached, and NotStreamable if it or the options need the whole history in memory.
std::optional<Results> check_long_file(const CheckArguments& check, const Voice& voice,
                                       const std::string& path, const ReadLimits& limits,
                                       std::uintmax_t long_from = long_history_bytes,
                                       const LongCheckSizes& sizes = {});

}  // namespace clew
