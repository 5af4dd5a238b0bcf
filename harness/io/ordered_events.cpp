#include "harness/io/ordered_events.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <deque>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "harness/error.h"
#include "harness/io/event_batches.h"
#include "harness/io/event_reader.h"
#include "harness/io/history_file.h"
#include "harness/io/input.h"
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

  [[gnu::flatten]] HistoryOutline read() {
    EventBatches batches(file_);
    for (std::vector<Op> ops = batches.next(); !ops.empty(); ops = batches.next()) {
      Batch& batch = held_.emplace_back(Batch{.ops = std::move(ops)});
      for (std::size_t i = 0; i < batch.ops.size(); ++i) {
        if (i + look_ahead < batch.ops.size())
          __builtin_prefetch(&batch.ops[i + look_ahead].process);
        take(batch.ops[i], batch);
        while (waiting_events_ > file_.delay &&
               (waiting_events_ > file_.max_delay || !may_be_overtaken(waiting_.front())))
          release();
      }
      for (; !held_.empty() && held_.front().waiting == 0; held_.pop_front()) {
        keep_open_invocations();
        batches.reuse(std::move(held_.front().ops));
      }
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
    Op* invocation = nullptr;  // Released and open: in its batch, or else `kept`.
    bool borrows = false;      // Whether it is among `borrowers_`.
    Op kept{};
  };
  struct Waiting {
    std::pair<Nanos, bool> place{};  // Invocations come first among equal times.
    Op* op = nullptr;
    Process* process = nullptr;
    Batch* batch = nullptr;
  };

  // The events are in the cache of the core that parsed them, and so are the items of their lists.
  static constexpr std::size_t look_ahead = 16;
  [[gnu::always_inline]] static void prefetch_after(const Op* op, const std::vector<Op>& batch) {
    if (std::cmp_less_equal(batch.data() + batch.size() - op, look_ahead)) return;
    __builtin_prefetch(&op[look_ahead].time);
    __builtin_prefetch(&op[look_ahead].key);
    __builtin_prefetch(&op[look_ahead].value);
    __builtin_prefetch(&op[look_ahead].node);
    __builtin_prefetch(&op[look_ahead].error);
    const Value& value = op[look_ahead / 4].value;
    if (!value.is_list()) return;
    __builtin_prefetch(value.as_list().data());
    __builtin_prefetch(value.as_list().data() + value.as_list().size());
  }

  // The completion of an open operation may have any time since its invocation.
  static bool may_be_overtaken(const Waiting& event) { return event.process->open == event.op; }

  void take(Op& op, Batch& batch) {
    last_time_ = ++events_ == 1 ? op.time : std::max(last_time_, op.time);
    if (op.process < 0) return;
    Process& process = follow(op);
    const std::pair place(op.time, op.kind != Kind::invoke);
    if (place < released_) throw NotStreamable("its events are not in order of time");
    ++batch.waiting;
    ++waiting_events_;
    Waiting& event = place >= latest_ ? waiting_.emplace_back() : make_room_at(place);
    latest_ = std::max(latest_, place);
    event.place = place;
    event.op = &op;
    event.process = &process;
    event.batch = &batch;
  }

  [[gnu::noinline]] Waiting& make_room_at(std::pair<Nanos, bool> place) {
    return *waiting_.emplace(std::ranges::upper_bound(waiting_, place, {}, &Waiting::place));
  }

  Process& process_numbered(std::int64_t number) {
    auto& [recent, process] = recent_.at(static_cast<std::size_t>(number) % recent_.size());
    if (process != nullptr && recent == number) return *process;
    const auto [found, is_new] = processes_.try_emplace(number);
    if (is_new && file_.concurrency > 0 && number >= file_.concurrency &&
        number < first_batch_process && !retired_.contains(number - file_.concurrency))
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
    --waiting_events_;
    released_ = event.place;
    --event.batch->waiting;
    prefetch_after(event.op, event.batch->ops);
    Op& op = *event.op;
    Process& process = *event.process;
    if (op.kind == Kind::invoke) {
      process.invocation = &op;
      if (!std::exchange(process.borrows, true)) borrowers_.push_back(op.process);
      return visit_(op, op);
    }
    const Op& invocation = *std::exchange(process.invocation, nullptr);
    if (!same_short_text(invocation.f, op.f) || !same_short_text(invocation.key, op.key))
      throw NotStreamable("a completion differs from its invocation");
    visit_(op, invocation);
    if (op.kind == Kind::info) processes_.erase(op.process);
  }

  // Before a batch is used again.
  void keep_open_invocations() {
    for (const std::int64_t number : borrowers_) {
      const auto found = processes_.find(number);
      if (found == processes_.end()) continue;
      Process& process = found->second;
      process.borrows = false;
      if (process.invocation != nullptr)
        process.kept = std::move(*std::exchange(process.invocation, &process.kept));
    }
    borrowers_.clear();
  }

  HistoryOutline outline(bool cut) {
    std::vector<Op> last;
    if (events_ > 0)
      last.push_back({.time = last_time_, .process = nemesis_process, .kind = Kind::info});
    HistoryOutline out{
        .events = events_, .cut = cut, .history = History(std::move(last), clients_)};
    for (auto& [number, process] : processes_)
      if (process.open != nullptr) out.unanswered.push_back(std::move(*process.invocation));
    return out;
  }

  const EventFile& file_;
  const Visitor& visit_;
  std::deque<Batch> held_;
  std::deque<Waiting> waiting_;
  std::size_t waiting_events_ = 0;  // A deque is slow to count.
  std::pair<Nanos, bool> released_{Nanos::min(), false}, latest_ = released_;
  std::unordered_map<std::int64_t, Process> processes_;
  // Saves most searches. An erased process may stay here: it is retired, so nobody asks.
  std::array<std::pair<std::int64_t, Process*>, 256> recent_{};
  std::vector<std::int64_t> borrowers_;  // Processes whose invocation may be in a batch.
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
