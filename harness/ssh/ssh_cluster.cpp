#include "harness/ssh/ssh_cluster.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <exception>

#include "harness/error.h"
#include "harness/net/dial.h"

namespace clew {
namespace {

constexpr std::size_t logins_at_once = 8;  // sshd, and jump hosts, turn more away (MaxStartups).
constexpr auto copy_every = std::chrono::seconds(1);
constexpr auto killing_patience = std::chrono::seconds(5);

// Calls `work(0)` to `work(count - 1)`, some at once, all of them; then throws what the first of
// them threw that failed.
template <class Work>
void at_once(std::size_t count, std::size_t threads, const Work& work) {
  std::vector<std::exception_ptr> failures(count);
  std::atomic<std::size_t> next{0};
  {
    std::vector<std::jthread> crew;
    for (std::size_t t = 0; t < std::min(count, threads); ++t)
      crew.emplace_back([&] {
        for (std::size_t i = next++; i < count; i = next++) {
          try {
            work(i);
          } catch (...) { failures[i] = std::current_exception(); }
        }
      });
  }
  for (const std::exception_ptr& failure : failures)
    if (failure) std::rethrow_exception(failure);
}

// The address that packets to `address` get from us; empty where there is no way. Sends nothing.
std::string own_address_towards(const std::string& address) {
  sockaddr_storage there{};
  auto* v4 = reinterpret_cast<sockaddr_in*>(&there);
  auto* v6 = reinterpret_cast<sockaddr_in6*>(&there);
  const bool is_v4 = ::inet_pton(AF_INET, address.c_str(), &v4->sin_addr) == 1;
  if (!is_v4 && ::inet_pton(AF_INET6, address.c_str(), &v6->sin6_addr) != 1) return {};
  there.ss_family = is_v4 ? AF_INET : AF_INET6;
  v4->sin_port = htons(9);  // At the same place in both.
  const Fd socket(::socket(there.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  socklen_t size = sizeof there;
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&there), size) != 0 ||
      ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&there), &size) != 0)
    return {};
  char text[INET6_ADDRSTRLEN]{};
  ::inet_ntop(there.ss_family, is_v4 ? static_cast<void*>(&v4->sin_addr) : &v6->sin6_addr, text,
              sizeof text);
  return text;
}

}  // namespace

SshCluster::SshCluster(const std::vector<SshNode>& nodes, const SshAccess& access,
                       const std::filesystem::path& folder, Nanos patience, std::uint64_t seed)
    : machines_(nodes.size()) {
  at_once(nodes.size(), logins_at_once, [&](std::size_t i) {
    std::filesystem::create_directories(folder / nodes[i].name);
    machines_[i] = std::make_unique<SshMachine>(nodes[i], access, folder / nodes[i].name,
                                                Clock::now() + patience);
  });
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const std::string& given = nodes[i].address;
    nodes_.push_back({.id = static_cast<int>(i) + 1,
                      .name = nodes[i].name,
                      .address = given.empty() ? machines_[i]->info().address : given});
    machines_[i]->before_start([this](const Command& command) { bring_to_all(command); });
  }
  if (why_not(Need::cut_links).empty()) introduce(seed);
  logs_ = std::jthread([this](const std::stop_token& stop) { copy_logs(stop); });
}

SshCluster::~SshCluster() {
  logs_.request_stop();
  if (logs_.joinable()) logs_.join();
  try {
    at_once(machines_.size(), machines_.size(), [&](std::size_t i) {
      const std::unique_ptr<SshMachine> machine = std::move(machines_[i]);
      const std::vector<std::string> services = machine->services();
      for (const std::string& service : services) machine->signal(service, SIGKILL);
      const Deadline patience = Clock::now() + killing_patience;
      for (const std::string& service : services) machine->await(service, Life::gone, patience);
      machine->copy_logs();
    });
  } catch (const std::exception&) {}  // It was lost, and said so; its agent clears away alone.
}

// Who there is to be cut off from. We have no agent, and perhaps several addresses.
void SshCluster::introduce(std::uint64_t seed) {
  std::vector<std::uint16_t> never;
  std::set<std::string> clients;
  for (const Node& node : nodes_) {
    const AgentInfo& info = at(node).info();
    if (std::find(never.begin(), never.end(), info.port) == never.end()) never.push_back(info.port);
    clients.insert({info.clients, own_address_towards(node.address)});
  }
  std::vector<Peer> peers;
  for (const Node& node : nodes_) {
    peers.push_back({node.id, node.address});
    clients.erase(node.address);  // One that is a jump host for others.
  }
  clients.erase("");
  for (const std::string& address : clients) peers.push_back({0, address});
  at_once(machines_.size(), logins_at_once,
          [&](std::size_t i) { machines_[i]->agent().call<calls::Peers>(peers, never, seed + i); });
  std::vector<AgentLink*> agents;
  for (const auto& machine : machines_) agents.push_back(&machine->agent());
  network_ = std::make_unique<SshNetwork>(std::move(agents));
}

void SshCluster::mount_disks() {
  at_once(machines_.size(), logins_at_once, [&](std::size_t i) { machines_[i]->mount_disk(); });
}

SshMachine& SshCluster::at(const Node& node) const {
  return *machines_.at(static_cast<std::size_t>(node.id - 1));
}

std::string SshCluster::why_not(Need need) const {
  for (const Node& node : nodes_)
    if (const std::string why = clew::why_not(need, at(node).info()); !why.empty())
      return node.name + ": " + why;
  return {};
}

Fd SshCluster::dial(const Node& node, std::uint16_t port, Deadline deadline, std::string& why) {
  int error = 0;
  Fd socket = dial_tcp(node.address, port, deadline, error);
  if (!socket)
    why = errno_text("connect(" + node.address + ":" + std::to_string(port) + ")", error);
  return socket;
}

// What is sent to one is needed by all as a rule, and takes a while.
void SshCluster::bring_to_all(const Command& command) {
  const std::lock_guard lock(bringing_);
  for (const auto& path : machines_.front()->needed_by(command)) {
    if (!brought_.insert(path).second) continue;
    at_once(machines_.size(), machines_.size(), [&](std::size_t i) { machines_[i]->bring(path); });
  }
}

void SshCluster::copy_logs(const std::stop_token& stop) {
  while (sleep_for(copy_every, stop)) {
    for (const auto& machine : machines_) {
      try {
        machine->copy_logs();
      } catch (const EnvironmentError&) {}  // Who needs the machine is told.
    }
  }
}

}  // namespace clew
