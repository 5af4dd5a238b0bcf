#include "harness/util/text_pattern.h"

#include <algorithm>
#include <array>
#include <vector>

#include "harness/util/text.h"

namespace clew {
namespace {

bool is_ascii_digit(char c) { return c >= '0' && c <= '9'; }
bool is_ascii_lower(char c) { return c >= 'a' && c <= 'z'; }
bool is_ascii_letter(char c) { return is_ascii_lower(c) || (c >= 'A' && c <= 'Z'); }
bool is_ascii_alnum(char c) { return is_ascii_letter(c) || is_ascii_digit(c); }

// Up to the last slash of the absolute path that begins at `at`; 0 if none does.
std::size_t length_of_folders(std::string_view text, std::size_t at) {
  if (text[at] != '/' || (at > 0 && std::string_view(" '\"=(").find(text[at - 1]) == text.npos))
    return 0;
  const std::string_view rest = text.substr(at);
  return rest.substr(0, rest.find_first_of(" '\"")).rfind('/');
}

// Whether the token from `at` to `end` is a whole number that says which error this is.
bool is_error_code(std::string_view text, std::size_t at, std::size_t end) {
  const bool goes_on = end + 1 < text.size() && text[end] != ' ' && is_ascii_digit(text[end + 1]);
  if (goes_on || !std::ranges::all_of(text.substr(at, end - at), is_ascii_digit)) return false;
  std::string_view label = text.substr(0, at);
  label = label.substr(0, label.find_last_not_of(" \"':=#(-") + 1);
  std::size_t start = label.size();
  while (start > 0 && is_ascii_letter(label[start - 1])) --start;
  label.remove_prefix(start);
  // ERROR is a log level, which a process id may follow.
  constexpr std::array labels{"code", "errno", "error", "assertion", "msgid", "exit", "rc"};
  return label.ends_with("Code") ||
         (label != "ERROR" && std::ranges::count(labels, ascii_lower(label)) > 0);
}

// Whether the token from `at` to `end` is the line or the column in "src/log.rs:41:9". Two failed
// assertions of one file may differ in nothing else.
bool is_source_position(std::string_view text, std::size_t at, std::size_t end) {
  constexpr std::array extensions{
      ".c:",    ".cc:", ".cpp:", ".cs:", ".erl:", ".ex:", ".go:", ".h:",     ".hpp:",
      ".java:", ".js:", ".kt:",  ".py:", ".rb:",  ".rs:", ".ts:", ".scala:", ".zig:"};
  std::string_view file = text.substr(0, at);
  if (!file.ends_with(':') || !std::ranges::all_of(text.substr(at, end - at), is_ascii_digit))
    return false;
  file = file.substr(0, file.find_last_not_of("0123456789:") + 2);
  return std::ranges::any_of(extensions, [&](const char* it) { return file.ends_with(it); });
}

// What follows the name of a day or month at the start of `text`; empty if there is none.
std::string_view after_calendar_name(std::string_view text) {
  constexpr std::string_view names =
      "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun";
  constexpr std::size_t length = 3;
  const std::size_t next = text.find_first_not_of(" ,-/", length);
  const bool is_name = names.find(text.substr(0, length)) % (length + 1) == 0;
  return is_name && next != length && next != text.npos ? text.substr(next) : "";
}

// Such as "Sun Jan  3", or the "Jan/2027" of "03/Jan/2027".
bool begins_date(std::string_view text) {
  const std::string_view rest = after_calendar_name(text);
  return rest.find_first_of("0123456789*") == 0 ||
         after_calendar_name(rest).find_first_of("0123456789*") == 0;
}

struct TextPiece {
  std::string text{};
  bool may_differ = false;
};

// Two that may differ become one if no letter is between them.
void add_piece(std::vector<TextPiece>& pieces, TextPiece piece) {
  if (piece.may_differ && pieces.size() >= 2 && !pieces.back().may_differ &&
      std::ranges::none_of(pieces.back().text, is_ascii_letter)) {
    piece.text.insert(0, pieces.back().text);
    pieces.pop_back();
  }
  if (pieces.empty() || pieces.back().may_differ != piece.may_differ)
    pieces.push_back(std::move(piece));
  else
    pieces.back().text += piece.text;
}

std::vector<TextPiece> pieces_of(std::string_view text) {
  std::vector<TextPiece> pieces;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t folders = length_of_folders(text, at);
    std::size_t end = at + std::max<std::size_t>(folders, 1);
    while (is_ascii_alnum(text[at]) && end < text.size() && is_ascii_alnum(text[end])) ++end;
    const std::string_view token = text.substr(at, end - at);
    const bool has_number = token.find_first_of("0123456789*") != token.npos;
    add_piece(pieces, {std::string(token), folders > 0 || token[0] < ' ' || token[0] > '~' ||
                                               (has_number && !is_error_code(text, at, end) &&
                                                !is_source_position(text, at, end)) ||
                                               begins_date(text.substr(at))});
    at = end;
  }
  return pieces;
}

// With '*' for each piece that may differ and that `stays` does not keep.
std::string pattern_of(std::string_view text, bool (*stays)(std::string_view)) {
  constexpr std::size_t longest = 240;
  std::string pattern;
  for (const TextPiece& piece : pieces_of(text))
    pattern += !piece.may_differ || stays(piece.text) ? piece.text : "*";
  pattern.resize(std::min(pattern.size(), longest));
  while (!pattern.empty() && !is_ascii_alnum(pattern.back())) pattern.pop_back();
  return {std::ranges::find_if(pattern, is_ascii_alnum), pattern.end()};
}

// Each number between marks, so that 404 is no part of 40486.
std::string with_marked_numbers(std::string_view text) {
  std::string marked;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool is_digit = is_ascii_digit(text[at]);
    if (is_digit && (at == 0 || !is_ascii_digit(text[at - 1]))) marked += '\1';
    marked += text[at];
    if (is_digit && (at + 1 == text.size() || !is_ascii_digit(text[at + 1]))) marked += '\2';
  }
  return marked;
}

// Such as 7, E11000 or the 12:5 of a line and column. Three numbers are a time or an address.
bool is_plain_number(std::string_view piece) {
  const auto is_other = [](char c) {
    return is_ascii_lower(c) || c == '/' || c == '*' || c < ' ' || c > '~';
  };
  return std::ranges::none_of(piece, is_other) &&
         std::ranges::count(with_marked_numbers(piece), '\1') <= 2;
}

}  // namespace

bool fits(std::string_view pattern, std::string_view text) {
  // Where the last '*' stands, and where in the text its stretch ends by now.
  std::size_t p = 0, t = 0, star = std::string_view::npos, stretch = 0;
  while (t < text.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      star = p++;
      stretch = t;
    } else if (p < pattern.size() && pattern[p] == text[t]) {
      ++p;
      ++t;
    } else if (star != std::string_view::npos) {
      p = star + 1;
      t = ++stretch;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', p) == std::string_view::npos;
}

std::string text_pattern(std::string_view text) {
  // Whether a core is dumped depends on the machine.
  return pattern_of(kept_words(text.substr(0, text.find(" (core dumped"))),
                    [](std::string_view /*piece*/) { return false; });
}

std::string kept_words(std::string_view text) {
  constexpr std::size_t longest = 2000;
  text = text.substr(0, longest);
  return std::string(text.substr(0, text.find_last_not_of(" \r\n") + 1));
}

std::string common_words(std::string_view one, std::string_view other) {
  const std::vector<TextPiece> ours = pieces_of(one), theirs = pieces_of(other);
  if (ours.size() != theirs.size()) return text_pattern(one);
  std::string words;
  for (std::size_t i = 0; i < ours.size(); ++i)
    words += ours[i].text == theirs[i].text ? ours[i].text : "*";
  return text_pattern(words) == text_pattern(one) ? words : text_pattern(one);
}

bool has_quoted_part(std::string_view words, std::string_view quoted) {
  return fits("*" + with_marked_numbers(pattern_of(quoted, is_plain_number)) + "*",
              with_marked_numbers(words));
}

}  // namespace clew
