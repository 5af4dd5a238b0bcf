#pragma once

#include <cstddef>

namespace clew {

// Of a System whose leader may keep many log entries from before its last snapshot, but in memory
// only. A follower then needs a snapshot much sooner from a leader that has just restarted.
class DropsLogOnRestart {
 public:
  virtual ~DropsLogOnRestart() = default;
};

// Of a System whose log is a series of files, and holds even a CAS whose comparison fails.
class RotatesLog {
 public:
  virtual ~RotatesLog() = default;
  virtual std::size_t log_segment() const = 0;  // The bytes of one file; 0 if that is not known.
};

}  // namespace clew
