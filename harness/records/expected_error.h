#pragma once

namespace clew {

// How a client ends an error that a healthy cluster may give, if its outcome does not say so. A
// write that ends as `fail` needs no such mark.
inline constexpr const char* expected_error = " (expected)";

}  // namespace clew
