#include "harness/run/raft_message_check.h"

#include <algorithm>
#include <mutex>
#include <optional>

#include "checkers/oracles/excuses.h"
#include "checkers/raft/raft_safety.h"
#include "harness/error.h"
#include "harness/raft/raft_traffic.h"
#include "harness/store/raft_check_file.h"

namespace clew {

struct RaftMessageCheck::Shared {
  explicit Shared(std::span<const Node> nodes)
      : traffic(nodes, [this](const RaftProtocol& protocol, const RaftMessage& message) {
          if (!safety) {
            safety.emplace(protocol.changes_on_append);
            result.library = protocol.name;
          }
          safety->see(message);
          ++result.messages;
          result.elections = safety->elections();
          if (safety->violation()) result.violation = safety->violation();
          if (safety->is_full()) result.why_incomplete = "too many terms passed without a commit";
        }) {}

  void see(int from, int to, std::span<const char> frame) {
    const std::lock_guard lock(mutex);
    if (is_finished || result.violation || !result.why_incomplete.empty()) return;
    try {
      traffic.see(from, to, frame, Clock::now() - start);
    } catch (const std::exception& e) {
      result.why_incomplete = std::string("they could not be decoded: ") + e.what();
    }
  }

  const Deadline start = Clock::now();
  std::mutex mutex;  // Guards all below.
  RaftTraffic traffic;
  std::optional<RaftSafety> safety{};
  RaftCheck result{};  // Its times count from `start`.
  bool is_finished = false;
};

RaftMessageCheck::RaftMessageCheck(Lab& lab) : shared_(std::make_shared<Shared>(lab.nodes())) {
  lab.tap([shared = shared_](int from, int to, std::span<const char> frame) {
    shared->see(from, to, frame);
  });
}

std::jthread RaftMessageCheck::poll(Setting setting) {
  return std::jthread([this, setting = std::move(setting)](const std::stop_token& stop) {
    const auto has_found = [this] {
      const std::lock_guard lock(shared_->mutex);
      return shared_->result.violation.has_value();
    };
    while (!has_found())
      if (!sleep_for(std::chrono::milliseconds(20), stop)) return;
    try {
      if (save(setting)) setting.on_violation();
    } catch (const EnvironmentError&) {}  // finish() tries again, and reports it.
  });
}

void RaftMessageCheck::finish(const Setting& setting) {
  {
    const std::lock_guard lock(shared_->mutex);
    shared_->is_finished = true;
  }
  save(setting);
}

bool RaftMessageCheck::save(const Setting& setting) const {
  std::unique_lock lock(shared_->mutex);
  RaftCheck result = shared_->result;
  lock.unlock();
  if (result.violation) {
    for (Nanos* time : {&result.violation->time, &result.violation->earlier})
      *time = std::max(Nanos{0}, shared_->start + *time - setting.zero);
    // Raft assumes that a disk keeps what it has synced.
    std::vector<FaultRecord> faults = setting.faults();
    std::erase_if(faults, [&](const FaultRecord& it) { return it.due > result.violation->time; });
    if (const Cause excuse = excuse_for_data(faults); !excuse.empty()) {
      result.why_incomplete = result.violation->text + ", but " + excuse;
      result.violation.reset();
    }
  }
  write_raft_check(setting.folder, result);
  return result.violation.has_value();
}

}  // namespace clew
