#pragma once

#include <optional>
#include <string>

#include "harness/op.h"

namespace clew {

// A `transact-nested` reads all of its keys before and after its steps
// (docs/reference/client-protocol.md), so the first read decides the rest of the response. Returns
// what is wrong with it. Throws UsageError for a value of another form.
std::optional<std::string> wrong_in_nested_transaction(const Op& request, const Op& response);

}  // namespace clew
