#include "harness/sim/net/connection.h"

#include "harness/sim/net/internet.h"
#include "harness/sim/net/stream_socket.h"
#include "harness/util/check.h"

namespace clew::sim {
namespace {

constexpr std::size_t unix_capacity = 212'992;
constexpr std::size_t segment_bytes = 8948;  // As in the lab.
constexpr std::uint32_t any_event = ~0U;

}  // namespace

Connection::Connection(Internet& net, int client_node, int server_node, bool is_tcp)
    : net_(net), id_(net.add(*this)), opened_(net.timers.now()) {
  ends_[client_side].node = client_node;
  ends_[server_side].node = server_node;
  for (const Side side : {client_side, server_side}) {
    if (is_tcp)
      ends_[side].lane =
          std::make_shared<Lane>(Lane{.from = ends_[side].node, .to = ends_[other(side)].node});
    else
      ends_[side].state = State::open;
  }
}

Connection::~Connection() {
  for (const End& end : ends_)
    if (end.alarm) net_.timers.cancel(*end.alarm);
  net_.remove(*this);
}

bool Connection::is_between_servers() const {
  return ends_[0].node != 0 && ends_[1].node != 0 && ends_[0].node != ends_[1].node;
}

std::size_t Connection::capacity(Side side) const {
  if (!ends_[side].lane) return unix_capacity;
  return ends_[side].options.send_buffer + ends_[other(side)].options.receive_buffer;
}

std::size_t Connection::room(Side side) const {
  const std::size_t used =
      (ends_[side].lane ? ends_[side].lane->bytes : 0) + ends_[other(side)].received.size();
  return capacity(side) - std::min(used, capacity(side));
}

bool Connection::is_finished(Side side) const {
  const End& end = ends_[side];
  return end.lane && end.has_eof && end.has_shut_down && end.lane->packets.empty();
}

void Connection::open(bool is_answered) {
  if (is_answered) carry(client_side, 0, [this] { arrive_syn(); });
  set_alarm(client_side);
}

// The server accepts only when the handshake is complete, so a link that is cut one way gives it no
// connection.
void Connection::arrive_syn() {
  End& server = ends_[server_side];
  const auto listener = [this, &server] {
    return static_cast<StreamSocket*>(
        net_.ports.receiver(server.node, SOCK_STREAM, server.address));
  };
  if (listener() == nullptr || !listener()->has_room()) {
    server.is_closed = true;
    return refuse(server_side);
  }
  carry(server_side, 0, [this, &server, listener] {
    End& client = ends_[client_side];
    if (client.is_closed || client.state != State::connecting) return;
    client.state = State::open;
    notify(client, EPOLLOUT | EPOLLWRNORM);
    carry(client_side, 0, [this, &server, listener] {
      if (server.state == State::reset) return refuse(server_side);
      server.state = State::open;
      if (listener() == nullptr) return close(server_side, true);
      listener()->enqueue(shared_from_this());
    });
  });
}

void Connection::write(Side side, std::string bytes) {
  CLEW_CHECK(!ends_[side].is_closed && !ends_[side].has_shut_down);
  net_.trace.add(ends_[side].node, bytes);
  if (!ends_[side].lane) return arrive(other(side), std::move(bytes));
  net_.tap.see(*this, side, bytes, net_.timers.now());
  if (net_.activity) net_.activity->see_write(*this, side, bytes);
  if (!net_.faults.intercept(*this, side, bytes)) transmit(side, std::move(bytes));
  if (room(side) > 0) return;
  ends_[side].window_closed = std::min(ends_[side].window_closed, net_.timers.now());
  set_alarm(side);
}

void Connection::transmit(Side side, std::string bytes) {
  CLEW_CHECK(ends_[side].lane != nullptr);
  const auto send_segment = [&](std::string segment) {
    const std::size_t size = segment.size();
    carry(side, size, [this, side, segment = std::move(segment)]() mutable {
      arrive(other(side), std::move(segment));
    });
  };
  if (bytes.size() <= segment_bytes) return send_segment(std::move(bytes));
  for (std::size_t at = 0; at < bytes.size(); at += segment_bytes)
    send_segment(bytes.substr(at, segment_bytes));
}

void Connection::arrive(Side at, std::string bytes) {
  End& end = ends_[at];
  if (end.lane && end.stops_reading && end.has_shut_down) reset(at);  // RFC 1122, 4.2.2.13.
  if (end.is_closed || end.state == State::reset) return refuse(at);
  if (net_.activity) net_.activity->see_arrival(*this, other(at), bytes.size());
  CLEW_CHECK(!end.has_eof);
  end.received.push(std::move(bytes));
  notify(end, EPOLLIN | EPOLLRDNORM);
}

void Connection::after_read(Side side) {
  End& writer = ends_[other(side)];
  writer.window_closed = forever;
  if (writer.waits_for_room && room(other(side)) >= capacity(other(side)) / 3) {
    writer.waits_for_room = false;
    notify(writer, EPOLLOUT | EPOLLWRNORM);
  }
}

void Connection::shut_down(Side side) {
  if (std::exchange(ends_[side].has_shut_down, true)) return;
  transmit_eof(side);
  notify(ends_[side], any_event);
}

void Connection::stop_reading(Side side) {
  ends_[side].stops_reading = true;
  if (ends_[side].lane) return;  // TCP does not tell the other end.
  ends_[other(side)].has_shut_down = true;
  notify(ends_[other(side)], any_event);
}

void Connection::transmit_eof(Side side) {
  carry(side, 0, [this, side] {
    End& peer = ends_[other(side)];
    if (peer.state == State::reset) return refuse(other(side));
    peer.has_eof = true;
    notify(peer, any_event);
  });
}

void Connection::transmit_reset(Side side) {
  if (net_.faults.mutes(*this)) return;
  carry(side, 0, [this, side] {
    const End& peer = ends_[other(side)];
    if (is_finished(other(side))) return;
    reset(other(side), peer.state == State::connecting ? ECONNREFUSED
                       : peer.has_eof                  ? EPIPE
                                                       : ECONNRESET);
  });
}

void Connection::refuse(Side at) {
  ends_[other(at)].was_refused = true;
  transmit_reset(at);
}

// The end forgets the connection without a word. The other one finds out only if it sends: now, if
// it has something to repeat, or later.
void Connection::abandon(Side side, int error) {
  CLEW_CHECK(ends_[side].lane != nullptr);
  const auto self = shared_from_this();
  reset(side, error);
  ends_[side].lane->clear();
  const End& peer = ends_[other(side)];
  const bool sends_again = peer.was_refused || peer.window_closed != forever ||
                           (peer.waits_for_room && peer.state == State::open) ||
                           unacknowledged_since(other(side)) != forever;
  if (sends_again && peer.state != State::reset)
    carry(other(side), 0, [this, side] { refuse(side); });
}

void Connection::forget(Side side) {
  const auto self = shared_from_this();
  End& end = ends_[side];
  if (!end.lane) return;
  if (side == server_side && ends_[client_side].state == State::connecting) {
    // The server has no connection yet. If its answer is lost, the client repeats its SYN.
    if (end.lane->packets.empty()) return;
    end.lane->clear();
    end.is_closed = ends_[client_side].was_refused = false;
    if (!ends_[client_side].is_closed) open(true);
    return;
  }
  abandon(side, ECONNRESET);
}

void Connection::reset(Side side, int error) {
  const auto self = shared_from_this();  // The packets may be all that keeps it.
  End& end = ends_[side];
  if (std::exchange(end.state, State::reset) == State::reset) return;
  end.error = error;
  if (end.lane) end.lane->clear();
  notify(end, any_event);
}

void Connection::close(Side side, bool aborts) {
  End &end = ends_[side], &peer = ends_[other(side)];
  const bool has_unread = !std::exchange(end.received, {}).empty();
  const auto unread_files = std::exchange(end.enclosures, {});
  end.socket = nullptr;
  end.is_closed = true;
  if (!end.lane) {
    peer.has_eof = peer.has_shut_down = true;
    if (has_unread || aborts) peer.error = ECONNRESET;
    notify(peer, any_event);
  } else if (end.state != State::open || is_finished(side)) {
    if (end.state == State::connecting) end.lane->clear();
  } else if (has_unread || aborts) {
    // What is on its way arrives, but what a cut has lost is never sent again, the reset included.
    // Only clew's own clients are always told.
    if (end.node != peer.node && net_.links.link(end.node, peer.node).hole && peer.node != 0)
      return abandon(side, ECONNRESET);
    if (end.lane->is_blocked && net_.links.link(end.node, peer.node).hole) end.lane->clear();
    end.state = State::reset;
    refuse(side);
  } else {
    shut_down(side);
  }
}

void Connection::carry(Side from, std::size_t size, std::function<void()> on_arrival) {
  if (!ends_[from].lane) return on_arrival();
  net_.links.send(ends_[from].lane, size,
                  [self = shared_from_this(), from, on_arrival = std::move(on_arrival)] {
                    self->note_arrival(from);
                    on_arrival();
                  });
  set_alarm(from);
}

void Connection::notify(const End& end, std::uint32_t events) {
  if (end.socket != nullptr) end.socket->notify(events);
}

}  // namespace clew::sim
