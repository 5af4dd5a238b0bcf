#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/op.h"
#include "harness/regex.h"
#include "nemesis/executor/fsync_counts.h"

namespace clew {

class Groups;

// Something that happened in a run and that a fault may have waited for.
struct Event {
  std::string kind{};     // As Trigger::event.
  std::string subject{};  // The function, the log line, the fault's id.
  std::string node{};     // Where, if at one node.
  std::string key{};      // Of an acknowledged operation.
  std::string text{};     // For people: "write of k3 acknowledged by n2".
  Nanos time{};
  bool changes = false;  // An acknowledged operation that does.
  Nanos invoked{};       // When that operation began.
  bool is_rare = false;  // Of a file operation; see FsyncCounts.
  std::string home{};    // The node of that operation's client. Another may have responded.
  std::string group{};   // Of an election, or of an operation's key.
};

// Where everything that happens in a run is told, and faults wait for their turn.
// Thread-safe; telling costs next to nothing while nobody waits for such an event.
class Events {
 public:
  enum class Edge : std::uint8_t { on, until };

  // Throws UsageError where the trigger's regular expression is none.
  Events(const std::vector<FaultRecord>& schedule, std::function<Nanos()> now,
         const Groups* groups = nullptr);

  // More faults, the first of which has place `first` in the schedule. Earlier ones are over.
  void expect_round(const std::vector<FaultRecord>& round, std::size_t first);

  // From now on that fault waits only for the elections and operations of this group.
  void aim(const std::string& id, const std::string& group);
  std::string group_of_fault(const std::string& id) const;  // Empty until then.

  // Of a client; invocations too, but only an ok is an event. `changes`: its verb does.
  void told(const Op& completion, bool changes = false);
  void log_line(const std::string& node, const std::string& line);
  void leader(const LeaderSpan& span);  // May be told twice, and counts once.
  void reached(const std::string& situation, const std::string& node);
  // `message`: one of message_kinds(), of a write from `node` to another server.
  void sent(const std::string& node, const std::string& message, Nanos time);
  void applied(const FaultRecord& fault);
  void healed(const FaultRecord& fault);
  // A node begins an fsync of that file. Returns when all that this set off has been
  // done, or after two seconds: the fault strikes while the fsync goes on.
  void fsync(const std::string& node, const std::string& path);
  // The same before any operation that changes a file, an fsync too.
  void file_operation(const std::string& node, const std::string& operation,
                      const std::string& path);
  // What begins (or ends) fault `index` has been done, or has failed.
  void settled(std::size_t index, Edge edge);

  // Waits until what begins (or ends) fault `index` of the schedule has come about, until
  // `latest`, or until a stop. The event; nothing if it did not come.
  std::optional<Event> await(std::size_t index, Edge edge, Nanos latest,
                             const std::stop_token& stop);

  // `listener` hears of each heal and each new leader at once. Before anything is told.
  void on_recovery(std::function<void()> listener) { on_recovery_ = std::move(listener); }

  // `listener` is called when awaits_message() may have become true. Before anything is told.
  void on_arming(std::function<void()> listener) { on_arming_ = std::move(listener); }
  bool awaits_message() const;

  // `listener` gets each event from when the fault `after` was applied, one at a time, and must not
  // call this object. An empty one ends that.
  void observe(const std::string& after, std::function<void(const Event&)> listener);

  // Which nodes that fault hit; empty before it was applied.
  std::vector<std::string> hit_by(const std::string& id) const;
  std::string leader_now(const std::string& group = {}) const;  // As last heard; empty: nobody yet.
  bool wants_leaders() const { return wants_leaders_; }
  bool wants_logs() const { return wants_logs_; }
  bool wants_situations() const { return wants_situations_; }
  bool wants_fsyncs() const { return wants_fsyncs_; }
  bool wants_files() const { return wants_files_; }

 private:
  struct Expectation {
    Trigger trigger{};
    std::string owner{};  // The fault that waits.
    Edge edge = Edge::on;
    std::optional<Regex> line{};  // Or path.
    Nanos latest = never;         // Nobody waits for it afterwards.
    int seen = 0;
    std::optional<Event> fired{};
    bool settled = false;
  };

  struct Aim {
    std::string group{};
    bool gets_load = false;  // Otherwise any operation counts.
  };
  struct Elections {
    std::string leader{};
    std::set<std::pair<std::int64_t, std::string>> won{};  // Terms, and who led in them.
  };

  bool is_of_other_group(const Expectation& expectation, const Event& event) const;
  void expect(const FaultRecord& fault, const Trigger& trigger, Edge edge);
  bool tell(const Event& event);  // Whether it set something off.
  void tell_and_wait(const Event& event);
  bool matches(const Expectation& expectation, const Event& event) const;
  Nanos track_request(const Op& op);
  bool was_in_flight(const Expectation& expectation, const Event& ack) const;
  Nanos armed_at(const Expectation& expectation) const;
  bool is_armed(const Expectation& expectation) const;
  bool is_at(const std::string& where, const Event& event) const;

  std::function<Nanos()> now_;
  const Groups* groups_;
  std::function<void()> on_recovery_ = [] {}, on_arming_ = [] {};
  std::atomic<bool> wants_leaders_ = false, wants_logs_ = false, wants_fsyncs_ = false;
  std::atomic<bool> wants_situations_ = false, wants_files_ = false;
  std::atomic<int> acks_awaited_{0};

  mutable std::mutex mutex_;  // Guards all below.
  std::condition_variable settled_;
  std::deque<Expectation> expectations_;
  std::size_t first_open_ = 0;  // Those before it are of rounds that are over.
  // One for each of them: a minute has a hundred faults that wait, and only one is to wake.
  std::deque<std::condition_variable_any> fired_;
  std::map<std::pair<std::size_t, Edge>, std::size_t> place_;  // Of a fault's, in expectations_.
  std::map<std::string, std::vector<std::string>> hit_;        // By id, once applied.
  std::map<std::string, Nanos> applied_;                       // By id.
  std::map<std::int64_t, Nanos> invoked_;                      // The open requests, by process.
  FsyncCounts fsyncs_{}, file_operations_{};
  std::map<std::string, bool> follows_rare_operation_{};  // By node.
  std::string observed_after_;
  std::function<void(const Event&)> observer_{};
  std::map<std::string, Aim> aims_{};             // By id.
  std::map<std::string, Elections> elections_{};  // By group.
};

}  // namespace clew
