#pragma once

#include <atomic>
#include <exception>
#include <filesystem>
#include <functional>
#include <list>
#include <mutex>
#include <optional>
#include <set>
#include <thread>
#include <vector>

#include "harness/known_issue.h"
#include "harness/run/acknowledgements.h"
#include "harness/run/crash_trial.h"

namespace clew {

// A run has time for a few dozen crashes, and a storage bug may need one between two particular
// fsyncs. So, beside the run, copies of the servers start from what other crashes would have left.
class CrashStateCheck {
 public:
  using FaultTest = std::function<bool(const std::vector<FaultRecord>&)>;
  struct Setting {
    Cluster& cluster;
    System& system;
    std::filesystem::path folder{};
    std::uint64_t seed = 0;
    Deadline zero{};
    std::function<bool(const FaultTest&)> test_faults{};
    std::function<void()> on_violation{};
    Waivers waivers{};  // These end neither the run nor this check.
    const Acknowledgements& acknowledgements;
  };

  explicit CrashStateCheck(Setting setting) : setting_(std::move(setting)) {}

  // `yields`: until finish(), the cluster needs the processors more than the copies do.
  void start(bool yields);
  // Goes on with the states that are left, until `deadline`.
  void finish(Deadline deadline, const std::stop_token& stop);

  // These two come after finish().
  std::vector<Untested> untested() const;
  void need_all_recorded() const;  // Throws EnvironmentError.

 private:
  struct Choice {
    NodeCopy* copy = nullptr;
    CrashState state{};
    double worth = 0;
  };

  void work(const std::stop_token& stop);
  bool is_over() const;
  bool must_start(const Choice& choice) const;
  std::optional<Choice> choose();
  void test(const Choice& choice, const std::stop_token& stop);
  bool had_acknowledged_nothing(const Choice& choice) const;
  std::string folder_for(const CrashTrial& failed);
  void record(const CrashTrial& trial);

  const Setting setting_;
  std::list<NodeCopy> copies_{};
  std::atomic<bool> yields_ = false;
  std::atomic<std::size_t> skipped_ = 0;
  std::mutex mutex_;  // Guards all below but the workers.
  std::set<const NodeCopy*> busy_{};
  std::size_t trials_ = 0;
  std::set<std::string> kept_kinds_{};  // Of the failed trials that have a folder.
  bool any_failed_ = false, any_failed_with_data_ = false;  // Waived ones aside.
  bool any_started_ = false, is_broken_ = false, is_drained_ = false;
  std::string trouble_{};
  std::exception_ptr lost_record_{};
  std::vector<std::jthread> workers_{};
};

}  // namespace clew
