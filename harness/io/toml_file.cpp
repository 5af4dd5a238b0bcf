#include "harness/io/toml_file.h"

#define TOML_HEADER_ONLY 0
#include <toml++/toml.h>

#include <algorithm>
#include <sstream>
#include <vector>

#include "harness/error.h"
#include "harness/io/atomic_file.h"

namespace clew {
namespace {

constexpr std::size_t max_toml_mib = 64, max_key_depth = 100;

// The last byte of the string that opens at `at`.
std::size_t end_of_toml_string(std::string_view text, std::size_t at) {
  const char quote = text[at];
  const std::string closing(text.substr(at).starts_with(std::string(3, quote)) ? 3 : 1, quote);
  for (at += closing.size(); at < text.size() && !text.substr(at).starts_with(closing); ++at)
    if (quote == '"' && text[at] == '\\') ++at;
  return std::min(text.find_first_not_of(quote, at), text.size()) - 1;
}

}  // namespace

std::string toml_string(const std::string& text) {
  std::ostringstream out;
  out << toml::toml_formatter(toml::value(text), toml::format_flags::allow_unicode_strings);
  return out.str();
}

void need_shallow_keys(std::string_view text, const std::string& file) {
  std::vector<std::size_t> outer{0};  // The depth at which each open bracket began.
  for (std::size_t at = 0, depth = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"' || c == '\'') at = end_of_toml_string(text, at);
    if (c == '#') at = std::min(text.find('\n', at), text.size()) - 1;
    if (c == '.') ++depth;
    if (c == '{' || c == '[') outer.push_back(++depth);
    if ((c == '}' || c == ']') && outer.size() > 1) outer.pop_back();
    if (c == ',' || c == '\n') depth = outer.back();
    if (depth > max_key_depth)
      throw UsageError(file + ":" +
                       std::to_string(std::ranges::count(text.substr(0, at), '\n') + 1) +
                       ": this is nested more than " + std::to_string(max_key_depth) +
                       " levels deep; use fewer dots and brackets");
  }
}

std::string read_toml_file(const std::filesystem::path& path) {
  if (std::error_code error;
      std::filesystem::file_size(path, error) > max_toml_mib << 20U && !error)
    throw UsageError(path.string() + ": a TOML file may have at most " +
                     std::to_string(max_toml_mib) + " MiB; is this the right file?");
  std::string text = read_file(path);
  need_shallow_keys(text, path.string());
  return text;
}

}  // namespace clew
