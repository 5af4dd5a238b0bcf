#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "harness/clock.h"
#include "harness/net/protocol_error.h"
#include "harness/net/wire.h"

namespace clew {

// Bytes to and from a server, for protocols that are not HTTP. Each step throws Broken when its
// deadline is over or the connection ends: then it is of no more use.
class ByteStream {
 public:
  struct Broken {
    std::string why{};  // "timed out", "connection closed before the answer"
  };

  ByteStream() = default;                                     // Closed.
  explicit ByteStream(Wire wire) : wire_(std::move(wire)) {}  // Connected and non-blocking.

  // Open, and nothing came that nobody asked for: between two requests a sound connection is so.
  bool quiet() const;
  explicit operator bool() const { return static_cast<bool>(wire_); }
  const Wire& wire() const { return wire_; }
  // For a protocol that starts TLS after a greeting. Throws Broken if bytes have not been taken.
  Fd take_socket();

  void send(std::string_view bytes, Deadline deadline);
  // How many bytes have left, of all that was to be sent.
  std::size_t sent() const { return sent_; }

  std::string take(std::size_t size, Deadline deadline);
  std::string take_some(Deadline deadline);  // What has come: a byte at least.
  // Up to `end`, which is taken too, but not returned; at most 64 KiB.
  std::string take_until(std::string_view end, Deadline deadline);
  std::string take_line(Deadline deadline) { return take_until("\r\n", deadline); }

 private:
  void await(Deadline deadline) const;
  void receive(Deadline deadline);

  mutable Wire wire_{};  // Under TLS, quiet() reads ahead.
  std::size_t sent_ = 0;
  std::string received_{};  // And not taken yet.
  std::size_t taken_ = 0;   // Of received_.
};

// A number as `size` bytes, the lowest first.
std::string little_endian(std::uint64_t number, std::size_t size);

}  // namespace clew
