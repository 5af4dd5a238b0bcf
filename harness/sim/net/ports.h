#pragma once

#include <map>
#include <string>
#include <tuple>

#include "harness/sim/net/socket.h"

namespace clew::sim {

// Which socket has which port, or which Unix name, on each node.
class Ports {
 public:
  // At Socket::local, whose port it fills in if that is 0. Returns 0 or -errno.
  int bind(Socket& socket, const std::string& file);
  void unbind(const Socket& socket, const std::string& file);
  bool can_listen(const Socket& socket) const;

  // The one that gets a connection or a datagram; null if there is none.
  Socket* receiver(int node, int kind, const SocketAddress& to) const;
  Socket* receiver(int node, const std::string& file) const;

 private:
  using Port = std::tuple<int, int, std::uint16_t>;  // Node, kind of socket, number.
  using Name = std::pair<int, std::string>;

  static Name name_of(int node, const std::string& file);
  bool is_taken(const Socket& socket) const;

  std::multimap<Port, Socket*> ports_{};
  std::map<Name, Socket*> names_{};
  std::map<int, unsigned> ephemeral_counts_{};  // By node.
};

}  // namespace clew::sim
