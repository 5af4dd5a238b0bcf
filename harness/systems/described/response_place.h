#pragma once

#include <optional>
#include <string>
#include <utility>

#include "harness/regex.h"

namespace clew {

// Where a response has something: a JSON pointer, or a regular expression for one of its lines.
// The empty pointer is the whole response.
struct ResponsePlace {
  ResponsePlace() = default;
  ResponsePlace(std::string pointer) : text(std::move(pointer)) {}
  ResponsePlace(const char* pointer) : text(pointer) {}

  bool empty() const { return text.empty(); }

  std::string text{};
  std::optional<Regex> regex{};  // Of `text`.
};

}  // namespace clew
