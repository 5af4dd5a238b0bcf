#include "harness/run/child_crash_watch.h"

#include <csignal>

#include "harness/node/signal_name.h"

namespace clew {

void ChildCrashWatch::start() {
  polling_ = std::jthread([this](const std::stop_token& stop) {
    while (sleep_for(std::chrono::milliseconds(250), stop)) report();
  });
}

void ChildCrashWatch::finish(const std::stop_token& /*hurry*/) {
  polling_ = {};
  report();
}

void ChildCrashWatch::report() {
  for (const auto& it : cluster_.take_child_crashes())
    run_.report(it.signal == SIGABRT  ? Incident::Kind::abort
                : it.signal == SIGBUS ? Incident::Kind::bus_error
                                      : Incident::Kind::crash,
                "a child process, " + it.program + ", was killed by " + signal_name(it.signal),
                it.node);
}

}  // namespace clew
