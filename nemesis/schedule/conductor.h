#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "harness/fault_record.h"
#include "harness/nemesis.h"
#include "nemesis/schedule/events.h"
#include "nemesis/schedule/journal.h"

namespace clew {

// Puts back whatever any fault can have broken, from any state: links, stopped
// and dead processes. Returns what could not be put back, and who was found dead
// and how it had ended, a line a node. Idempotent.
std::vector<std::string> heal_everything(Arena& arena);

// Plays a schedule against a cluster while the load goes on. Each fault class has
// a thread of its own, so that a slow one delays no other; so has each entry that
// waits for an event, and each that overlaps another of its class.
//
// A fault that cannot be injected is recorded as such, and the run goes on. The
// injection may take up to half of the time the fault was planned to last; one
// whose turn comes too late for the other half is left out, and says so. What
// was injected is healed at the planned time, whatever went wrong in between.
// An event that never came leaves its fault "could not be applied".
//
// A round of a scenario begins when the one before is over and changes succeed again, for which it
// waits some seconds; a minute where none succeeds at all. What is still to come is put off by
// that, and at the end left out. A run that is seconds behind cuts the quiet short, until each
// scenario has been played once.
class Conductor {
 public:
  // `now` is the clock of the run. `observer` sees each record after it changed,
  // on the fault's thread. Writes the plan to the journal at once. Throws
  // UsageError where the schedule names an unknown fault or a parameter that it does
  // not know, EnvironmentError where the journal cannot be written.
  Conductor(Arena arena, std::vector<FaultRecord> schedule, Journal& journal,
            std::function<Nanos()> now, std::uint64_t seed,
            std::function<void(const FaultRecord&)> observer);
  ~Conductor();
  Conductor(const Conductor&) = delete;
  Conductor& operator=(const Conductor&) = delete;

  void start();

  // For a run that decides as it goes; its schedule is empty. Plays these faults, and returns their
  // records once each is healed or given up. A stop heals them at once. From one thread, which is
  // done before stop_and_heal().
  std::vector<FaultRecord> play_round(std::vector<FaultRecord> round, const std::stop_token& stop);
  // Until `pause` after the last heal, and until the cluster has recovered or has had its time.
  // Only a write that succeeds `quiet` after the heal shows that. False after a stop or a freeze.
  static constexpr Nanos usual_quiet = std::chrono::milliseconds(200);
  bool await_calm(Nanos pause, const std::stop_token& stop, Nanos quiet = usual_quiet);
  // Shortens its wait for the last node to serve again. From the same thread.
  void limit_straggler_wait(Nanos most) { straggler_wait_ = std::min(straggler_wait_, most); }

  // Whether a fault stays beyond its time, because it is not done.
  bool is_in_overtime() const { return overtime_ > 0; }

  // What goes on in the run is told here, for the faults that wait for it.
  Events& events() { return events_; }

  // From now on nothing is injected or healed: what is in force stays so until
  // stop_and_heal(). From any thread; does not wait.
  void freeze();

  // Ends all timelines, heals what is in force, then heal_everything(). Returns
  // what went wrong beyond what the records tell: what could not be put back, a
  // server that had died by itself, a journal that could not be written. Idempotent.
  std::vector<std::string> stop_and_heal();

  std::vector<FaultRecord> records() const;
  // What `look` says of the records, without a copy: a long run has thousands. Faults wait for it,
  // and it must not call the conductor.
  template <class Look>
  auto inspect(const Look& look) const {
    const std::lock_guard lock(mutex_);
    return look(records_);
  }

 private:
  struct Lane {  // Entries that are played one after the other.
    std::vector<std::size_t> records{};
    Nanos free_at{};
  };

  struct Entry {
    std::unique_ptr<Fault> fault{};
    std::string key{};      // Of the operation that set it off.
    std::string node{};     // Of the event that set it off.
    bool unhealed = false;  // heal() failed.
    bool hurried = false;   // The next fault was due before the heal could show.
    std::atomic<bool> over{false};
  };

  void deal_into_lanes();
  void play(const Lane& lane, const std::stop_token& stop);
  void play_one(std::size_t index, const std::stop_token& stop);
  bool await_turn(std::size_t index, const std::stop_token& stop);
  bool await_time(const FaultRecord& plan, const std::stop_token& stop);
  void catch_up(const FaultRecord& plan);
  bool is_all_over_before(Nanos planned) const;
  void await_recovery(const FaultRecord& plan, const std::stop_token& stop);
  Nanos last_change() const;
  bool awaits_change(Nanos quiet) const;
  bool is_stalled() const;
  bool has_recovered(const std::string& round, Nanos quiet = usual_quiet) const;
  bool inject(std::size_t index);
  Order order_of(std::size_t index, const FaultRecord& plan) const;
  void watch(std::size_t index, const std::stop_token& stop);
  void await_done(Fault& fault, const std::stop_token& stop);
  bool await_heal(std::size_t index, Nanos latest, const std::stop_token& stop);
  void heal(std::size_t index);
  Evidence await_healed(std::size_t index);
  void verify_hurried_heals();
  bool sleep_until(Nanos when, const std::stop_token& stop) const;
  Entry& entry(std::size_t index) const;
  FaultRecord record(std::size_t index) const;
  void update(std::size_t index, std::string_view event,
              const std::function<void(FaultRecord&)>& change);

  Arena arena_;
  Journal& journal_;
  std::function<Nanos()> now_;
  std::uint64_t seed_;
  std::function<void(const FaultRecord&)> observer_;

  Events events_;
  std::vector<Lane> lanes_;

  mutable std::mutex mutex_;           // Guards the next three.
  mutable std::deque<Entry> entries_;  // By place of the record; each is its lane's own.
  std::vector<FaultRecord> records_;
  std::vector<std::string> problems_;
  std::vector<std::jthread> threads_;
  std::deque<std::jthread> round_threads_;  // Some still look for evidence of a heal.
  std::stop_source freezing_;
  std::atomic<bool> frozen_{false};
  std::atomic<int> overtime_{0};  // Faults that go on because they are not done.
  Nanos end_{};                   // When all that comes on the clock is healed, as planned.
  bool in_rounds_ = false;
  std::atomic<Nanos> latest_round_{Nanos{0}};  // For when the scenario was planned that began last.
  std::mutex recovering_;                      // Guards the next.
  Nanos waited_for_{-1};  // What is planned up to then waits for recovery no more.
  std::atomic<Nanos> last_heal_{Nanos{0}};
  Nanos next_straggler_wait_{};  // A node that had its time is not waited for in each round.
  Nanos straggler_wait_ = std::chrono::seconds(1);
  std::atomic<Nanos> late_{Nanos{0}};  // So much later than planned comes what is still to come.
};

}  // namespace clew
