#pragma once

#include <cstdint>

#include "harness/machine.h"

namespace clew {

// How wrong the clocks are once they have followed `course` for so long.
inline ClockOffsets offsets_after(const ClockCourse& course, Nanos passed) {
  Nanos offset = course.by;
  if (course.kind == ClockCourse::Kind::strobe && (passed / course.every) % 2 == 1)
    offset = Nanos{0};
  if (course.kind == ClockCourse::Kind::drift)
    offset = Nanos(static_cast<std::int64_t>(static_cast<double>(passed.count()) * course.rate));
  return {offset, course.monotonic ? offset : Nanos{0}};
}

}  // namespace clew
