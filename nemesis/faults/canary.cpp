// canary: clients write and read keys of their own at chosen nodes and moments.
//
//   create  each target node gets a write of each kind, to new keys
//   change  the keys of this round are overwritten, swapped or deleted
//   read    each target node is asked for all keys of this round
//   chase   another node takes a write, and the target nodes are at once asked for it
//   race    the target nodes get conflicting changes of one key at the same moment
//   overwrite  the target nodes get a write, and another node keeps reading and replacing its value
//
// In a workload that has no canaries, it waits until the load has done the like.

#include <algorithm>
#include <array>
#include <atomic>
#include <deque>
#include <mutex>
#include <thread>
#include <utility>

#include "harness/capabilities/canaries.h"
#include "harness/error.h"
#include "harness/fault_state/round_step.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "harness/roles.h"
#include "harness/util/polling.h"
#include "nemesis/ends_by_itself.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr Nanos canary_backoff = std::chrono::milliseconds(20);
constexpr Nanos longest_canary_backoff = std::chrono::milliseconds(500);
// A paused node must find a read waiting whose client has not given up yet.
constexpr Nanos chase_interval = std::chrono::milliseconds(80);
constexpr int most_chasing_reads = 25;

class Canary final : public Fault, public EndsByItself {
 public:
  static constexpr std::string_view name = "canary";
  static constexpr std::string_view summary =
      "makes clients write or read keys that nothing else uses, and records that in the history. "
      "It disturbs no server";
  static constexpr std::array<OptionSpec, 2> options{{
      {"large", OptionSpec::Kind::flag, "", "for create: also write one value of the largest size"},
      {"may-fail", OptionSpec::Kind::flag, "",
       "for create: send each write once, all at the same time, and accept that they fail"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.clients_only = true, .observes_only = true, .spares_servers = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) { return {.colour = "#7d6b14"}; }

  explicit Canary(const Options& given)
      : is_large_(given.flag("large")), may_fail_(given.flag("may-fail")) {}

  std::vector<std::string> kinds() const override {
    return {"create", "change", "read", "chase", "race", "overwrite"};
  }
  std::vector<std::string> targets() const override { return node_targets(); }
  bool in_all() const override { return false; }
  bool asks_clients() const override { return true; }
  bool ends_by_itself() const override { return use_ != Use::chase && !may_fail_; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    if (arena.asker == nullptr) throw HarnessError("there are no clients to send it through");
    use_ = order.kind == "create"   ? Use::create
           : order.kind == "change" ? Use::change
           : order.kind == "read"   ? Use::read
           : order.kind == "race"   ? Use::race
                                    : Use::chase;
    overwrites_ = order.kind == "overwrite";
    targets_ = with_clients(arena, pick_nodes(arena, order.target, rng, deadline));
    std::ranges::copy_if(client_nodes(arena.system, arena.cluster), std::back_inserter(others_),
                         [this](const Node& it) { return !is_target(it); });
    asker_ = arena.asker;
    canaries_ = asker_->canaries();
    began_ = Clock::now();
    if (canaries_ != nullptr) start(round_of({.id = order.id}));
    return hit_nodes(targets_);
  }

  Evidence verify(Arena& /*arena*/) override {
    if (may_fail_) return {.holds = true, .text = "it may fail"};
    if (canaries_ == nullptr)
      return {.holds = use_ == Use::read ? asker_->all_read_since(began_)
                                         : asker_->changed_since(began_),
              .text = "the workload has no canaries, so its own operations stand for them"};
    const std::lock_guard lock(mutex_);
    return {.holds = unfinished_ == 0 && (use_ != Use::read || finished_ > 0),
            .text = std::to_string(succeeded_) + " of " + std::to_string(sent_) +
                    " operations succeeded" +
                    (error_.empty() ? "" : "; the last error: " + error_)};
  }

  // A request to a node that is cut off may take its whole timeout, which the round need not await.
  void heal(Arena& /*arena*/, Deadline /*deadline*/) override { stopping_.request_stop(); }
  Evidence verify_healed(Arena& /*arena*/) override {
    return {.holds = running_ == 0, .text = std::to_string(running_) + " requests are pending"};
  }

  Canary(const Canary&) = delete;
  Canary& operator=(const Canary&) = delete;
  ~Canary() override {
    stopping_.request_stop();
    script_ = {};  // First, as it starts the others.
  }

 private:
  using Use = Canaries::Use;
  using Numbers = std::vector<std::size_t>;

  bool is_target(const Node& node) const {
    return std::ranges::count(targets_, node.id, &Node::id) > 0;
  }

  void start(const std::string& round) {
    if (use_ == Use::chase) {
      unfinished_ = 1;
      script_ = thread_for([this, canary = canaries_->add_plain(round)] {
        overwrites_ ? overwrite(canary) : chase(canary);
      });
      return;
    }
    if (use_ == Use::race) {
      unfinished_ = 1;
      script_ = thread_for([this, own = canaries_->add_each_kind(round)] { race(own); });
      return;
    }
    if (may_fail_) {  // A second try would cover a first one that takes effect after all.
      for (const Node& node : targets_)
        for (const std::size_t canary : canaries_->add_each_kind(round))
          send_aside(node, canaries_->operations(canary, Use::create).front());
      return;
    }
    unfinished_ = std::ssize(targets_);
    const Numbers used = canaries_->used_in(round);
    for (std::size_t place = 0; place < targets_.size(); ++place) {
      Numbers own = use_ == Use::create ? canaries_->add_each_kind(round) : Numbers{};
      if (use_ == Use::create && is_large_ && place == 0)
        std::ranges::copy(canaries_->add_large(round), std::back_inserter(own));
      // Each node changes as many as it has created, and so one of each kind.
      for (std::size_t i = 0; i < used.size() && use_ != Use::create; ++i)
        if (use_ == Use::read || i * targets_.size() / used.size() == place) own.push_back(used[i]);
      workers_.push_back(thread_for([this, place, own] {
        use_ == Use::read ? read_at(targets_[place], own) : write_from(place, own);
      }));
    }
  }

  template <class Task>
  std::jthread thread_for(Task task) {
    ++running_;
    return std::jthread([this, task = std::move(task)] {
      task();
      --running_;
    });
  }

  bool send(const Node& node, const Op& op) {
    const Op done = asker_->ask(node, op);
    const std::lock_guard lock(mutex_);
    ++sent_;
    if (done.kind == Kind::ok)
      ++succeeded_;
    else
      error_ = op.f + " at " + node.name + ": " + done.error;
    return done.kind == Kind::ok;
  }

  void send_aside(const Node& node, const Op& op) {
    workers_.push_back(thread_for([this, &node, op] { send(node, op); }));
  }

  bool pause(int failures) {
    return sleep_for(std::min(canary_backoff * failures, longest_canary_backoff), stop_);
  }

  void finish(bool is_done) {
    const std::lock_guard lock(mutex_);
    --unfinished_;
    finished_ += is_done ? 1 : 0;
  }

  // After a failure the next node gets a new write, since some systems take them only at one.
  void write_from(std::size_t place, const Numbers& own) {
    std::vector<Node> nodes = targets_;
    nodes.insert(nodes.end(), others_.begin(), others_.end());
    int failures = 0;
    const auto succeeds = [&](const Op& op) {
      return !stop_.stop_requested() && send(nodes[place % nodes.size()], op);
    };
    for (const std::size_t canary : own)
      for (; !std::ranges::all_of(canaries_->operations(canary, use_), succeeds); ++place)
        if (!pause(++failures)) return;
    finish(true);
  }

  void read_at(const Node& node, const Numbers& all) {
    bool has_served = false;
    int failures = 0;
    for (const std::size_t canary : all)
      while (!stop_.stop_requested()) {
        // Then every node that has to is serving, and one that still fails does not have to.
        const bool is_last_try = !has_served && asker_->changed_since(began_) &&
                                 asker_->all_read_since(began_) && has_any_finished();
        if (send(node, canaries_->operations(canary, Use::read).front())) {
          has_served = true;
          failures = 0;
          break;
        }
        if (is_last_try) return finish(false);
        pause(++failures);
      }
    if (!stop_.stop_requested()) finish(true);
  }

  bool has_any_finished() {
    const std::lock_guard lock(mutex_);
    return finished_ > 0;
  }

  // Until one of `nodes` takes the first of the canary's operations, or a stop. Returns them all.
  std::vector<Op> write_first(std::size_t canary, const std::vector<Node>& nodes,
                              std::size_t& turn) {
    for (;; ++turn) {
      std::vector<Op> ops = canaries_->operations(canary, use_);
      if (send(nodes[turn % nodes.size()], ops.front()) ||
          !pause(static_cast<int>(turn / nodes.size())))
        return ops;
    }
  }

  // Half of the changes go to the node that took the write, in case no other takes any.
  void race(const Numbers& own) {
    std::size_t turn = 0;
    for (const std::size_t canary : own) {
      const std::vector<Op> ops = write_first(canary, targets_, turn);
      if (stop_.stop_requested()) return;
      for (std::size_t i = 1; i < ops.size(); ++i)
        send_aside(targets_[(turn + (i % 2 == 1 ? 0 : i / 2)) % targets_.size()], ops[i]);
      workers_.clear();
    }
    finish(true);
  }

  void chase(std::size_t canary) {
    // A write during the election would wait for its timeout.
    while (!asker_->changed_since(began_))
      if (!sleep_for(poll_pause(canary_backoff / 4, Clock::now() - began_), stop_)) return;
    const std::vector<Node>& writers = others_.empty() ? targets_ : others_;
    std::size_t turn = 0;
    const std::vector<Op> ops = write_first(canary, writers, turn);
    const auto send_to_targets = [this](const Op& op) {
      for (const Node& node : targets_) send_aside(node, op);
    };
    if (stop_.stop_requested()) return;
    for (std::size_t i = 1; i < ops.size(); ++i) send_to_targets(ops[i]);
    finish(true);
    for (int reads = 1; reads < most_chasing_reads && sleep_for(chase_interval, stop_); ++reads)
      send_to_targets(ops.at(1));
  }

  // A value that comes back after it was replaced has been written twice.
  void overwrite(std::size_t canary) {
    const std::vector<Node>& writers = others_.empty() ? targets_ : others_;
    const auto next = [&](Use use) { return canaries_->operations(canary, use).front(); };
    for (const Node& node : targets_) send_aside(node, next(Use::create));
    bool has_replaced = false;
    for (std::size_t turn = 0; sleep_for(chase_interval, stop_);) {
      const Node& node = writers[turn % writers.size()];
      if (!send(node, next(Use::read)) || !send(node, next(Use::create)))
        ++turn;
      else if (!std::exchange(has_replaced, true))
        finish(true);
    }
  }

  const bool is_large_, may_fail_;
  bool overwrites_ = false;  // Otherwise it is like a chase.
  Use use_ = Use::create;
  Asker* asker_ = nullptr;
  Canaries* canaries_ = nullptr;
  std::vector<Node> targets_{}, others_{};  // Those with clients.
  Deadline began_{};
  std::stop_source stopping_{};
  const std::stop_token stop_ = stopping_.get_token();
  std::atomic<int> running_{0};

  std::mutex mutex_;  // Guards the next two lines.
  std::ptrdiff_t unfinished_ = 0, finished_ = 0, sent_ = 0, succeeded_ = 0;
  std::string error_{};

  std::deque<std::jthread> workers_{};  // Last: they end before the rest goes.
  std::jthread script_{};
};

const Register<Fault, Canary> canary_registered;

}  // namespace
}  // namespace clew
