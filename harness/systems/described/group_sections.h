#pragma once

#include <optional>

#include "harness/systems/described/toml_section.h"

namespace clew {

// What a [leader] with this `request` says of groups; nothing for a plain cluster.
std::optional<GroupsQuestion> groups_in(const Description& system, const TomlSection& leader,
                                        const RequestTemplate& request);

}  // namespace clew
