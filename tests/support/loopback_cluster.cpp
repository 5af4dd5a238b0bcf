#include "tests/support/loopback_cluster.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <csignal>
#include <cstring>

#include "harness/error.h"
#include "harness/net/dial.h"

namespace clew {

namespace fs = std::filesystem;

LoopbackCluster::LoopbackCluster(int nodes, const fs::path& dir) : dir_(fs::absolute(dir)) {
  reserve_addresses();
  for (int id = 1; id <= nodes; ++id) {
    nodes_.push_back({.id = id,
                      .name = "n" + std::to_string(id),
                      .address = "127.88." + std::to_string(block_) + "." + std::to_string(id)});
    const fs::path folder = dir_ / nodes_.back().name;
    fs::create_directories(folder / "data");
    machines_.push_back(std::make_unique<LocalMachine>(LocalMachine::Setting{
        .name = nodes_.back().name, .folder = folder, .spawn = [this](const SpawnOptions& options) {
          return spawn(options);
        }}));
  }
  spawner_ = std::jthread([this](const std::stop_token& stop) { spawn_on_request(stop); });
}

LoopbackCluster::~LoopbackCluster() {
  for (const Node& node : nodes_) signal(node, SIGKILL);
  machines_.clear();  // Each waits for its end.
}

// A name in the abstract namespace is free again the moment its owner ends.
void LoopbackCluster::reserve_addresses() {
  reservation_ = Fd(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  for (int block = 0; block < 256; ++block) {
    const std::string name = "clew-loopback-cluster-" + std::to_string(block);
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::memcpy(address.sun_path + 1, name.data(), name.size());
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
    if (::bind(reservation_.get(), reinterpret_cast<const sockaddr*>(&address), size) == 0) {
      block_ = block;
      return;
    }
    if (errno != EADDRINUSE) break;
  }
  throw EnvironmentError(errno_text("bind(clew-loopback-cluster)", errno));
}

std::string LoopbackCluster::why_not(Need need) const {
  if (need == Need::lossy_disks) return "its disks are ordinary ones";
  if (need == Need::pipe_logs) return "they go into files";
  const bool links = need == Need::cut_links || need == Need::hold_links ||
                     need == Need::shape_links || need == Need::reset_connections ||
                     need == Need::unused_addresses;
  return links ? "its nodes are loopback addresses, between which there are no links" : "";
}

Machine& LoopbackCluster::machine(const Node& node) {
  return *machines_.at(static_cast<std::size_t>(node.id - 1));
}

LocalMachine::Running LoopbackCluster::spawn(SpawnOptions options) {
  options.die_with_thread = true;
  Spawn request([options] { return std::make_shared<const Process>(options); });
  auto spawned = request.get_future();
  {
    const std::lock_guard lock(mutex_);
    requests_.push_back(std::move(request));
  }
  requested_.notify_one();
  return spawned.get();  // Rethrows what the spawner met.
}

void LoopbackCluster::spawn_on_request(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (requested_.wait(lock, stop, [this] { return !requests_.empty(); })) {
    std::vector<Spawn> requests = std::move(requests_);
    requests_.clear();
    lock.unlock();
    for (Spawn& request : requests) request();
    lock.lock();
  }
}

Fd LoopbackCluster::dial(const Node& node, std::uint16_t port, Deadline deadline,
                         std::string& why) {
  int error = 0;
  Fd socket = dial_tcp(node.address, port, deadline, error);
  if (!socket)
    why = errno_text("connect(" + node.address + ":" + std::to_string(port) + ")", error);
  return socket;
}

}  // namespace clew
