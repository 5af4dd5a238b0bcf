#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <thread>
#include <vector>

#include "harness/fault_record.h"
#include "harness/lab/lab.h"

namespace clew {

// Checks the Raft messages that cross the lab's switch. It must exist before the servers start.
class RaftMessageCheck {
 public:
  struct Setting {
    std::filesystem::path folder{};
    Deadline zero{};
    std::function<std::vector<FaultRecord>()> faults{};
    std::function<void()> on_violation{};
  };

  explicit RaftMessageCheck(Lab& lab);

  // Until the thread is stopped, saves a violation and reports it at once.
  std::jthread poll(Setting setting);
  // Ends the check, and saves its result. Throws EnvironmentError.
  void finish(const Setting& setting);

 private:
  struct Shared;  // With the switch, whose thread decodes and checks.

  bool save(const Setting& setting) const;  // True if there is a violation.

  const std::shared_ptr<Shared> shared_;
};

}  // namespace clew
