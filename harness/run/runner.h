#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

#include "harness/client.h"
#include "harness/generator.h"
#include "harness/reseed.h"
#include "harness/run/recorder.h"

namespace clew {

// How the operations so far ended; read while the run goes on.
struct RunCounts {
  std::atomic<std::uint64_t> ok{0}, fail{0}, info{0};
  std::uint64_t total() const { return ok + fail + info; }
};

// One stubborn caller: connects a client to its node, makes a fresh one when an
// outcome was unknown. `node` is only a label for the history.
struct Seat {
  std::string node{};
  std::function<std::unique_ptr<Client>()> connect{};
};

// Drives operations into a system, one thread a worker, each worker in its own
// seat for the whole run. Its process number grows by the number of workers
// (and one, where ask() is used) after each info, so that no process ever goes on
// after one.
class Runner {
 public:
  struct Settings {
    std::uint64_t seed = 0;
    Nanos op_timeout = std::chrono::seconds(2);
    bool asks = false;           // Whether ask() will be used: it takes process numbers of its own.
    bool keeps_clients = false;  // From one run() to the next, until close_clients().
    bool reuses_clients = false;  // See Completion::is_reusable.
    // See Survivors::see_success().
    std::function<void(const Op& done, Nanos invoked, bool is_server_certain)> on_success{};
    std::optional<Reseed> reseed{};
    Groups* groups = nullptr;  // See Context.
  };

  Runner(std::vector<Seat> seats, Recorder& recorder, const Settings& settings);

  // Asks `generator` until each worker is Done or a stop is requested; then
  // waits for what is in flight (at most the op timeout). May be called again
  // with another generator: process numbers go on.
  void run(Generator& generator, std::stop_token stop);
  void close_clients();

  // From any thread. No operation is given up before `least`, or waited for beyond `most`.
  void set_timeouts(Nanos least, Nanos most) { least_timeout_ = least, op_timeout_ = most; }
  Nanos op_timeout() const { return op_timeout_; }
  // The workers from `count` on are done for good. From any thread.
  void limit_workers(std::size_t count) { workers_ = std::min(count, workers_.load()); }

  // For the runs that follow: the generator alone sets each timeout, for reads too.
  void lift_timeouts(bool lifted = true) { timeouts_lifted_ = lifted; }
  // No operation that begins before this time of the run is given up before it. From any thread.
  void be_patient_until(Nanos time) { patient_until_ = time; }

  // Performs one operation beside the load, as a process of its own, on a fresh
  // connection; returns its completion. From any thread.
  Op ask(const Seat& seat, Op op);

  // A paused worker invokes nothing until it is woken. Does not wait. From any thread.
  void pause(std::size_t worker, bool paused);
  bool stands_still(std::size_t worker) const;
  std::size_t workers() const { return workers_; }
  const std::string& node_of(std::size_t worker) const { return seats_[worker].node; }

  // Context::large_value of a worker, until it has sent one. From any thread.
  void want_large_value(std::size_t worker, bool wanted) { large_[worker] = wanted; }
  bool owes_large_value(std::size_t worker) const { return large_[worker]; }

  // Context::reads_only, while any caller wants it. From any thread.
  void pause_writes(bool paused) { write_pauses_ += paused ? 1 : -1; }
  Nanos last_write_due() const { return last_write_due_; }  // See Asker.

  // Something has changed for the better: workers that back off after failures ask again at once,
  // and soon again. From any thread.
  void end_backoff();
  // Workers that the generator has told to wait ask it again. From any thread.
  void end_waits();

  // Whether each node at which an operation ever succeeded has had one since. From any thread.
  bool all_answered_since(Nanos time) const;

  const std::vector<Seat>& seats() const { return seats_; }
  std::int64_t stride() const;  // Between two process numbers of one worker.
  const RunCounts& counts() const { return counts_; }

 private:
  struct Shared;
  void work(std::size_t worker, std::unique_ptr<Client>& client, Shared& shared);
  void back_off(Deadline invoked, Nanos backoff, const std::stop_token& stop);
  bool await_wake(std::size_t worker, const std::stop_token& stop);
  Op record(Op& op, const Seat& seat, std::unique_ptr<Client>& client, Nanos patience,
            bool is_patient = false);
  // False if the operation failed, rather than being answered.
  bool perform(std::size_t worker, Op& op, Nanos patience, std::unique_ptr<Client>& client,
               Shared& shared);

  std::vector<Seat> seats_;
  Recorder& recorder_;
  Settings settings_;
  std::atomic<Nanos> patient_until_{}, least_timeout_{}, op_timeout_{settings_.op_timeout};
  std::atomic<std::size_t> workers_{seats_.size()};
  std::vector<std::int64_t> process_;
  std::vector<std::unique_ptr<Client>> clients_;  // By worker.
  mutable std::mutex pause_mutex_;                // Guards changes of the next three.
  std::vector<std::atomic<bool>> paused_;         // By worker.
  std::vector<bool> still_;                       // By worker.
  Deadline backoff_ended_{};
  std::condition_variable_any woken_;
  std::mutex wait_mutex_;  // Guards changes of the next.
  std::atomic<std::uint64_t> waits_ended_{0};
  std::condition_variable_any news_;
  std::atomic<std::int64_t> asked_{0};
  std::vector<std::atomic<Nanos>> last_ok_;                  // By worker; 0: never.
  std::vector<std::atomic<bool>> large_, last_read_failed_;  // By worker.
  std::atomic<int> write_pauses_{0};
  std::atomic<Nanos> last_write_due_{};
  RunCounts counts_;
  int runs_ = 0;
  std::atomic<bool> timeouts_lifted_{false};
};

}  // namespace clew
