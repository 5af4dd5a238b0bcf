#pragma once

#include <sys/types.h>

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "harness/clock.h"
#include "harness/util/fd.h"

namespace clew {

class TlsContext;

// A connected, non-blocking socket, as it is or under TLS.
class Wire {
 public:
  Wire();       // Closed.
  Wire(Fd fd);  // As it is. Not explicit: whoever has a socket has a wire.
  Wire(Wire&& other) noexcept;
  Wire& operator=(Wire&& other) noexcept;
  ~Wire();

  // Shakes hands as a client. Closed, with `why`, where that fails or takes too long: no request
  // has gone out then. Nobody's certificate is checked: clew asks servers that it has started
  // itself, in a network of its own.
  static Wire under_tls(Fd fd, Deadline deadline, std::string& why);
  // The same with the verification and the client certificate of `context`; see its new_session().
  static Wire under_tls(Fd fd, const TlsContext& context, const std::string& host,
                        const std::string& protocol, Deadline deadline, std::string& why);

  explicit operator bool() const { return static_cast<bool>(fd_); }
  bool uses_tls() const { return tls_ != nullptr; }
  // The error of TLS itself, if a call has failed by one.
  std::string error_or(const std::string& otherwise) const;
  // For a protocol that starts TLS later. The wire is closed afterwards.
  Fd take_socket();

  // Like ::send() and ::recv(): how many bytes, or -1 and errno; after EAGAIN await(), then call
  // again with the same bytes. What the server did not get whole it cannot read, under TLS either.
  ssize_t send(std::string_view bytes);
  ssize_t recv(char* to, std::size_t size);
  // Until the call that said EAGAIN can go on. False when the deadline came first.
  bool await(Deadline deadline) const;

  // Open, and nothing came that nobody asked for: between two requests a sound connection is so.
  bool quiet();

 private:
  struct Tls;

  Fd fd_{};
  std::unique_ptr<Tls> tls_{};
  short awaited_ = 0;  // Of poll().
};

}  // namespace clew
