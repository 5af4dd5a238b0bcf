#include "harness/lab/isolated_server.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <deque>
#include <fstream>
#include <map>
#include <memory>

#include "harness/lab/container_copy.h"
#include "harness/lab/open_watch.h"
#include "harness/lab/private_tmp.h"
#include "harness/node/container/image_programs.h"
#include "harness/node/descriptors.h"
#include "harness/node/mounts.h"
#include "harness/node/process.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr Nanos idle_poll = std::chrono::milliseconds(15);
constexpr int idle_polls = 3;
// A server may listen and sleep before it recovers. Or the state has only files that it ignores.
constexpr int idle_polls_before_recovery = 100;

void need_success(long result, const char* call) {
  if (result != 0) throw EnvironmentError(errno_text(call, errno));
}

// For the calling thread and its next child.
void isolate(const IsolatedServer& server, std::map<std::size_t, ContainerCopy>& containers) {
  need_success(::unshare(CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWUTS), "unshare()");
  if (const std::string& name = server.names.own; !name.empty()) {
    need_success(::sethostname(name.data(), name.size()), "sethostname()");
    cover_host_names(server.names);
  }
  need_success(::mount(server.folder.c_str(), server.seen_at.c_str(), nullptr, MS_BIND, nullptr),
               "mount(MS_BIND)");
  set_read_only("/", true);
  set_read_only(server.seen_at, false);
  for (auto& [service, container] : containers) container.mount();
  std::vector<std::string> mentions{server.seen_at};
  for (const auto& [service, container] : containers) {
    mentions.push_back(container.place());  // It may be in /tmp, and must then be bound.
    ::mount(nullptr, container.place().parent_path().c_str(), nullptr, MS_PRIVATE, nullptr);
  }
  for (const Command& command : server.commands)
    for (const auto* texts : {&command.argv, &command.env})
      mentions.insert(mentions.end(), texts->begin(), texts->end());
  PrivateTmp().share(mentions);
  MemoryFolder("/run", true).share(mentions);
  MemoryFolder("/dev/shm", false).share(mentions);
}

// Their folders in /proc. With those of its descendants, as it may be a wrapper script.
std::vector<fs::path> threads_of(const Process& process) {
  std::vector<fs::path> threads;
  for (std::vector pids{std::to_string(process.pid())}; !pids.empty();) {
    std::error_code gone;
    fs::directory_iterator task("/proc/" + pids.back() + "/task", gone);
    pids.pop_back();
    for (; !gone && task != fs::directory_iterator(); task.increment(gone)) {
      std::ifstream children(threads.emplace_back(*task) / "children");
      for (std::string child; children >> child;) pids.push_back(child);
    }
  }
  return threads;
}

bool is_asleep(const fs::path& thread) { return state_letter(thread / "stat") == 'S'; }

// After its exec: until then it holds all our descriptors, and must not be starved.
void give_idle_priority(const Process& process) {
  const sched_param none{};
  for (const fs::path& thread : threads_of(process))
    ::sched_setscheduler(std::stoi(thread.filename()), SCHED_IDLE, &none);
}

int tcp_sockets() {
  int sockets = 0;
  for (const char* file : {"/proc/thread-self/net/sockstat", "/proc/thread-self/net/sockstat6"}) {
    std::ifstream counts(file);
    for (std::string protocol, label, count, rest;
         counts >> protocol >> label >> count && std::getline(counts, rest);)
      if (protocol.starts_with("TCP")) sockets += std::stoi(count);
  }
  return sockets;
}

bool discard_frames(const Port& port) {
  std::array<char, 2048> frame{};
  bool any = false;
  while (::read(port.frames.get(), frame.data(), frame.size()) > 0) any = true;
  return any;
}

IsolatedStart await_start(const Process& process, int earlier_sockets, const OpenWatch& data,
                          Deadline deadline, const std::stop_token& stop) {
  for (int before = 0, after = 0; before < idle_polls_before_recovery && after < idle_polls;) {
    if (process.await(Life::gone, Clock::now() + idle_poll))
      return {.ending = process.status().ending};
    if (left(deadline) == Nanos{0} || stop.stop_requested()) return {};
    if (tcp_sockets() > earlier_sockets && std::ranges::all_of(threads_of(process), is_asleep))
      ++(data.all_unopened() ? before : after);
  }
  return {.started = true};
}

}  // namespace

IsolatedStart start_isolated(const IsolatedServer& server, Deadline deadline,
                             const std::stop_token& stop) {
  const Fd log = open_or_throw(server.log, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND);
  const OpenWatch data(server.folder / "data");
  IsolatedStart result;
  std::map<std::size_t, ContainerCopy> containers;  // By the place of their commands.
  for (std::size_t i = 0; i < server.commands.size(); ++i)
    if (in_its_image(server.commands[i]).container)
      containers.try_emplace(i, RootOwner{server.seen_at, server.services.at(i)});
  discard_frames(server.port);
  in_namespace_of(server.port, [&] {
    while (tcp_sockets() > 0)  // A starved copy is slow to die.
      if (left(deadline) == Nanos{0} || !sleep_for(idle_poll, stop)) return;
    isolate(server, containers);
    std::deque<Process> processes;
    // The first one is the init of the others, and cannot end before they are reaped.
    const std::shared_ptr<void> last_first(nullptr, [&](void* /*none*/) {
      while (!processes.empty()) processes.pop_back();
    });
    for (std::size_t i = 0; i < server.commands.size(); ++i) {
      const Command command = in_its_image(server.commands[i]);
      const int sockets = tcp_sockets();
      SpawnOptions options{.argv = command.argv,
                           .env = server_environment(command, server.seen_at),
                           .cwd = server.seen_at,
                           .out = log.get(),
                           .err = log.get(),
                           .variables = command.variables,
                           .mounts_proc = true,
                           .user = command.user};
      if (command.container) containers.at(i).add_to(options);
      const Process& process = processes.emplace_back(options);
      if (server.yields) give_idle_priority(process);
      result = await_start(process, sockets, data, deadline, stop);
      if (!result.started) break;
    }
  });
  result.sent_packets = discard_frames(server.port);
  return result;
}

}  // namespace clew
