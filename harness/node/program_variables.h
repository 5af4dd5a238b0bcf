#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/machine.h"

namespace clew {

// Throws UsageError unless `value` is a decimal integer.
ProgramVariable parse_variable(const std::string& symbol, const std::string& value);

// In a child that is stopped at its exec. Its file does not change. Throws EnvironmentError.
void set_program_variables(pid_t pid, const std::vector<ProgramVariable>& variables);

// Tries it on `program`, which is killed before its first instruction. Empty if it works.
std::string why_cannot_set(const std::filesystem::path& program, const ProgramVariable& variable);

}  // namespace clew
