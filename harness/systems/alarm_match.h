#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/alarm.h"

namespace clew {

// The anomaly of an entry that exempts a line from the alarms after it.
inline constexpr const char* harmless_line = "harmless";

// The first alarm whose text is in `line`, or null.
inline const Alarm* alarm_in(std::string_view line, const std::vector<Alarm>& alarms) {
  const auto found = std::ranges::find_if(
      alarms, [&](const Alarm& alarm) { return line.find(alarm.text) != std::string_view::npos; });
  return found == alarms.end() || found->anomaly == harmless_line ? nullptr : &*found;
}

// The term that a server logs to have won; `elected`: what stands in front of it.
inline std::optional<std::int64_t> term_won(std::string_view log_line, std::string_view elected) {
  const std::size_t at = elected.empty() ? log_line.npos : log_line.find(elected);
  if (at == log_line.npos) return std::nullopt;
  const std::string_view rest = log_line.substr(at + elected.size());
  std::int64_t term = 0;
  if (std::from_chars(rest.data(), rest.data() + rest.size(), term).ec != std::errc{})
    return std::nullopt;
  return term;
}

}  // namespace clew
