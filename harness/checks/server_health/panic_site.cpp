#include "harness/checks/server_health/panic_site.h"

#include <algorithm>
#include <array>
#include <cctype>

namespace clew {
namespace {

// "    #0 0x4f5 in Log::append(int) log.cpp:12", or without the address and "in".
std::string_view sanitizer_function(std::string_view line) {
  const std::size_t mark = line.find_first_not_of(' ');
  if (mark == 0 || mark == line.npos || line[mark] != '#') return {};
  const std::size_t in = line.find(" in ");
  line.remove_prefix(in == line.npos ? line.find(' ', mark) + 1 : in + 4);
  line = line.substr(0, line.find_first_of(" ("));
  return line.starts_with('_') ? "" : line;
}

// "main.(*Log).Append(0xc000012345)". Go's race detector indents it with spaces.
std::string_view go_function(std::string_view line) {
  if (line.starts_with("  ")) line.remove_prefix(2);
  const std::string_view name = line.substr(0, line.rfind('('));
  const bool is_call =
      line.ends_with(')') && name.find('.') != name.npos && name.find_first_of(" \t") == name.npos;
  if (!is_call || name.starts_with("runtime.") || name.starts_with("internal/")) return {};
  return name.substr(name.rfind('/') + 1);
}

}  // namespace

std::string site_before_panic(std::string_view line) {
  constexpr std::string_view words = " panicked at ";
  const std::size_t at = line.starts_with("thread '") ? line.find(words) : line.npos;
  if (at == line.npos || !line.ends_with(':')) return {};
  line.remove_prefix(at + words.size());
  return std::string(line.substr(0, line.find(':')));
}

std::string site_in_frame(std::string_view line) {
  if (line.starts_with("\tat "))
    return std::string(line.starts_with("\tat java.") ? "" : line.substr(4, line.find('(') - 4));
  const std::string_view function = sanitizer_function(line);
  return std::string(function.empty() ? go_function(line) : function);
}

bool is_banner(std::string_view line, std::string_view alarm) {
  const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0; };
  return std::ranges::count_if(line, is_letter) == std::ranges::count_if(alarm, is_letter) &&
         std::ranges::none_of(line, [](unsigned char c) { return std::islower(c) != 0; });
}

bool reports_segfault(std::string_view line) {
  return std::ranges::any_of(std::array{"SIGSEGV", "Segmentation fault", "signal 11", "signal: 11"},
                             [&](const char* words) { return line.find(words) != line.npos; });
}

}  // namespace clew
