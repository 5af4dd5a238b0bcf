#pragma once

namespace clew {

// Of a System whose leader may keep many log entries from before its last snapshot, but in memory
// only. A follower then needs a snapshot much sooner from a leader that has just restarted.
class DropsLogOnRestart {
 public:
  virtual ~DropsLogOnRestart() = default;
};

}  // namespace clew
