#include "harness/sim/activity_recorder.h"

#include <sys/syscall.h>

#include <deque>
#include <map>
#include <set>
#include <utility>

#include "harness/io/activity_file.h"
#include "harness/io/atomic_file.h"
#include "harness/node/process.h"
#include "harness/raft/raft_traffic.h"
#include "harness/sim/file_view.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

class BoundedRecorder final : public ActivityRecorder {
 public:
  BoundedRecorder(const Timers& timers, int nodes, Nanos until)
      : timers_(timers),
        until_(until),
        traffic_(
            std::vector<Node>(static_cast<std::size_t>(nodes)),
            [](const RaftProtocol& /*protocol*/, const RaftMessage& /*message*/) {},
            [this](const char* type, const RaftMessage& it) { see_decoded(type, it); }) {}

  void see_write(const Connection& connection, Side sender, std::string_view bytes) override {
    if (!connection.is_between_servers() || bytes.empty() || timers_.now() > until_) return;
    Streams& streams = streams_of(connection);
    write_ = {.node = connection.end(sender).node, .receiver = connection.end(other(sender)).node};
    const std::uint64_t first = next_id();
    try {
      if (streams.decoder && !streams.decoder->read(sender == client_side, bytes, timers_.now()))
        streams.decoder.reset();
    } catch (const std::exception&) { streams.decoder.reset(); }  // The rest goes by its size.
    write_.bytes = bytes.size();
    if (next_id() == first) add(write_);
    Direction& way = streams.from[sender];
    way.written += bytes.size();
    for (std::uint64_t id = first; id < next_id(); ++id)
      way.under_way.emplace_back(way.written, id);
    while (way.under_way.size() > most_events) way.under_way.pop_front();
  }

  void see_arrival(const Connection& connection, Side sender, std::size_t size) override {
    const auto streams = streams_.find(connection.id());
    if (streams == streams_.end()) return;
    Direction& way = streams->second.from[sender];
    way.arrived += size;
    for (; !way.under_way.empty() && way.under_way.front().first <= way.arrived;
         way.under_way.pop_front())
      see_end(way.under_way.front().second);
  }

  void forget(const Connection& connection) override { streams_.erase(connection.id()); }

  std::uint64_t see_datagram(int from, int to, std::size_t size) override {
    return from == 0 || to == 0 ? no_event : add({.node = from, .receiver = to, .bytes = size});
  }

  void see_end(std::uint64_t id) override {
    if (id >= first_id_ && id < next_id()) events_[id - first_id_].to = date();
  }

  void see_attempt(const Call& call, const Answer& answer) override {
    name_sender(call.process);
    if (call.process.node == 0 || call.process.is_harness) return;
    if (answer.kind == Answer::Kind::wait) {
      if (!call.is_held && waits_for_disk(call) && !fsyncs_.contains(call.thread.id))
        fsyncs_[call.thread.id] = add({.kind = NodeActivity::Kind::fsync,
                                       .node = call.process.node,
                                       .what = call.real ? file_of(call).filename().string() : ""});
    } else if (const auto fsync = fsyncs_.extract(call.thread.id)) {
      if (!answer.is_error()) see_end(fsync.mapped());
    } else if (call.real && (call.raw.number == SYS_write || call.raw.number == SYS_writev) &&
               !is_simulated_device(call.real->device)) {
      see_log_write(call);
    }
  }

  void see_server_start(const Process& process) override {
    servers_[process.node].insert(process.id);
    if (const auto down = downs_.extract(process.node)) see_end(down.mapped());
  }

  void see_exit(const Process& process, int status) override {
    services_.erase(process.id);
    for (const Thread* thread : process.threads) fsyncs_.erase(thread->id);
    std::set<pid_t>& running = servers_[process.node];
    if (running.erase(process.id) == 0 || (status == 0 && !running.empty())) return;
    const siginfo_t news = child_news(process, status);
    const std::uint64_t id =
        add({.kind = NodeActivity::Kind::down,
             .to = running.empty() ? never : date(),
             .node = process.node,
             .what = std::filesystem::path(process.program).filename().string() + " " +
                     describe_ending(news.si_code, news.si_status)});
    if (running.empty()) downs_[process.node] = id;
  }

  void save() const override {
    std::string events =
        JsonFields::line(NodeActivity{.kind = NodeActivity::Kind::recording,
                                      .from = first_id_ == 0 ? boot_date : events_.front().from,
                                      .to = boot_date + std::min(until_, timers_.now())});
    std::string elections;
    for (const NodeActivity& event : events_) events += JsonFields::line(event);
    for (const auto& [reign, election] : elections_) elections += JsonFields::line(election);
    save_file(run_folder() / activity_folder / activity_events_file, events);
    save_file(run_folder() / activity_folder / activity_elections_file, elections);
    for (const auto& [log, times] : log_times_)
      if (times.size() < most_time_bytes) save_file(log_times_file(run_folder(), log), times);
  }

 private:
  static constexpr std::size_t most_events = 100'000, most_time_bytes = 4U << 20U;
  static constexpr std::uint64_t no_event = ~std::uint64_t{0};

  struct Direction {
    std::uint64_t written = 0, arrived = 0;
    std::deque<std::pair<std::uint64_t, std::uint64_t>> under_way{};  // Where each ends; its id.
  };
  struct Streams {
    std::unique_ptr<ConnectionReader> decoder{};
    std::array<Direction, 2> from{};
  };

  static void save_file(const std::filesystem::path& path, const std::string& text) {
    std::filesystem::create_directories(path.parent_path());
    write_file_atomically(path, text);
  }

  // A write to a real file waits only if it is synchronous.
  static bool waits_for_disk(const Call& call) {
    switch (call.raw.number) {
      case SYS_fsync:
      case SYS_fdatasync:
      case SYS_msync:
      case SYS_sync:
      case SYS_syncfs: return true;
      case SYS_write:
      case SYS_writev:
      case SYS_pwrite64:
      case SYS_pwritev:
      case SYS_pwritev2: return call.real != nullptr;
      default: return false;
    }
  }

  static std::filesystem::path file_of(const Call& call) {
    std::error_code ignored;
    return std::filesystem::read_symlink(
        descriptor_path(call.thread.id, static_cast<int>(call.raw.args[0])), ignored);
  }

  // The messages since the last call are of this one. A service is known by the log of its first
  // process.
  void name_sender(const Process& process) {
    for (std::uint64_t id = std::max(std::exchange(unnamed_, next_id()), first_id_);
         id < next_id() && process.service != 0; ++id) {
      NodeActivity& event = events_[id - first_id_];
      if (event.kind != NodeActivity::Kind::message || event.node != process.node) continue;
      const auto [service, is_new] = services_.try_emplace(process.service);
      if (is_new) {
        std::error_code ignored;
        const auto log =
            std::filesystem::read_symlink(descriptor_path(process.service, 1), ignored);
        if (log.extension() == ".log") service->second = log.stem().string();
      }
      event.service = service->second;
    }
  }

  Nanos date() const { return boot_date + timers_.now(); }
  std::uint64_t next_id() const { return first_id_ + events_.size(); }

  std::uint64_t add(NodeActivity event) {
    if (timers_.now() > until_) return no_event;
    if (events_.size() == most_events) {
      events_.pop_front();
      ++first_id_;
    }
    event.from = date();
    events_.push_back(std::move(event));
    return next_id() - 1;
  }

  Streams& streams_of(const Connection& connection) {
    const auto [it, is_new] = streams_.try_emplace(connection.id());
    const Connection::End &client = connection.end(client_side),
                          &server = connection.end(server_side);
    if (is_new)
      it->second.decoder =
          traffic_.open({client.node, server.node, client.address.port, server.address.port},
                        connection.opened());
    return it->second;
  }

  void see_decoded(const char* type, const RaftMessage& message) {
    add({.node = write_.node,
         .receiver = write_.receiver,
         .what = type,
         .term = message.term,
         .index = message.index,
         .entries = message.kind == RaftMessage::Kind::append ? message.entries.size() : 0});
    if (is_from_leader(message) && elections_.size() < most_events)
      elections_.try_emplace({message.term, write_.node},
                             NodeActivity{.kind = NodeActivity::Kind::election,
                                          .from = date(),
                                          .node = write_.node,
                                          .term = message.term});
  }

  // Before the real kernel appends it.
  void see_log_write(const Call& call) try {
    const std::filesystem::path log = file_of(call);
    if (log.parent_path().parent_path() != run_folder() / "nodes") return;
    const auto& args = call.raw.args;
    std::error_code error;
    const std::uint64_t end =
        std::filesystem::file_size(log, error) +
        (call.raw.number == SYS_write ? args[2] : size_of(call.get_buffers(args[1], args[2])));
    if (std::string& times = log_times_[log]; !error && times.size() < most_time_bytes)
      times += std::to_string(end) + " " + std::to_string(date().count()) + "\n";
  } catch (const CallError&) {}  // Then the write fails too.

  const Timers& timers_;
  const Nanos until_;
  RaftTraffic traffic_;
  NodeActivity write_{};  // That is being decoded.
  std::deque<NodeActivity> events_{};
  std::uint64_t first_id_ = 0, unnamed_ = 0;
  std::map<pid_t, std::string> services_{};  // By first process.
  std::map<std::uint64_t, Streams> streams_{};
  std::map<std::pair<std::uint64_t, int>, NodeActivity> elections_{};  // By term and node.
  std::map<Tid, std::uint64_t> fsyncs_{};
  std::map<int, std::set<pid_t>> servers_{};
  std::map<int, std::uint64_t> downs_{};
  std::map<std::filesystem::path, std::string> log_times_{};
};

}  // namespace

std::unique_ptr<ActivityRecorder> ActivityRecorder::make(const Timers& timers, int nodes,
                                                         Nanos until) {
  return std::make_unique<BoundedRecorder>(timers, nodes, until);
}

}  // namespace clew::sim
