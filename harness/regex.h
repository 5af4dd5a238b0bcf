#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clew {

// A regular expression, as ECMAScript has them. A search takes bounded time. Copies are cheap, and
// any thread may search.
class Regex {
 public:
  // Throws UsageError: "`where`: '(' is no regular expression: ...".
  Regex(const std::string& text, const std::string& where);

  // The first match, a part of `text`.
  std::optional<std::string_view> search(std::string_view text) const;
  // The groups of the first match, from the first parenthesis on.
  std::optional<std::vector<std::string_view>> groups(std::string_view text) const;

  // A search has exceeded its limit. It found nothing, and neither will later ones.
  bool has_given_up() const;
  // Throws a UsageError, once, that names such a pattern of this process. The threads that search
  // have nobody to report to, so a run calls this before it gives a verdict.
  static void throw_if_any_gave_up();

 private:
  struct Compiled;
  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace clew
