#pragma once

#include <condition_variable>
#include <deque>
#include <exception>
#include <mutex>
#include <thread>
#include <vector>

#include "harness/io/ordered_events.h"

namespace clew {

// The events of a file in the order of its lines, parsed ahead by a thread of its own.
class EventBatches {
 public:
  explicit EventBatches(const EventFile& file);

  // Empty at the end. Throws what reading and parsing threw.
  std::vector<Op> next();
  void reuse(std::vector<Op> batch);
  bool cut() const { return cut_; }  // After the end.

 private:
  void read(const EventFile& file, const std::stop_token& stop);
  bool hand_over(std::vector<Op>& batch, const std::stop_token& stop);

  std::mutex mutex_;
  std::condition_variable_any changed_;
  std::deque<std::vector<Op>> full_, used_;
  std::exception_ptr error_;
  bool ended_ = false, cut_ = false;
  std::jthread reader_;  // Last: it ends before the rest goes.
};

}  // namespace clew
