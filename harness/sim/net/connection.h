#pragma once

#include <array>
#include <memory>
#include <string>

#include "harness/sim/kernel/byte_queue.h"
#include "harness/sim/kernel/open_file.h"
#include "harness/sim/net/address.h"
#include "harness/sim/net/links.h"

namespace clew::sim {

class Internet;

enum Side : std::uint8_t { client_side, server_side };
constexpr Side other(Side side) { return side == client_side ? server_side : client_side; }

// Both ends of a TCP connection or of a Unix one. It lives while a socket or a packet needs it.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  enum class State : std::uint8_t { connecting, open, reset };
  struct End {
    int node = 0;
    SocketAddress address{};
    OpenFile* socket = nullptr;  // Null before accept and after close.
    State state = State::connecting;
    bool is_closed = false, has_eof = false, has_shut_down = false, waits_for_room = false;
    int error = 0;
    ByteQueue received{};
    SharedLane lane{};  // To the other end. Null for a Unix socket, whose bytes arrive at once.
  };

  Connection(Internet& net, int client_node, int server_node, bool is_tcp);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  std::uint64_t id() const { return id_; }
  Nanos opened() const { return opened_; }
  End& end(Side side) { return ends_[side]; }
  const End& end(Side side) const { return ends_[side]; }
  bool is_between_servers() const;
  std::size_t capacity() const;
  std::size_t room(Side side) const;

  // ---- What a socket does.

  void open(bool is_answered);  // Sends the SYN.
  void write(Side side, std::string bytes);
  void after_read(Side side);
  void shut_down(Side side);
  void close(Side side, bool aborts);

  // ---- What a fault does.

  void transmit(Side side, std::string bytes);
  void transmit_eof(Side side);
  void transmit_reset(Side side);
  void reset(Side side, int error = ECONNRESET);  // That end alone; what it has sent is lost.
  void arrive(Side at, std::string bytes);

 private:
  void carry(Side from, std::size_t size, std::function<void()> on_arrival);
  void arrive_syn();
  static void notify(const End& end, std::uint32_t events);

  Internet& net_;
  const std::uint64_t id_;
  const Nanos opened_;
  std::array<End, 2> ends_{};
};

}  // namespace clew::sim
