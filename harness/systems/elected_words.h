#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "harness/systems/alarm_match.h"
#include "harness/util/text.h"

namespace clew {

// Candidates for SystemFacts::elected_words, from a line of the node that won `term`: the constant
// words before each occurrence of the term, if they tell of a victory.
inline void add_elected_words(std::set<std::string>& candidates, std::string_view line,
                              std::int64_t term) {
  constexpr std::size_t longest = 60;
  constexpr std::string_view digits = "0123456789";
  const std::string number = std::to_string(term);
  for (std::size_t at = line.find(number, 1); at != line.npos; at = line.find(number, at + 1)) {
    std::string_view words = line.substr(0, at);
    words.remove_prefix(words.find_last_of(digits) + 1);  // npos + 1 is 0.
    if (words.size() > longest) words.remove_prefix(words.size() - longest);
    // Its first word may be the end of a time or of a name.
    if (words.size() < at) words.remove_prefix(std::min(words.find(' '), words.size()));
    words.remove_prefix(std::min(words.find_first_not_of(' '), words.size()));
    const auto has_any = [lower = ascii_lower(words)](std::initializer_list<const char*> parts) {
      return std::ranges::any_of(parts, [&](auto part) { return lower.find(part) != lower.npos; });
    };
    if (term_won(line, words) == term &&
        has_any({"leader", "leading", "leads", "won", "elected", "primary"}) &&
        !has_any({"candidate", "vote", "follow", "step"}))
      candidates.emplace(words);
  }
}

}  // namespace clew
