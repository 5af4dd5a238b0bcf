#include "harness/sim/net/internet.h"

namespace clew::sim {

Internet::Route Internet::route(int from, SocketAddress to) const {
  if (to.ip == INADDR_ANY) to.ip = INADDR_LOOPBACK;
  if (is_loopback(to.ip)) return {.node = from, .address = to};
  const std::uint32_t host = to.ip - cluster_subnet;
  if (host == 0 || host > clients_host) return {.error = ENETUNREACH};
  if (host == clients_host) return {.node = 0, .address = to};
  const auto node = static_cast<int>(host);
  return {.node = node <= nodes_ ? std::optional(node) : std::nullopt, .address = to};
}

const SharedLane& Internet::datagram_lane(int from, int to) {
  SharedLane& lane = datagram_lanes_[{from, to}];
  if (!lane) lane = std::make_shared<Lane>(Lane{.from = from, .to = to, .is_reliable = false});
  return lane;
}

std::uint64_t Internet::add(Connection& connection) {
  connections_[++last_id_] = &connection;
  return last_id_;
}

void Internet::remove(const Connection& connection) {
  tap.see(connection, client_side, {}, timers.now());
  if (activity) activity->forget(connection);
  connections_.erase(connection.id());
}

std::vector<std::shared_ptr<Connection>> Internet::connections() const {
  std::vector<std::shared_ptr<Connection>> all;
  all.reserve(connections_.size());
  for (const auto& [id, connection] : connections_) all.push_back(connection->shared_from_this());
  return all;
}

void Internet::forget_connections(int node) {
  for (const std::shared_ptr<Connection>& connection : connections())
    for (const Side side : {client_side, server_side})
      if (connection->is_between_servers() && connection->end(side).node == node)
        connection->forget(side);
}

void Internet::send_keepalives(Nanos due_within) {
  for (const std::shared_ptr<Connection>& connection : connections())
    for (const Side side : {client_side, server_side})
      if (connection->end(side).node != 0)
        connection->send_keepalive_if_due_within(side, due_within);
}

}  // namespace clew::sim
