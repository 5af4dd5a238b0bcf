#include "harness/net/wire.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <ctime>
#include <utility>

#include "harness/error.h"
#include "harness/net/dial.h"
#include "harness/net/tls_context.h"

namespace clew {
namespace {

// OpenSSL's own socket would end the program by SIGPIPE where the server has gone.
int fd_below(BIO* bio) { return *static_cast<const int*>(BIO_get_data(bio)); }

int write_below(BIO* bio, const char* bytes, int size) {
  BIO_clear_retry_flags(bio);
  const ssize_t n = ::send(fd_below(bio), bytes, static_cast<std::size_t>(size), MSG_NOSIGNAL);
  if (n < 0 && (errno == EAGAIN || errno == EINTR)) BIO_set_retry_write(bio);
  return static_cast<int>(n);
}

int read_below(BIO* bio, char* to, int size) {
  BIO_clear_retry_flags(bio);
  const ssize_t n = ::recv(fd_below(bio), to, static_cast<std::size_t>(size), 0);
  if (n < 0 && (errno == EAGAIN || errno == EINTR)) BIO_set_retry_read(bio);
  if (n == 0) BIO_set_flags(bio, BIO_FLAGS_IN_EOF);
  return static_cast<int>(n);
}

long control_below(BIO* bio, int command, long /*number*/, void* /*pointer*/) {
  if (command == BIO_CTRL_EOF) return BIO_test_flags(bio, BIO_FLAGS_IN_EOF) != 0 ? 1 : 0;
  return command == BIO_CTRL_FLUSH ? 1 : 0;
}

const BIO_METHOD* socket_without_sigpipe() {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "socket");
    if (made == nullptr) throw HarnessError("no BIO from OpenSSL");
    BIO_meth_set_write(made, write_below);
    BIO_meth_set_read(made, read_below);
    BIO_meth_set_ctrl(made, control_below);
    return made;
  }();
  return method;
}

}  // namespace

struct Wire::Tls {
  Tls(int socket, SSL* session) : fd(socket), ssl(session) {
    BIO* below = BIO_new(socket_without_sigpipe());
    if (below == nullptr) {
      SSL_free(ssl);
      throw HarnessError("no TLS session from OpenSSL");
    }
    BIO_set_data(below, &fd);
    BIO_set_init(below, 1);
    SSL_set_bio(ssl, below, below);  // Belongs to it now.
  }
  ~Tls() { SSL_free(ssl); }
  Tls(const Tls&) = delete;
  Tls& operator=(const Tls&) = delete;

  // What poll() is to wait for after a call that returned `result`; 0: it has failed for good.
  short wanted(int result) {
    const int error = SSL_get_error(ssl, result);
    if (error == SSL_ERROR_SSL && failure.empty()) failure = tls_error_of(ssl);
    return error == SSL_ERROR_WANT_READ    ? short{POLLIN}
           : error == SSL_ERROR_WANT_WRITE ? short{POLLOUT}
                                           : short{0};
  }

  int fd;
  SSL* ssl;
  std::string failure{};  // The first one of TLS itself.
};

Wire::Wire() = default;
Wire::Wire(Fd fd) : fd_(std::move(fd)) {}
Wire::Wire(Wire&& other) noexcept = default;
Wire& Wire::operator=(Wire&& other) noexcept = default;
Wire::~Wire() = default;

Wire Wire::under_tls(Fd fd, Deadline deadline, std::string& why) {
  Wire wire = under_tls(std::move(fd), TlsContext::unverified(), "", "", deadline, why);
  if (!wire && why.starts_with(tls_failed)) why = "no TLS with the server";
  return wire;
}

Wire Wire::under_tls(Fd fd, const TlsContext& context, const std::string& host,
                     const std::string& protocol, Deadline deadline, std::string& why) {
  Wire wire(std::move(fd));
  wire.tls_ = std::make_unique<Tls>(wire.fd_.get(), context.new_session(host, protocol));
  for (;;) {
    ERR_clear_error();
    const int result = SSL_connect(wire.tls_->ssl);
    if (result == 1) return wire;
    wire.awaited_ = wire.tls_->wanted(result);
    if (wire.awaited_ != 0 && wire.await(deadline)) continue;
    why = wire.awaited_ != 0
              ? "timed out before TLS was agreed on"
              : wire.error_or(std::string(tls_failed) +
                              ": the server closed the connection during the handshake; does it "
                              "use TLS on this port?");
    return {};
  }
}

ssize_t Wire::send(std::string_view bytes) {
  if (!tls_) {
    awaited_ = POLLOUT;
    return ::send(fd_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  }
  ERR_clear_error();
  std::size_t written = 0;
  const int result = SSL_write_ex(tls_->ssl, bytes.data(), bytes.size(), &written);
  if (result == 1) return static_cast<ssize_t>(written);
  awaited_ = tls_->wanted(result);
  // In TLS 1.3 a server rejects a client certificate after the handshake. Its alert says why.
  if (awaited_ == 0) quiet();
  errno = awaited_ != 0 ? EAGAIN : EPIPE;
  return -1;
}

ssize_t Wire::recv(char* to, std::size_t size) {
  if (!tls_) {
    awaited_ = POLLIN;
    return ::recv(fd_.get(), to, size, MSG_DONTWAIT);
  }
  ERR_clear_error();
  std::size_t got = 0;
  const int result = SSL_read_ex(tls_->ssl, to, size, &got);
  if (result == 1) return static_cast<ssize_t>(got);
  if (SSL_get_error(tls_->ssl, result) == SSL_ERROR_ZERO_RETURN) return 0;
  awaited_ = tls_->wanted(result);
  errno = awaited_ != 0 ? EAGAIN : ECONNRESET;
  return -1;
}

std::string Wire::error_or(const std::string& otherwise) const {
  return tls_ && !tls_->failure.empty() ? tls_->failure : otherwise;
}

Fd Wire::take_socket() { return tls_ ? Fd() : std::move(fd_); }

bool Wire::await(Deadline deadline) const { return await_socket(fd_, awaited_, deadline); }

bool Wire::quiet() {
  if (!fd_) return false;
  if (tls_) {  // Tickets for a later session may have come: they are no answer.
    ERR_clear_error();
    char first = 0;
    std::size_t got = 0;
    const int result = SSL_peek_ex(tls_->ssl, &first, 1, &got);
    return result != 1 && tls_->wanted(result) == POLLIN;
  }
  pollfd entry{.fd = fd_.get(), .events = POLLIN | POLLRDHUP, .revents = 0};
  int ready = 0;
  do ready = ::poll(&entry, 1, 0);
  while (ready < 0 && errno == EINTR);
  return ready == 0;
}

}  // namespace clew
