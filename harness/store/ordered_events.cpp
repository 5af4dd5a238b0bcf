#include "harness/store/ordered_events.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <deque>
#include <memory>
#include <unordered_map>
#include <unordered_set>

#include "harness/error.h"
#include "harness/store/event_batches.h"
#include "harness/store/event_reader.h"
#include "harness/store/history_file.h"
#include "harness/store/input.h"
#include "harness/util/fd.h"
#include "harness/util/short_text.h"

namespace clew {
namespace {

// The processes that had an unknown outcome: a bit each, unless their numbers are huge.
class RetiredProcesses {
 public:
  void insert(std::int64_t process) {
    if (process >= dense) return void(sparse_.insert(process));
    const auto at = static_cast<std::size_t>(process);
    if (at >= bits_.size()) bits_.resize(2 * at + 1);
    bits_[at] = true;
  }
  bool contains(std::int64_t process) const {
    if (process >= dense) return sparse_.contains(process);
    const auto at = static_cast<std::size_t>(process);
    return at < bits_.size() && bits_[at];
  }

 private:
  static constexpr std::int64_t dense = std::int64_t{1} << 26;
  std::vector<bool> bits_;
  std::unordered_set<std::int64_t> sparse_;
};

// Takes events in the order of the file, and releases them in the order of time.
class TimeOrder {
 public:
  using Visitor = std::function<void(const Op&, const Op&)>;

  TimeOrder(const EventFile& file, const Visitor& visit)
      : file_(file), visit_(visit), clients_(file.concurrency) {}

  HistoryOutline read() {
    EventBatches batches(file_);
    for (std::vector<Op> ops = batches.next(); !ops.empty(); ops = batches.next()) {
      Batch& batch = held_.emplace_back(Batch{.ops = std::move(ops)});
      for (std::size_t i = 0; i < batch.ops.size(); ++i) {
        if (i + look_ahead < batch.ops.size()) prefetch(batch.ops[i + look_ahead]);
        take(batch.ops[i], batch);
        while (waiting_.size() > file_.delay &&
               (waiting_.size() > file_.max_delay || !may_be_overtaken(waiting_.front())))
          release();
      }
      for (; !held_.empty() && held_.front().waiting == 0; held_.pop_front())
        batches.reuse(std::move(held_.front().ops));
    }
    while (!waiting_.empty()) release();
    return outline(batches.cut());
  }

 private:
  struct Batch {
    std::vector<Op> ops{};
    std::size_t waiting = 0;
  };
  struct Process {
    const Op* open = nullptr;  // By the file. Only compared: it may be released already.
    Nanos last = Nanos::min();
    Op invocation{};  // The last one that was released.
  };
  struct Waiting {
    std::pair<Nanos, bool> place{};  // Invocations come first among equal times.
    Op* op = nullptr;
    Process* process = nullptr;
    Batch* batch = nullptr;
  };

  // The events are in the cache of the core that parsed them.
  static constexpr std::size_t look_ahead = 8;
  static void prefetch(const Op& op) {
    __builtin_prefetch(&op.time, 1);
    __builtin_prefetch(&op.key, 1);
    __builtin_prefetch(&op.node, 1);
    __builtin_prefetch(&op.error, 1);
  }

  // The completion of an open operation may have any time since its invocation.
  static bool may_be_overtaken(const Waiting& event) { return event.process->open == event.op; }

  void take(Op& op, Batch& batch) {
    last_time_ = ++events_ == 1 ? op.time : std::max(last_time_, op.time);
    if (op.process < 0) return;
    const Waiting event{{op.time, op.kind != Kind::invoke}, &op, &follow(op), &batch};
    if (event.place < released_) throw NotStreamable("its events are not in order of time");
    ++batch.waiting;
    if (waiting_.empty() || waiting_.back().place <= event.place) return waiting_.push_back(event);
    waiting_.insert(
        std::upper_bound(waiting_.begin(), waiting_.end(), event,
                         [](const auto& a, const auto& b) { return a.place < b.place; }),
        event);
  }

  Process& process_numbered(std::int64_t number) {
    auto& [recent, process] = recent_.at(static_cast<std::size_t>(number) % recent_.size());
    if (process != nullptr && recent == number) return *process;
    const auto [found, is_new] = processes_.try_emplace(number);
    if (is_new && file_.concurrency > 0 && number >= file_.concurrency &&
        !retired_.contains(number - file_.concurrency))
      clients_ = file_.concurrency + 1;
    recent = number;
    process = &found->second;
    return *process;
  }

  Process& follow(const Op& op) {
    if (retired_.contains(op.process))
      throw NotStreamable("a process continues after an unknown outcome");
    Process& process = process_numbered(op.process);
    const bool invokes = op.kind == Kind::invoke;
    if (invokes == (process.open != nullptr) || op.time < process.last)
      throw NotStreamable("the events of a process do not alternate");
    // Keys can then not be checked apart from each other.
    if (invokes && op.time == process.last)
      throw NotStreamable("a process ends one operation and begins the next at the same time");
    process.open = invokes ? &op : nullptr;
    process.last = op.time;
    if (op.kind == Kind::info) retired_.insert(op.process);
    return process;
  }

  void release() {
    const Waiting event = waiting_.front();
    waiting_.pop_front();
    released_ = event.place;
    --event.batch->waiting;
    Op& op = *event.op;
    Op& invocation = event.process->invocation;
    if (op.kind == Kind::invoke) {
      invocation = std::move(op);
      return visit_(invocation, invocation);
    }
    if (!same_short_text(invocation.f, op.f) || !same_short_text(invocation.key, op.key))
      throw NotStreamable("a completion differs from its invocation");
    visit_(op, invocation);
    if (op.kind == Kind::info) processes_.erase(op.process);
  }

  HistoryOutline outline(bool cut) {
    std::vector<Op> last;
    if (events_ > 0)
      last.push_back({.time = last_time_, .process = nemesis_process, .kind = Kind::info});
    HistoryOutline out{
        .events = events_, .cut = cut, .history = History(std::move(last), clients_)};
    for (auto& [number, process] : processes_)
      if (process.open != nullptr) out.unanswered.push_back(std::move(process.invocation));
    return out;
  }

  const EventFile& file_;
  const Visitor& visit_;
  std::deque<Batch> held_;
  std::deque<Waiting> waiting_;
  std::pair<Nanos, bool> released_{Nanos::min(), false};
  std::unordered_map<std::int64_t, Process> processes_;
  // Saves most searches. An erased process may stay here: it is retired, so nobody asks.
  std::array<std::pair<std::int64_t, Process*>, 256> recent_{};
  RetiredProcesses retired_;
  int clients_;
  std::uint64_t events_ = 0;
  Nanos last_time_{};
};

}  // namespace

std::uintmax_t history_text_bytes(const std::filesystem::path& path) {
  constexpr std::uintmax_t usual_ratio = 10;
  std::error_code error;
  const std::uintmax_t bytes = std::filesystem::file_size(path, error);
  if (error) return 0;
  std::array<char, 4> start{};
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (::read(file.get(), start.data(), start.size()) < 0) return bytes;
  return is_gzip({start.data(), start.size()}) ? usual_ratio * bytes : bytes;
}

LineParser recorded_line_parser() {
  return
      [quick = std::make_shared<EventReader>()](std::string_view line, bool unterminated, Op& op) {
        try {
          if (unterminated) parse_json(line);
        } catch (const UsageError&) { return false; }
        try {
          if (!quick->read(line, op) || op.index == EventReader::no_index ||
              op.time == EventReader::no_time)
            op = parse_history_line(line, 0);
        } catch (const UsageError&) { throw NotStreamable("a line is not an event"); }
        return true;
      };
}

HistoryOutline read_in_time_order(const EventFile& file,
                                  const std::function<void(const Op&, const Op&)>& visit) {
  return TimeOrder(file, visit).read();
}

}  // namespace clew
