#pragma once

namespace clew {

// How a client ends an error that a healthy cluster may give, if its outcome does not say so. A
// write that ends as `fail` needs no such mark.
inline constexpr const char* expected_error = " (expected)";

// Begins the error for a response that could be parsed, but is none that its request can have.
inline constexpr const char* not_understood_error = "not understood: ";

}  // namespace clew
