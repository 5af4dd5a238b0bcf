#pragma once

namespace clew {

// Of a System whose leader keeps many log entries from before its last snapshot, but in memory
// only. A follower then needs a snapshot much sooner from a leader that has just restarted.
class DropsLogOnRestart {
 public:
  virtual ~DropsLogOnRestart() = default;
  // False if the nodes are configured to keep few entries anyway.
  virtual bool restart_shortens_log() const = 0;
};

}  // namespace clew
