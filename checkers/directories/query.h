#pragma once

#include <optional>
#include <string>

#include "harness/op.h"

namespace clew {

// A query reads a directory twice at one revision: whole, and with a condition and options such as
// a sort order, a filter and a limit (docs/reference/client-protocol.md). The first part decides
// what the second must be. Returns what is wrong with it. Throws UsageError for a value of another
// form.
std::optional<std::string> wrong_in_query(const Op& request, const Op& response);

// The first part, in the form of the response to a `range`.
const Value& whole_directory_in(const Op& response);

}  // namespace clew
