#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/alarm.h"

namespace clew {

// Finds the lines of a log that may have an alarm, in one pass for all alarms. It samples four
// bytes at a time, so densely that the shortest alarm cannot lie between two samples.
class AlarmSearch {
 public:
  explicit AlarmSearch(const std::vector<Alarm>& alarms);  // They must outlive it.

  // True at least for each line that contains the text of an alarm.
  bool may_match(std::string_view line) const;

 private:
  struct Candidate {
    std::string_view text{};
    std::size_t offset = 0;  // Of the sample in it.
  };

  std::size_t step_ = 0;                            // 0: an alarm is shorter than a sample.
  std::vector<std::vector<Candidate>> candidates_;  // By the hash of a sample.
};

}  // namespace clew
