#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/coverage.h"
#include "harness/fault_record.h"
#include "harness/op.h"
#include "harness/regex.h"
#include "harness/system.h"

namespace clew {

// The names of all situations: the coverage goals of a run.
const std::vector<std::string>& situation_names();
// Those that a fault can wait for.
std::vector<std::string> situation_events();

// Recognizes, from outside, the situations in which consensus and storage bugs show. For each event
// in a node's life there are three: the event, a crash of that node right after it, and that the
// node then leads and serves. Thread-safe.
class Situations {
 public:
  using Listener = std::function<void(const std::string& situation, const std::string& node)>;

  // Empty patterns are those of common Raft libraries. Throws UsageError for a bad one.
  Situations(std::vector<std::string> nodes, const LogPatterns& patterns,
             std::function<Nanos()> now, Listener listener);

  void see_write(const Op& event);  // Each invocation and completion of a mutation.
  void see(const LeaderSpan& leader);
  void see(const FaultRecord& fault);
  void see_log(const std::string& node, std::string_view line);
  void see_fsync(const std::string& node, std::string_view path);

  std::uint64_t count(const std::string& situation) const;
  // False while a run could be in it unnoticed: no pattern was declared, and none has matched.
  bool is_observable(const std::string& situation) const;
  bool logs_snapshots() const;  // Otherwise only see_fsync() can show that one is taken.
  std::vector<Reached> all() const;

  // The [log] key that makes a situation observable; empty if it needs none.
  static std::string log_key_of(const std::string& situation);

 private:
  struct Pattern {
    std::string situation{};
    bool declared = false;
    std::vector<std::string> texts{};  // Plain alternatives are much quicker than a regex.
    std::optional<Regex> regex{};
  };
  struct NodeLife {
    std::map<std::string, Nanos> events{};  // When each happened last, since its last crash.
    std::set<std::string> owed{};           // Situations that it reaches by serving as leader.
  };

  void add_pattern(const std::string& situation, const std::string& declared,
                   const std::string& usual);
  void happen(const std::string& situation, const std::string& node);
  void happen_everywhere(const std::string& situation);
  void need_voter(Nanos time);
  void crash(const std::string& node, Nanos time);

  const std::function<Nanos()> now_;
  const Listener listener_;
  std::vector<Pattern> patterns_{};

  mutable std::mutex mutex_;  // Guards all below.
  std::map<std::string, NodeLife> nodes_{};
  std::map<std::string, std::uint64_t> counts_{};
  std::set<std::string> faults_counted_{};
  LeaderSpan leader_{};
  std::optional<Nanos> members_changed_{};  // When they did last.
  std::int64_t writes_in_flight_ = 0;
  bool snapshot_logged_ = false;
  bool write_timed_out_ = false;  // Since the last acknowledgement.
};

}  // namespace clew
