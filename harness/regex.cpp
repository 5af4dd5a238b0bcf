#include "harness/regex.h"

#include <regex>

#include "harness/error.h"

namespace clew {

struct Regex::Compiled {
  std::regex regex;
};

Regex::Regex(const std::string& text, const std::string& where) try
    : compiled_(std::make_shared<Compiled>(Compiled{std::regex(text)})) {
} catch (const std::regex_error& e) {
  throw UsageError(where + ": '" + text + "' is not a regular expression: " + e.what());
}

std::optional<std::string_view> Regex::search(std::string_view text) const {
  std::cmatch found;
  if (!std::regex_search(text.data(), text.data() + text.size(), found, compiled_->regex))
    return std::nullopt;
  return std::string_view(found[0].first, found[0].second);
}

std::optional<std::vector<std::string_view>> Regex::groups(std::string_view text) const {
  std::cmatch found;
  if (!std::regex_search(text.data(), text.data() + text.size(), found, compiled_->regex))
    return std::nullopt;
  std::vector<std::string_view> groups;
  for (std::size_t i = 1; i < found.size(); ++i)
    groups.emplace_back(found[i].first, found[i].second);
  return groups;
}

}  // namespace clew
