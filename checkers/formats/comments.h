#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace clew {

// The length of the comment that `text` begins with, without its line end; 0 if there is none.
// People write //, /* */, # and ; between events, and paste the ``` of Markdown with them. EDN's
// tags, sets and #_ are no comments.
std::size_t comment_length(std::string_view text);

// Comments that were skipped in a format that has none of their kind.
class SkippedComments {
 public:
  void add(std::size_t line) {
    if (count_++ == 0) first_line_ = line;
  }
  bool empty() const { return count_ == 0; }
  void report(std::vector<std::string>& lost) const;

 private:
  std::size_t count_ = 0;
  std::size_t first_line_ = 0;
};

}  // namespace clew
