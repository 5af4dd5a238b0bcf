#include "harness/run/stack_dumps.h"

#include <algorithm>
#include <csignal>
#include <thread>

#include "harness/fault_effects.h"
#include "harness/io/atomic_file.h"
#include "harness/secrets/redact.h"
#include "harness/systems/setup_command.h"
#include "harness/systems/stacks.h"

namespace clew {
namespace {

constexpr Nanos dump_timeout = std::chrono::seconds(5), dump_poll = std::chrono::milliseconds(100);
constexpr std::size_t largest_dump = 16U << 20U;

struct Dumping {
  Node server;
  Runtime runtime;
  std::uint64_t from;  // In its log.
};

std::string await_dump(const Cluster& cluster, const Dumping& it) {
  const Machine& machine = cluster.machine(it.server);
  const std::string log = Machine::log_of(it.server.service);
  const Deadline deadline = Clock::now() + dump_timeout;
  if (it.runtime == Runtime::go) cluster.await(it.server, Life::gone, deadline);
  std::string text;
  do {
    std::this_thread::sleep_for(dump_poll);
    text = machine.read(log, it.from, largest_dump);
  } while (it.runtime == Runtime::jvm && text.find("JNI global ref") == std::string::npos &&
           left(deadline) > Nanos{0});
  return text.substr(
      std::min(text.size(), text.find(it.runtime == Runtime::go ? "SIGQUIT" : "Full thread dump")));
}

}  // namespace

// A run without restarts may be that of a system which keeps its data in memory.
void StackDumps::take_and_go_on() {
  const bool has_restarts = run_.test_faults([](const auto& faults) {
    return std::ranges::any_of(faults,
                               [](const auto& it) { return effects_of(it).restarts_servers; });
  });
  const bool keeps_data = run_.setting.system.promise(false).level != Guaranteed::lost_writes;
  take(has_restarts && keeps_data ? IfFatal::restart : IfFatal::spare);
}

void StackDumps::take(IfFatal if_fatal) try {
  if (run_.setting.cluster.is_existing() || is_taken_.exchange(true)) return;
  const std::string time = format_duration(run_.now());
  std::vector<Node> ended;
  const std::map<std::string, std::string> dumps = dump_all(if_fatal, ended);
  if (if_fatal == IfFatal::restart && !ended.empty()) {
    run_.not_tested({"whether the outage at " + time + " ends by itself",
                     "the servers exited with their stack dumps, and were restarted"});
    for (const Node& server : ended) {
      run_.setting.system.start(run_.setting.cluster, server);
      stalls_.see_restart(server.name);
    }
  }
  is_taken_ = !dumps.empty() || !ended.empty();
  if (dumps.empty()) return;
  for (const auto& [node, dump] : dumps)
    write_file_atomically(run_.setting.folder / "nodes" / node / stacks_file, redacted(dump));
  const std::string waits = unusual_waits(dumps);
  run_.warn("the servers' stacks during the outage, at " + time + ", are in nodes/*/" +
            stacks_file + (waits.empty() ? "" : "; " + waits));
} catch (const std::exception& e) {
  run_.warn(std::string("the stacks of the outage were not kept: ") + e.what());
}

// All get the signal at once, as the exit of one would unblock the others.
std::map<std::string, std::string> StackDumps::dump_all(IfFatal if_fatal,
                                                        std::vector<Node>& ended) {
  Cluster& cluster = run_.setting.cluster;
  auto* own_way = dynamic_cast<DumpsStacks*>(&run_.setting.system);
  std::map<std::string, std::string> dumps;
  std::vector<Dumping> dumping;
  for (Node node : cluster.nodes()) {
    if (cluster.status(node).life != Life::running) continue;
    if (auto dump = own_way == nullptr
                        ? std::nullopt
                        : own_way->stacks(cluster, node, Clock::now() + dump_timeout)) {
      dumps[node.name] = std::move(*dump);
      continue;
    }
    for (const Service& service : run_.setting.system.services(cluster, node)) {
      node.service = service.name;
      const Runtime runtime = runtime_of(server_program(service.command));
      if (runtime == Runtime::jvm || (runtime == Runtime::go && if_fatal != IfFatal::spare))
        dumping.push_back(
            {node, runtime, cluster.machine(node).size_of(Machine::log_of(service.name))});
    }
  }
  for (const Dumping& it : dumping) {
    if (it.runtime == Runtime::go) exits_.expect(ended.emplace_back(it.server));
    cluster.signal(it.server, SIGQUIT);
  }
  for (const Dumping& it : dumping) {
    if (const std::string dump = await_dump(cluster, it); !dump.empty())
      dumps[it.server.name] += dump;
    if (it.runtime != Runtime::go) continue;
    cluster.signal(it.server,
                   SIGKILL);  // One that handles the signal must not exit unnoticed later.
    cluster.await(it.server, Life::gone, Clock::now() + dump_timeout);
  }
  return dumps;
}

}  // namespace clew
