#pragma once

#include <cstddef>

namespace clew {

// Large values are written now and then as a routine, and at full size by the fault large-values.
// A System that gets into trouble with the former may keep them smaller.
class LimitsRoutineValues {
 public:
  virtual ~LimitsRoutineValues() = default;
  virtual std::size_t largest_routine_value() const = 0;  // In bytes.
};

// Of a Workload.
class WritesRoutineValues {
 public:
  virtual ~WritesRoutineValues() = default;
  virtual void limit_routine_values(std::size_t bytes) = 0;
};

}  // namespace clew
