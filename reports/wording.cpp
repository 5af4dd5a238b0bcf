#include "reports/wording.h"

#include <algorithm>
#include <array>
#include <boost/locale/utf.hpp>
#include <cstdio>
#include <utility>

#include "harness/util/text.h"

namespace clew {
namespace {

namespace utf = boost::locale::utf;

struct Character {
  char32_t code = 0xfffd;
  std::size_t length = 1;
};

// The character at `i`; U+FFFD of length 1 where the bytes are no UTF-8.
Character decode(std::string_view text, std::size_t i) {
  const char *const first = text.data() + i, *next = first;
  const char32_t code = utf::utf_traits<char>::decode(next, text.data() + text.size());
  if (code == utf::illegal || code == utf::incomplete) return {};
  return {code, static_cast<std::size_t>(next - first)};
}

// Characters that would act instead of being shown, or that XML forbids.
bool unfit(char32_t code) {
  return code < 0x20 || (code >= 0x7f && code <= 0x9f) || code == 0x61c || code == 0xfeff ||
         (code >= 0x200b && code <= 0x200f) || (code >= 0x2028 && code <= 0x202e) ||
         (code >= 0x2060 && code <= 0x206f) || (code >= 0xfff9 && code <= 0xfffb) ||
         (code & 0xfffeU) == 0xfffeU || (code >= 0xe0000 && code <= 0xe0fff);
}

constexpr std::string_view replacement = "\xef\xbf\xbd";

}  // namespace

std::string plain(std::string_view text, std::size_t limit) {
  if (text.size() <= limit &&
      std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; }))
    return std::string(text);
  const std::string colourless = without_colours(text);
  text = colourless;
  std::string out;
  std::size_t characters = 0;
  std::size_t last = 0;  // Where the last character begins.
  for (std::size_t i = 0; i < text.size();) {
    if (characters == limit) {
      out.resize(last);
      return out + "…";
    }
    const auto [code, length] = decode(text, i);
    last = out.size();
    if (code == '\n' || code == '\t' || code == '\r') {
      out += ' ';
    } else if (unfit(code) || code == 0xfffd) {
      out += replacement;
    } else {
      out += text.substr(i, length);
    }
    ++characters;
    i += length;
  }
  return out;
}

std::string plain_lines(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto end = std::min(text.find('\n'), text.size());
    out += plain(text.substr(0, end), text.size());
    if (end == text.size()) break;
    out += '\n';
    text.remove_prefix(end + 1);
  }
  return out;
}

std::string call_text(std::string_view text, std::size_t limit) {
  return replace_all(plain(text, limit), " -> ", " → ");
}

std::string to_ascii(std::string_view text) {
  static constexpr std::array<std::pair<char32_t, std::string_view>, 10> known{{{U'→', "->"},
                                                                                {U'×', "x"},
                                                                                {U'–', "-"},
                                                                                {U'—', "-"},
                                                                                {U'…', "..."},
                                                                                {U'≥', ">="},
                                                                                {U'≤', "<="},
                                                                                {U'✓', "OK"},
                                                                                {U'✗', "X"},
                                                                                {U'·', "-"}}};
  std::string out;
  for (std::size_t i = 0; i < text.size();) {
    const auto [code, length] = decode(text, i);
    const auto it = std::find_if(known.begin(), known.end(),
                                 [code = code](const auto& entry) { return entry.first == code; });
    if (code < 0x80) {
      out += text[i];
    } else {
      out += it == known.end() ? std::string_view("?") : it->second;
    }
    i += length;
  }
  return out;
}

std::size_t width(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, utf::utf_traits<char>::is_lead));
}

std::string capitalized(std::string text) {
  if (!text.empty() && text.front() >= 'a' && text.front() <= 'z') text.front() -= 'a' - 'A';
  return text;
}

std::string grouped(std::uint64_t number) {
  std::string digits = std::to_string(number);
  for (std::size_t i = digits.size(); i > 3; i -= 3) digits.insert(i - 3, 1, ',');
  return digits;
}

std::string counted(std::uint64_t number, std::string_view noun) {
  return grouped(number) + ' ' + std::string(noun) + (number == 1 ? "" : "s");
}

std::string whole_seconds(Nanos time) {
  const auto seconds = std::chrono::round<std::chrono::seconds>(time).count();
  if (seconds < 120) return std::to_string(seconds) + " s";
  if (seconds < 7200) return std::to_string((seconds + 30) / 60) + " min";
  return decimal(static_cast<double>(seconds) / 3600, 1) + " h";
}

std::string decimal(double number, int places) {
  std::array<char, 64> text{};
  std::snprintf(text.data(), text.size(), "%.*f", places, number);
  return text.data();
}

std::string of_term(std::int64_t term) { return term == 0 ? "" : " term " + std::to_string(term); }

// Never rounded up to 100 %: "all" must mean all.
std::string percent(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return "–";
  if (part == whole) return "100 %";
  if (part == 0) return "0 %";
  const double share = 100.0 * static_cast<double>(part) / static_cast<double>(whole);
  if (share > 99.95) return "99.9 %";
  if (share < 0.05) return "<0.1 %";
  return decimal(share, 1) + " %";
}

std::string at_second(Nanos time) {
  if (time == Nanos::max()) return "never";
  return decimal(std::chrono::duration<double>(time).count(), 3) + " s";
}

std::string latency(Nanos duration) {
  if (duration == Nanos{0} || duration == Nanos::max()) return "–";
  return format_duration(duration);
}

std::string span(Nanos from, Nanos to) {
  const auto seconds = [](Nanos t) { return decimal(std::chrono::duration<double>(t).count(), 1); };
  if (to == Nanos::max()) return "from " + seconds(from) + " s on";
  return seconds(from) + "–" + seconds(to) + " s";
}

std::string job_title(const Results& results) {
  std::string title;
  for (const std::string& part : {results.system, results.system_version, results.workload}) {
    if (part.empty()) continue;
    if (!title.empty()) title += ' ';
    title += plain(part, 80);
  }
  if (!results.nemesis.empty() && results.nemesis != "none")
    title += " × " + plain(results.nemesis, 120);
  return title.empty() ? "a recorded history" : title;
}

bool has_seed(const Results& results) { return !results.system.empty() || results.seed != 0; }

std::string job_name(const Results& results) {
  std::string name;
  for (const std::string& part : {results.system, results.workload, results.nemesis}) {
    if (part.empty() || part == "none") continue;
    if (!name.empty()) name += '.';
    name += plain(part, 120);
  }
  return name.empty() ? "history" : name;
}

}  // namespace clew
