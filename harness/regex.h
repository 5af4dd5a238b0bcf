#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clew {

// A regular expression, as ECMAScript has them. It keeps <regex> to one file: each that uses it
// takes seconds longer to compile. Copies are cheap, and any thread may search.
class Regex {
 public:
  // Throws UsageError: "`where`: '(' is no regular expression: ...".
  Regex(const std::string& text, const std::string& where);

  // The first match, a part of `text`.
  std::optional<std::string_view> search(std::string_view text) const;
  // The groups of the first match, from the first parenthesis on.
  std::optional<std::vector<std::string_view>> groups(std::string_view text) const;

 private:
  struct Compiled;
  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace clew
