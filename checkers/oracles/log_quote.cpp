#include "checkers/oracles/log_quote.h"

#include <algorithm>

namespace clew {
namespace {

// Reads the JSON string that opens at `at`, and moves `at` behind it.
std::string take_log_string(std::string_view text, std::size_t& at) {
  std::string out;
  for (++at; at < text.size() && text[at] != '"'; ++at) {
    const bool escaped = text[at] == '\\' && at + 1 < text.size() && text[at + 1] != 'u';
    if (escaped) ++at;
    out += escaped && (text[at] == 'n' || text[at] == 't' || text[at] == 'r') ? ' ' : text[at];
  }
  at = std::min(at + 1, text.size());
  return out;
}

}  // namespace

std::string with_readable_log(std::string_view text) {
  const std::size_t begin = text.find("{\"");
  if (begin == std::string_view::npos) return std::string(text);
  std::string name, message, error;
  std::size_t at = begin + 1;
  int depth = 1;
  for (bool is_value = false; at < text.size() && depth > 0;) {
    if (const char c = text[at]; c != '"') {
      depth += c == '{' ? 1 : c == '}' ? -1 : 0;
      if (c != ' ') is_value = c == ':';
      ++at;
      continue;
    }
    const std::string word = take_log_string(text, at);
    if (depth > 1) continue;
    if (!is_value) {
      name = word;
    } else if (name == "msg" || name == "message" || name == "@message") {
      message = word;
    } else if (name == "error" || name == "err") {
      error = word;
    }
  }
  if (message.empty()) return std::string(text);
  if (!error.empty() && error != message) message += ": " + error;
  // A line that was cut off has swallowed the end of its quotation.
  if (depth > 0 && text.ends_with('\'') && !message.ends_with('\'')) message += '\'';
  return std::string(text.substr(0, begin)).append(message).append(text.substr(at));
}

}  // namespace clew
