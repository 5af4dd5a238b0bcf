#pragma once

#include <sys/types.h>

#include <atomic>
#include <mutex>
#include <stop_token>
#include <thread>

namespace clew {

// Turns SIGINT and SIGTERM into stop requests: the first ends the load, the
// second ends the judging, the third ends the process at once with 130 or 143.
// Make one before any other thread, which inherits the blocked signals.
class Interrupts {
 public:
  Interrupts();
  ~Interrupts();
  Interrupts(const Interrupts&) = delete;
  Interrupts& operator=(const Interrupts&) = delete;

  // There is no load any more, or never was: the next signal ends the judging, the one after that
  // the process.
  void only_judging() { only_judging_ = true; }

  // Until it is called with 0, this process gets the signals too, and says what it does about them.
  void forward_to(pid_t child);
  // What the first signal does.
  void stop_load(int exit_code);

  std::stop_token load() const { return load_.get_token(); }
  std::stop_token judging() const { return judging_.get_token(); }

  // 0, or the exit code of the first signal: 130 or 143.
  int exit_code() const { return exit_code_.load(); }

 private:
  void wait_for_signals();

  std::stop_source load_;
  std::stop_source judging_;
  std::atomic<int> exit_code_{0};
  std::atomic<bool> only_judging_{false}, ending_{false};
  std::mutex mutex_;  // Guards the next, and the handling of a signal.
  pid_t child_ = 0;
  std::thread thread_;
};

}  // namespace clew
