#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "harness/fault_record.h"
#include "harness/nemesis.h"
#include "nemesis/executor/events.h"
#include "nemesis/executor/journal.h"

namespace clew {

// Puts back whatever any fault can have broken, from any state: links, stopped
// and dead processes. Returns what could not be put back, and who was found dead
// and how it had ended, a line a node; not those that a fault has `killed`. Idempotent.
// A node that is `replaced` stays down: with its old data it would come back as a removed member.
std::vector<std::string> heal_everything(Arena& arena, const std::vector<std::string>& killed = {},
                                         const std::vector<std::string>& replaced = {});

inline constexpr Nanos look_every = std::chrono::milliseconds(10);

// Takes a fault through its life: inject, verify, heal, verify the heal. Thread-safe; each fault
// belongs to one thread of the RoundPlayer.
//
// A fault that cannot be injected is recorded as such, and the run goes on. The
// injection may take up to half of the time the fault was planned to last; one
// whose turn comes too late for the other half is left out, and says so. What
// was injected is healed at the planned time, whatever went wrong in between.
class FaultExecutor {
 public:
  // `now` is the clock of the run. `observer` sees each record after it changed, on the fault's
  // thread.
  FaultExecutor(Arena arena, FaultJournal& journal, std::function<Nanos()> now, std::uint64_t seed,
                std::function<void(const FaultRecord&)> observer);

  // Records them as planned, and returns the index of the first. Throws UsageError for an unknown
  // fault or parameter, and EnvironmentError if the journal cannot be written.
  std::size_t add(const std::vector<FaultRecord>& faults);
  // Gives the steps of a round that name no group the one whose turn it is.
  void choose_group(std::vector<FaultRecord>& round) const;
  // That fault, its triggers and the load are for `group` from now on. An empty one does nothing.
  void aim(std::size_t index, const std::string& group);
  // Of a fault on the clock, which comes so much later than planned.
  void make_due(std::size_t index, Nanos late);
  // Of one with a trigger; `delay` postpones its deadline. False if it will not be applied.
  bool await_event(std::size_t index, const std::atomic<Nanos>& delay, const std::stop_token& stop,
                   const std::function<bool()>& is_obsolete = {});
  // A stop heals it at once. The wait for evidence of the heal ends when the next fault is due.
  void execute(std::size_t index, const std::stop_token& stop,
               std::function<Nanos()> next_due = {});
  void leave_out(std::size_t index, const std::string& why);
  void leave_out_from(Nanos time) { left_out_from_ = time; }  // Before any is executed.

  // From now on nothing is injected or healed: what is in force stays so until heal_all().
  void freeze();
  // From now on no membership fault is healed: each would wait in vain for a leader.
  void give_up_on_quorum() { is_quorum_lost_ = true; }
  std::stop_token frozen() const { return freezing_.get_token(); }
  // After the player has stopped. Returns what went wrong beyond what the records tell: what could
  // not be put back, a server that had died by itself, a journal that could not be written.
  // Idempotent.
  std::vector<std::string> heal_all();
  // After heal_all(): the run has shown that this fault's evidence was wrong.
  void refute(const std::string& id, const std::string& why);

  // `owes_service` says whether to wait on for a node that has not served since a time. It must
  // become false once that is a finding. Set it before the first fault.
  void look_by(std::function<bool(Nanos since)> owes_service) {
    owes_service_ = std::move(owes_service);
  }
  // Waits until the nodes that no fault disturbs have served since the last fault began or ended.
  void look(const std::stop_token& stop);
  bool is_looking() const { return looking_ > 0; }

  // Whether a fault stays beyond its time, because it is not done.
  bool is_in_overtime() const { return overtime_ > 0; }
  // Called just before the heal of a fault that has waited so long in vain that this is a finding.
  // Set it before the first fault.
  void on_stall(std::function<void()> call) { on_stall_ = std::move(call); }
  bool is_healed(std::size_t index) const { return entry(index).healed; }  // Perhaps unverified.
  Nanos last_heal() const { return last_heal_; }
  // What goes on in the run is told here, for the faults that wait for it.
  Events& events() { return events_; }
  const Arena& arena() const { return arena_; }
  // Stretches the waits of all faults for a system whose election or restart takes so long.
  void allow_for(Nanos failover);
  Nanos now() const { return now_(); }
  bool sleep_until(Nanos when, const std::stop_token& stop) const;

  FaultRecord record(std::size_t index) const;
  std::vector<FaultRecord> records() const;
  // What `look` says of the records, without a copy: a long run has thousands. Faults wait for it,
  // and it must not call the executor.
  template <class Look>
  auto inspect(const Look& look) const {
    const std::lock_guard lock(mutex_);
    return look(records_);
  }

 private:
  struct Entry {
    std::unique_ptr<Fault> fault{};
    std::string key{};             // Of the operation that set it off.
    std::string node{};            // Of the event that set it off.
    std::string group{};           // Likewise.
    std::optional<Arena> arena{};  // With the fault's group.
    bool unhealed = false;         // heal() failed.
    bool hurried = false;          // The next fault was due before the heal could show.
    bool has_stalled = false;
    std::atomic<bool> healed{false};
    std::function<Nanos()> next_due{};
  };

  void look_before(std::size_t index, const std::stop_token& stop);
  std::string group_for(std::size_t index) const;
  Arena& arena_of(std::size_t index);
  void await_groups(const std::stop_token& stop);
  bool inject(std::size_t index);
  Order order_of(std::size_t index, const FaultRecord& plan) const;
  void watch(std::size_t index, const std::stop_token& stop);
  bool await_done(std::size_t index, const std::stop_token& stop);
  bool await_heal(std::size_t index, Nanos latest, const std::stop_token& stop);
  void heal(std::size_t index);
  Evidence await_healed(std::size_t index);
  void verify_hurried_heals();
  void settle_failed_change(std::size_t index);
  void record_late_evidence(std::size_t index, const Evidence& evidence);
  void journal_again(std::size_t index, const std::string& event);
  Entry& entry(std::size_t index) const;
  void update(std::size_t index, std::string_view event,
              const std::function<void(FaultRecord&)>& change);

  Arena arena_;
  FaultJournal& journal_;
  std::function<Nanos()> now_;
  std::uint64_t seed_;
  std::function<void(const FaultRecord&)> observer_;
  std::function<void()> on_stall_ = [] {};
  std::function<bool(Nanos)> owes_service_ = [](Nanos /*since*/) { return false; };

  Events events_;

  mutable std::mutex mutex_;           // Guards the next three.
  mutable std::deque<Entry> entries_;  // By place of the record; each is its thread's own.
  std::vector<FaultRecord> records_;
  std::vector<std::string> problems_;
  std::stop_source freezing_;
  std::atomic<bool> frozen_{false}, is_quorum_lost_{false};
  std::atomic<int> overtime_{0};  // Faults that go on because they are not done.
  std::atomic<int> looking_{0};
  std::atomic<Nanos> last_heal_{Nanos{0}};
  Nanos left_out_from_ = never;
};

// Part of a problem of heal_all(): it had to start a server that no fault had killed.
inline constexpr const char* found_dead = " was found dead";

}  // namespace clew
