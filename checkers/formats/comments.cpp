#include "checkers/formats/comments.h"

#include <algorithm>

namespace clew {
namespace {

// "#_", "#{", "#jepsen.history.Op" or "#op {", of a line that begins with '#'.
bool is_edn_dispatch(std::string_view line) {
  if (line.starts_with("#_") || line.starts_with("#{")) return true;
  const std::size_t end = std::min(line.find_first_of(" \t{[("), line.size());
  if (end == 1 || line[1] == '#' || line[1] == '!') return false;
  const std::size_t next = line.find_first_not_of(" \t", end);
  if (next == std::string_view::npos) return line.find('.') != std::string_view::npos;
  return line[next] == '{' || line[next] == '[' || line[next] == '(';
}

}  // namespace

std::size_t comment_length(std::string_view text) {
  if (text.starts_with("/*")) {
    const std::size_t end = text.find("*/", 2);
    return end == std::string_view::npos ? 0 : end + 2;
  }
  constexpr std::size_t longest_tag = 200;  // A file of tagged events may be one line.
  const std::string_view start = text.substr(0, longest_tag);
  const bool comment =
      text.starts_with("//") || text.starts_with(';') || text.starts_with("```") ||
      (text.starts_with('#') && !is_edn_dispatch(start.substr(0, start.find_first_of("\r\n"))));
  return comment ? std::min(text.find_first_of("\r\n"), text.size()) : 0;
}

void SkippedComments::report(std::vector<std::string>& lost) const {
  if (count_ > 0)
    lost.push_back(std::to_string(count_) + (count_ == 1 ? " comment line" : " comment lines") +
                   ", the first is line " + std::to_string(first_line_));
}

}  // namespace clew
