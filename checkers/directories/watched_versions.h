#pragma once

#include <optional>
#include <string>

#include "harness/op.h"

namespace clew {

// The events of a `watch-versions` count the writes of each key
// (docs/reference/client-protocol.md), so they show by themselves whether one is lost or repeated.
// Returns what is wrong with them. Throws UsageError for a value of another form.
std::optional<std::string> wrong_in_watched_versions(const Op& request, const Op& response);

}  // namespace clew
