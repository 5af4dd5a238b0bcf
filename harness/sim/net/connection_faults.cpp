#include "harness/sim/net/connection_faults.h"

#include <algorithm>

#include "harness/sim/net/internet.h"

namespace clew::sim {
namespace {

// The other end learns of a reset when it next sends, or from a keepalive.
constexpr Nanos keepalive_time = std::chrono::seconds(5);

bool is_on(const ConnectionFaults::LinkList& links, const Connection& connection, Side sender) {
  const std::pair link(connection.end(sender).node, connection.end(other(sender)).node);
  return std::ranges::find(links, link) != links.end();
}

std::string end_text(const Connection::End& end) {
  return (end.node == 0 ? "a client" : "node " + std::to_string(end.node)) + " port " +
         std::to_string(end.address.port);
}

void reset_both_ends(Connection& connection, Side first) {
  connection.reset(first);
  connection.transmit_reset(first);
}

}  // namespace

bool ConnectionFaults::intercept(Connection& connection, Side side, const std::string& bytes) {
  if (mutes(connection)) return true;
  if (net_.links.link(connection.end(side).node, connection.end(other(side)).node).hole)
    return false;
  for (auto& [owner, fault] : strandings_)
    if (strand(fault, connection, side, bytes, net_.timers.now())) return true;
  for (auto& [owner, fault] : severings_)
    if (sever(fault, connection, side, bytes)) return true;
  for (auto& [owner, fault] : disturbances_)
    if (disturb(fault, connection, side)) return true;
  return false;
}

bool ConnectionFaults::mutes(const Connection& connection) const {
  return std::ranges::any_of(
      strandings_, [&](const auto& it) { return it.second.taken.contains(connection.id()); });
}

std::size_t ConnectionFaults::reset_lost(const LinkList& links) {
  std::size_t resets = 0;
  for (const std::shared_ptr<Connection>& connection : net_.connections())
    for (const Side side : {client_side, server_side}) {
      const Connection::End& end = connection->end(side);
      if (!end.lane || end.state != Connection::State::open || !is_on(links, *connection, side) ||
          end.lane->packets.empty() || !end.lane->packets.front().was_lost)
        continue;
      reset_both_ends(*connection, side);
      ++resets;
    }
  return resets;
}

// ---- Stranding ----

void ConnectionFaults::strand(const std::string& owner, const LinkList& links, Nanos until) {
  strandings_.try_emplace(owner, Stranding{links, until, net_.newest_connection()});
}

bool ConnectionFaults::strand(Stranding& fault, Connection& connection, Side side,
                              const std::string& bytes, Nanos now) {
  // Packets that are still on their way would leave a gap in the stream.
  if (now >= fault.until || connection.id() > fault.newest_connection ||
      !is_on(fault.links, connection, side) || !connection.end(side).lane->packets.empty())
    return false;
  fault.taken[connection.id()] = {connection.shared_from_this(), side, bytes};
  connection.reset(side);
  return true;
}

std::size_t ConnectionFaults::stranded(const std::string& owner) const {
  const auto found = strandings_.find(owner);
  return found == strandings_.end() ? 0 : found->second.taken.size();
}

void ConnectionFaults::deliver_stranded(const std::string& owner) {
  const auto fault = strandings_.extract(owner);
  if (!fault) return;
  for (const auto& [id, it] : fault.mapped().taken) {
    it.connection->arrive(other(it.sender), it.bytes);
    net_.timers.after(keepalive_time, [connection = it.connection, sender = it.sender] {
      connection->transmit_reset(sender);
    });
  }
}

// ---- Severing ----

void ConnectionFaults::sever(const std::string& owner, const LinkList& links, std::uint32_t bytes) {
  severings_.try_emplace(owner, Severing{links, bytes});
}

bool ConnectionFaults::sever(Severing& fault, Connection& connection, Side side,
                             const std::string& bytes) {
  constexpr std::size_t most_counted = 256;
  if (fault.is_done) return false;
  fault.unanswered.erase({connection.id(), other(side)});
  if (!is_on(fault.links, connection, side)) return false;
  if (fault.unanswered.size() > most_counted) fault.unanswered.clear();
  std::size_t& sent = fault.unanswered[{connection.id(), side}];
  const std::size_t allowed = fault.limit - sent;
  sent += bytes.size();
  if (bytes.size() <= allowed) return false;
  if (allowed > 0) connection.transmit(side, bytes.substr(0, allowed));
  connection.transmit_eof(side);
  // With a new lane, or the reset would take back what is on its way.
  SharedLane& lane = connection.end(side).lane;
  lane = std::make_shared<Lane>(Lane{.from = lane->from, .to = lane->to});
  connection.reset(side);
  return fault.is_done = true;
}

bool ConnectionFaults::has_severed(const std::string& owner) const {
  const auto found = severings_.find(owner);
  return found != severings_.end() && found->second.is_done;
}

// ---- One connection ----

void ConnectionFaults::disturb(const std::string& owner, const LinkList& links,
                               ConnectionTrouble trouble) {
  Disturbance& fault = disturbances_.try_emplace(owner, Disturbance{links, trouble}).first->second;
  if (!trouble.hits_all) return;
  for (const std::shared_ptr<Connection>& connection : net_.connections())
    for (const Side side : {client_side, server_side})
      if (const Connection::End& end = connection->end(side);
          end.lane && end.state == Connection::State::open && is_on(links, *connection, side))
        hit(fault, *connection, side);
  if (fault.lanes.size() > 1) fault.victim += ", and each other that was open";
}

bool ConnectionFaults::disturb(Disturbance& fault, Connection& connection, Side side) {
  if (fault.trouble.hits_all || !fault.lanes.empty() || !is_on(fault.links, connection, side) ||
      fault.trouble.skip-- > 0)
    return false;
  return hit(fault, connection, side);
}

// True if the connection is gone.
bool ConnectionFaults::hit(Disturbance& fault, Connection& connection, Side side) {
  const SharedLane& lane = fault.lanes.emplace_back(connection.end(side).lane);
  fault.victim = end_text(connection.end(side)) + " to " + end_text(connection.end(other(side)));
  switch (fault.trouble.kind) {
    case ConnectionTrouble::Kind::hold: lane->is_held = true; break;
    case ConnectionTrouble::Kind::delay: lane->delay = fault.trouble.delay; break;
    case ConnectionTrouble::Kind::reset: reset_both_ends(connection, side); return true;
  }
  return false;
}

std::string ConnectionFaults::disturbed(const std::string& owner) const {
  const auto found = disturbances_.find(owner);
  return found == disturbances_.end() ? "" : found->second.victim;
}

void ConnectionFaults::stop_disturbing(const std::string& owner) {
  const auto fault = disturbances_.extract(owner);
  if (!fault || fault.mapped().lanes.empty()) return;
  for (const SharedLane& lane : fault.mapped().lanes) {
    lane->is_held = false;
    lane->delay = {};
  }
  net_.links.retry_blocked();
}

}  // namespace clew::sim
