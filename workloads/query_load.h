#pragma once

#include <cstdint>
#include <span>

#include "harness/rng.h"
#include "harness/value.h"

namespace clew {

// {"from", "to"}: some adjacent keys of a directory.
Value::Object any_bounds(Rng& rng);
// The same, but often the whole directory, so that a limit matters.
Value::Object wide_bounds(Rng& rng);
// Bounds with no key between them: "to" is at most "from".
Value::Object empty_bounds(Rng& rng);

// The value of a `query` (checkers/directories/query.h). Its numbers are drawn near `revisions`,
// those of the directory's writes, where a comparison that is off by one shows.
Value any_query(std::span<const std::int64_t> revisions, Rng& rng);

// The value of a `transact-nested` (checkers/directories/nested_transaction.h), likewise.
Value any_nested_transaction(std::span<const std::int64_t> revisions, Rng& rng);

}  // namespace clew
