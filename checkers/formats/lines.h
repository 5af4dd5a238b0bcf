#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/formats/import.h"

namespace clew {

// Models know an event by its index only; this finds its line in the file.
class EventLines {
 public:
  explicit EventLines(const Imported& imported);

  // "event 7: ..." becomes "line 9: event 7: ..."; any other message stays as it is.
  std::string locate(const std::string& message) const;

 private:
  std::vector<std::int64_t> indexes_{};  // Empty: each index is its event's place.
  std::vector<std::uint32_t> lines_{};
};

}  // namespace clew
