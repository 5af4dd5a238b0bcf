#pragma once

#include <algorithm>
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

}  // namespace clew
