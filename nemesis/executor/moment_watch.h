#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "harness/cluster.h"
#include "harness/records/moment.h"
#include "nemesis/executor/events.h"
#include "nemesis/executor/fsync_watch.h"

namespace clew {

bool observes_moments(const FaultRecord& step);

// A regular expression for all lines that differ from `text` only in numbers, ids and times. Empty
// if nothing else is left of it.
std::string template_of(std::string_view text);

// Collects the moments of one round: the log lines, file operations and messages that `events`
// hears of once the step `after` was applied. An empty `after` is at once.
class MomentWatch {
 public:
  MomentWatch(Cluster& cluster, Events& events, std::string round, const std::string& after);
  ~MomentWatch() { events_.observe("", {}); }
  MomentWatch(const MomentWatch&) = delete;
  MomentWatch& operator=(const MomentWatch&) = delete;

  std::vector<Moment> end();

 private:
  void see(const Event& event);

  Events& events_;
  const std::string round_;
  std::set<std::tuple<std::string, std::string, std::string>> seen_{};
  std::vector<Moment> moments_{};
  std::optional<FsyncWatch> files_{};
};

}  // namespace clew
