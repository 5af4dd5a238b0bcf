#pragma once

#include <cstddef>
#include <cstdint>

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

// Of a System that keeps old versions of keys, and restores or copies them in batches.
class BatchesVersions {
 public:
  virtual ~BatchesVersions() = default;
  virtual std::int64_t largest_version_batch() const = 0;
};

}  // namespace clew
