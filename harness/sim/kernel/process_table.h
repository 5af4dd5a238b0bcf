#pragma once

#include <map>
#include <memory>
#include <vector>

#include "harness/sim/kernel/process.h"

namespace clew::sim {

// The births and deaths of the guests.
class ProcessTable {
 public:
  explicit ProcessTable(Kernel& kernel) : kernel_(kernel) {}

  Process& add_harness(pid_t id);
  Process& add_child(Thread& creator, pid_t id);
  void after_exec(Process& process);

  void end_thread(Thread& thread, int status);
  void end(Process& process, int status);   // `status` as from wait().
  void bury(Process& process, int status);  // The real one is gone already.
  void release(const Process& zombie);      // Somebody has waited for it.
  void tell_parent(Process& process, int status);
  void collect_garbage() { released_.clear(); }  // Between calls.

  Process* find(pid_t id);
  template <class Fits>
  std::vector<Process*> all_that(const Fits& fits) {
    std::vector<Process*> found;
    for (const auto& [id, process] : processes_)
      if (fits(*process)) found.push_back(process.get());
    return found;
  }

 private:
  Process& add(pid_t id);
  void remove_thread(Thread& thread);
  void resume_creator(Process& process);

  Kernel& kernel_;
  std::map<pid_t, std::unique_ptr<Process>> processes_{};
  std::vector<std::unique_ptr<Process>> released_{};
};

// What waitid() and SIGCHLD say of a status.
siginfo_t child_news(const Process& child, int status);

}  // namespace clew::sim
