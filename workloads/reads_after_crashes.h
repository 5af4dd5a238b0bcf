#pragma once

namespace clew {

// Optional interface of a Workload whose writes overwrite earlier ones, and so could cover a loss.
class ReadsAfterCrashes {
 public:
  virtual ~ReadsAfterCrashes() = default;
  virtual void see_crash() = 0;  // Or a restart. From any thread.
};

}  // namespace clew
