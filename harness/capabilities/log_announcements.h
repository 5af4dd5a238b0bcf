#pragma once

#include <functional>
#include <thread>

namespace clew {

// For a Cluster that knows when a server prints, so that nobody need poll the logs often.
class AnnouncesLogs {
 public:
  virtual ~AnnouncesLogs() = default;
  // Until the thread is stopped. One at a time.
  virtual std::jthread on_log_output(std::function<void()> call) = 0;
};

}  // namespace clew
