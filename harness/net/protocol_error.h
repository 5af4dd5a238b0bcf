#pragma once

#include <string_view>

#include "harness/records/expected_error.h"

namespace clew {

// The codes of responses that a client can never use. Like `compare_failed`, each is part of an
// error text, and is written and recognized only through its constant.
inline constexpr const char* malformed_response = "malformed response";
inline constexpr const char* response_needs_length = "the server must send Content-Length";

// Whether an error contains one of them, so that waiting for the server does not help.
inline bool is_protocol_error(std::string_view error) {
  return error.find(malformed_response) != std::string_view::npos ||
         error.find(response_needs_length) != std::string_view::npos;
}

inline bool is_malformed(std::string_view error) {
  return error.starts_with(not_understood_error) ||
         error.find(malformed_response) != std::string_view::npos;
}

// Ends the error of an operation during which a client program failed.
inline constexpr const char* client_was_replaced = "; it was replaced";

}  // namespace clew
