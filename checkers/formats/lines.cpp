#include "checkers/formats/lines.h"

#include <algorithm>
#include <charconv>
#include <string_view>

namespace clew {

EventLines::EventLines(const Imported& imported) : lines_(imported.lines) {
  if (imported.indexes_are_places) return;
  indexes_.reserve(imported.ops.size());
  for (const Op& op : imported.ops) indexes_.push_back(op.index);
}

std::string EventLines::locate(const std::string& message) const {
  constexpr std::string_view prefix = "event ";
  if (!message.starts_with(prefix)) return message;
  std::int64_t index = 0;
  const auto parsed =
      std::from_chars(message.data() + prefix.size(), message.data() + message.size(), index);
  if (parsed.ec != std::errc{}) return message;
  std::int64_t place = index;
  if (!indexes_.empty()) {
    if (std::count(indexes_.begin(), indexes_.end(), index) != 1) return message;
    place = std::find(indexes_.begin(), indexes_.end(), index) - indexes_.begin();
  }
  if (place < 0 || place >= std::ssize(lines_)) return message;
  return "line " + std::to_string(lines_[static_cast<std::size_t>(place)]) + ": " + message;
}

}  // namespace clew
