#pragma once

#include <string>
#include <vector>

#include "harness/systems/described/description.h"
#include "harness/systems/described/toml_section.h"

namespace clew {

// Both throw UsageError with the line.

// [settings]. `taken`: the names of other variables.
std::vector<ServerSetting> settings_in(const TomlSection& root,
                                       const std::vector<std::string>& taken);

// [state], [log], [compact], [defragment], the sizes, the flags and edge-cases. After the
// services.
void read_optional_sections(Description& out, const TomlSection& root);

// The integers that a service sets in its executable, by symbol.
std::vector<std::pair<std::string, Template>> globals_in(const TomlSection& service,
                                                         const std::vector<std::string>& variables);

}  // namespace clew
