#include "harness/run/runner.h"

#include <algorithm>
#include <map>
#include <string>
#include <thread>
#include <utility>

#include "harness/error.h"
#include "harness/systems/large_value.h"
#include "harness/systems/read_modify_write.h"
#include "harness/util/check.h"

namespace clew {
namespace {

// Failures of one worker are so far apart, each twice as far as the one before it: a dead node must
// not turn into a storm of refused connections that says nothing and takes others' turns.
constexpr Nanos first_backoff = std::chrono::milliseconds(20);
constexpr Nanos longest_backoff = std::chrono::milliseconds(160);
// After a heal or an election. What a node gets wrong while it catches up, it does for a round
// trip.
constexpr Nanos shortest_backoff = std::chrono::milliseconds(4);

}  // namespace

struct Runner::Shared {
  Generator& generator;
  std::stop_token stop;
  Rng rng;
  bool is_reseeded = false;
  std::mutex mutex{};  // Guards all of these.
};

Runner::Runner(std::vector<Seat> seats, Recorder& recorder, const Settings& settings)
    : seats_(std::move(seats)),
      recorder_(recorder),
      settings_(settings),
      clients_(seats_.size()),
      paused_(seats_.size()),
      still_(seats_.size()),
      last_ok_(seats_.size()),
      large_(seats_.size()),
      last_read_failed_(seats_.size()) {
  for (std::size_t w = 0; w < seats_.size(); ++w) process_.push_back(static_cast<std::int64_t>(w));
}

void Runner::run(Generator& generator, std::stop_token stop) {
  Shared shared{.generator = generator,
                .stop = stop,
                .rng = Rng::stream(settings_.seed, "generator " + std::to_string(runs_++))};
  std::vector<std::jthread> workers;
  workers.reserve(seats_.size());
  for (std::size_t w = 0; w < seats_.size(); ++w)
    workers.emplace_back([&, w] { work(w, clients_[w], shared); });
  // First all end: closing may release a lock that another still asks for.
  workers.clear();
  if (!settings_.keeps_clients) close_clients();
}

// All at once, as each may wait for a server that is cut off.
void Runner::close_clients() {
  std::vector<std::jthread> closers;
  for (std::unique_ptr<Client>& client : clients_)
    if (client) closers.emplace_back([&client] { client.reset(); });
}

void Runner::work(std::size_t worker, std::unique_ptr<Client>& client, Shared& shared) {
  const auto start = Clock::now() - recorder_.now();
  Nanos backoff = first_backoff;
  while (!shared.stop.stop_requested() && !recorder_.failed()) {
    Next next = Done{};
    const bool was_large = large_[worker];
    const std::uint64_t waits_ended = waits_ended_;
    Nanos patience = timeouts_lifted_ ? Nanos::max() : op_timeout();
    {
      const std::lock_guard lock(shared.mutex);
      const std::size_t active = workers();
      if (worker >= active) return;
      const bool reads_only = write_pauses_ > 0;
      const Nanos now = recorder_.now();
      if (const auto& reseed = settings_.reseed;
          reseed && now >= reseed->at && !std::exchange(shared.is_reseeded, true))
        shared.rng = Rng::stream(reseed->seed, "generator");
      next = shared.generator.next({.now = now,
                                    .worker = static_cast<int>(worker),
                                    .workers = static_cast<int>(active),
                                    .process = process_[worker],
                                    .node = seats_[worker].node,
                                    .rng = shared.rng,
                                    .large_value = was_large,
                                    .reads_only = reads_only,
                                    .groups = settings_.groups});
      if (const Op* op = std::get_if<Op>(&next); op != nullptr && !reads_only)
        last_write_due_ = std::max(last_write_due_.load(), op->time);
      if (std::holds_alternative<Op>(next))
        patience = std::min(patience, std::max(shared.generator.patience(static_cast<int>(worker)),
                                               least_timeout_.load()));
    }
    if (std::holds_alternative<Done>(next)) return;
    if (const Wait* wait = std::get_if<Wait>(&next)) {
      std::unique_lock lock(wait_mutex_);
      news_.wait_until(lock, shared.stop, start + wait->until,
                       [&] { return waits_ended_ != waits_ended; });
      continue;
    }
    Op& op = std::get<Op>(next);
    if (op.time > recorder_.now() && !sleep_until(start + op.time, shared.stop)) return;
    if (!await_wake(worker, shared.stop)) return;
    // Behind a cut, a read that was drawn before it would block this client for the whole fault.
    if (large_[worker] && !was_large && op.f == "read") continue;
    if (perform(worker, op, patience, client, shared)) {
      backoff = first_backoff;
    } else {
      back_off(start + op.time, backoff, shared.stop);
      backoff = std::min(2 * backoff, longest_backoff);
    }
  }
}

// No longer than a quarter of the time since end_backoff().
void Runner::back_off(Deadline invoked, Nanos backoff, const std::stop_token& stop) {
  std::unique_lock lock(pause_mutex_);
  const Nanos pause = std::clamp<Nanos>((invoked - backoff_ended_) / 4, shortest_backoff, backoff);
  woken_.wait_until(lock, stop, invoked + pause, [&] { return backoff_ended_ > invoked; });
}

void Runner::end_waits() {
  const std::lock_guard lock(wait_mutex_);
  ++waits_ended_;
  news_.notify_all();
}

void Runner::end_backoff() {
  const std::lock_guard lock(pause_mutex_);
  backoff_ended_ = Clock::now();
  woken_.notify_all();
}

bool Runner::all_answered_since(Nanos time) const {
  std::map<std::string, Nanos> by_node;
  for (std::size_t w = 0; w < seats_.size(); ++w) {
    Nanos& last = by_node[seats_[w].node];
    last = std::max(last, last_ok_[w].load());
  }
  return std::all_of(by_node.begin(), by_node.end(), [&](const auto& node) {
    return node.second == Nanos{0} || node.second >= time;
  });
}

void Runner::pause(std::size_t worker, bool paused) {
  const std::lock_guard lock(pause_mutex_);
  paused_[worker] = paused;
  if (!paused) woken_.notify_all();
}

bool Runner::stands_still(std::size_t worker) const {
  const std::lock_guard lock(pause_mutex_);
  return still_[worker];
}

// False when a stop came first, or limit_workers() has retired it: nobody would wake it then.
bool Runner::await_wake(std::size_t worker, const std::stop_token& stop) {
  if (!paused_[worker]) return !stop.stop_requested();
  std::unique_lock lock(pause_mutex_);
  still_[worker] = paused_[worker];
  woken_.wait(lock, stop, [&] { return !paused_[worker] || worker >= workers(); });
  still_[worker] = false;
  return !stop.stop_requested() && worker < workers();
}

std::int64_t Runner::stride() const {
  return static_cast<std::int64_t>(seats_.size()) + (settings_.asks ? 1 : 0);
}

bool Runner::perform(std::size_t worker, Op& op, Nanos patience, std::unique_ptr<Client>& client,
                     Shared& shared) {
  op.process = process_[worker];
  if (large_[worker] && is_large_value(op.value)) large_[worker] = false;
  const Nanos extended = patient_until_.load() - recorder_.now();
  // A client's own timeout for reads cannot be put back, so a patient read gets a client of its
  // own.
  const bool reads_patiently = extended > Nanos{0} && op.f == "read" && !settings_.keeps_clients &&
                               last_read_failed_[worker];
  std::unique_ptr<Client> patient;
  const Op done = record(op, seats_[worker], reads_patiently ? patient : client,
                         std::max(patience, extended), reads_patiently);
  if (op.f == "read") last_read_failed_[worker] = done.kind != Kind::ok;
  if (done.kind == Kind::ok) last_ok_[worker].store(done.time, std::memory_order_relaxed);
  if (done.kind == Kind::info) process_[worker] += stride();
  const std::lock_guard lock(shared.mutex);
  shared.generator.update(op, done);
  return done.kind != Kind::fail || done.error == compare_failed || done.error == changed_meanwhile;
}

Op Runner::ask(const Seat& seat, Op op) {
  CLEW_CHECK(settings_.asks);
  op.process = static_cast<std::int64_t>(seats_.size()) + stride() * asked_.fetch_add(1);
  std::unique_ptr<Client> client;
  return record(op, seat, client, op_timeout());
}

// Invokes, records both ends, counts. `op` is the invocation as it was recorded, then.
Op Runner::record(Op& op, const Seat& seat, std::unique_ptr<Client>& client, Nanos patience,
                  bool is_patient) {
  op.node = seat.node;
  op.kind = Kind::invoke;
  Completion completion;
  std::string no_client;
  try {
    if (!client) client = seat.connect();
    if (client && (timeouts_lifted_ || is_patient)) client->lift_read_timeout();
  } catch (const std::exception& e) { no_client = e.what(); }
  ResponseTap tap;
  recorder_.invoke(op);
  try {
    // Without a client nothing was sent, so nothing happened. Saying `info`
    // would be sound too, but one dead node would drown the checker in doubts.
    completion = client ? client->invoke(op, Clock::now() + patience)
                        : Completion::fail("no connection: " + no_client);
  } catch (const std::exception& e) { completion = Completion::info(e.what()); }
  Op done = op;
  done.time = recorder_.now();
  done.kind = completion.kind;
  done.error = std::move(completion.error);
  // A client that has nothing to add to what was asked answers nil: keep the question.
  if (completion.kind == Kind::ok && (op.value.is_nil() || !completion.value.is_nil()))
    done.value = std::move(completion.value);
  done.revision = completion.revision;
  const bool is_server_certain = !completion.served_by.empty() && !tap.last.place.empty();
  if (completion.served_by != op.node) done.served_by = std::move(completion.served_by);
  recorder_.complete(done);
  if (done.kind == Kind::ok && settings_.on_success)
    settings_.on_success(done, op.time, is_server_certain);
  recorder_.responses().add(op, done.kind, std::move(tap.last));
  switch (completion.kind) {
    case Kind::ok: ++counts_.ok; break;
    case Kind::fail: ++counts_.fail; break;
    default: ++counts_.info;
  }
  // A late answer must not be taken for the next one's. But applications keep a connection after an
  // error response.
  if (done.kind == Kind::info && !(completion.is_reusable && settings_.reuses_clients))
    client.reset();
  return done;
}

}  // namespace clew
