#include "tests/subjects/raft/socket.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <stdexcept>
#include <system_error>

namespace raft {
namespace {

sockaddr_in as_sockaddr(const Address& address) {
  sockaddr_in out{};
  out.sin_family = AF_INET;
  out.sin_port = htons(address.port);
  if (::inet_pton(AF_INET, address.host.c_str(), &out.sin_addr) != 1)
    throw std::runtime_error("'" + address.host + "' is no IPv4 address");
  return out;
}

void set(const clew::Fd& socket, int level, int option, int value) {
  ::setsockopt(socket.get(), level, option, &value, sizeof value);
}

// Who does not acknowledge for a second is cut off: a new connection is faster than waiting for TCP
// to try again, which it does ever more rarely.
void set_up(const clew::Fd& socket) {
  set(socket, IPPROTO_TCP, TCP_NODELAY, 1);
  set(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, 1000);
  set(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
  set(socket, IPPROTO_TCP, TCP_KEEPIDLE, 5);
  set(socket, IPPROTO_TCP, TCP_KEEPINTVL, 1);
}

bool would_block() { return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR; }

}  // namespace

Address parse_address(std::string_view text) {
  const std::size_t colon = std::min(text.rfind(':'), text.size());
  Address address{.host = std::string(text.substr(0, colon))};
  const char* end = text.data() + text.size();
  const char* port = text.data() + std::min(colon + 1, text.size());
  if (const auto parsed = std::from_chars(port, end, address.port);
      parsed.ec != std::errc{} || parsed.ptr != end || address.port == 0)
    throw std::runtime_error("'" + std::string(text) + "' is no ADDRESS:PORT");
  return address;
}

clew::Fd listen_on(const Address& address) {
  clew::Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  set(socket, SOL_SOCKET, SO_REUSEADDR, 1);
  const sockaddr_in to = as_sockaddr(address);
  if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to) != 0 ||
      ::listen(socket.get(), SOMAXCONN) != 0)
    throw std::runtime_error("cannot listen on " + address.host + ":" +
                             std::to_string(address.port) + ": " +
                             std::generic_category().message(errno));
  return socket;
}

clew::Fd accept_one(const clew::Fd& listener) {
  clew::Fd socket(::accept4(listener.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (socket) set_up(socket);
  return socket;
}

clew::Fd begin_to_connect(const Address& address) {
  clew::Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  set_up(socket);
  const sockaddr_in to = as_sockaddr(address);
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to) != 0 &&
      errno != EINPROGRESS)
    socket.reset();
  return socket;
}

void drop_timeouts(const clew::Fd& socket) {
  set(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, 0);
  set(socket, SOL_SOCKET, SO_KEEPALIVE, 0);
}

bool receive_some(const clew::Fd& socket, std::string& bytes) {
  std::array<char, 64 << 10> buffer;
  const ssize_t size = ::recv(socket.get(), buffer.data(), buffer.size(), 0);
  if (size < 0) return would_block();
  bytes.append(buffer.data(), static_cast<std::size_t>(size));
  return size > 0;
}

bool send_some(const clew::Fd& socket, std::string& bytes) {
  if (bytes.empty()) return true;
  const ssize_t size = ::send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (size < 0) return would_block();
  bytes.erase(0, static_cast<std::size_t>(size));
  return true;
}

}  // namespace raft
