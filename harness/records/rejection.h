#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace clew {

// How a client begins an error with which the server blames the request, and not its own condition.
inline constexpr std::string_view rejected_as_invalid = "invalid request: ";

// Not the statuses for access, size and conflicts, which depend on settings and on other clients.
inline constexpr std::array<std::string_view, 5> blaming_errors{rejected_as_invalid, "HTTP 400",
                                                                "HTTP 404", "HTTP 405", "HTTP 422"};

inline bool blames_request(std::string_view error) {
  return std::ranges::any_of(blaming_errors,
                             [&](std::string_view it) { return error.starts_with(it); });
}

}  // namespace clew
