#include "harness/net/byte_stream.h"

#include <array>
#include <cerrno>
#include <ctime>

#include "harness/error.h"

namespace clew {

bool ByteStream::quiet() const { return taken_ == received_.size() && wire_.quiet(); }

Fd ByteStream::take_socket() {
  if (taken_ < received_.size()) throw Broken{malformed_response};
  return wire_.take_socket();
}

void ByteStream::await(Deadline deadline) const {
  if (!wire_.await(deadline)) throw Broken{"timed out"};
}

void ByteStream::send(std::string_view bytes, Deadline deadline) {
  while (!bytes.empty()) {
    const ssize_t n = wire_.send(bytes);
    if (n >= 0) {
      sent_ += static_cast<std::size_t>(n);
      bytes.remove_prefix(static_cast<std::size_t>(n));
    } else if (errno == EAGAIN) {
      await(deadline);
    } else if (errno != EINTR) {
      throw Broken{wire_.error_or(errno_text("send", errno))};
    }
  }
}

void ByteStream::receive(Deadline deadline) {
  received_.erase(0, taken_);
  taken_ = 0;
  std::array<char, 4096> bytes;
  for (;;) {
    const ssize_t n = wire_.recv(bytes.data(), bytes.size());
    if (n > 0) {
      received_.append(bytes.data(), static_cast<std::size_t>(n));
      return;
    }
    if (n == 0) throw Broken{wire_.error_or("connection closed before the response")};
    if (errno == EAGAIN) {
      await(deadline);
    } else if (errno != EINTR) {
      throw Broken{wire_.error_or(errno_text("recv", errno))};
    }
  }
}

std::string ByteStream::take(std::size_t size, Deadline deadline) {
  while (received_.size() - taken_ < size) receive(deadline);
  taken_ += size;
  return received_.substr(taken_ - size, size);
}

std::string ByteStream::take_some(Deadline deadline) {
  if (taken_ == received_.size()) receive(deadline);
  return take(received_.size() - taken_, deadline);
}

std::string ByteStream::take_until(std::string_view end, Deadline deadline) {
  std::size_t at = 0;
  while ((at = received_.find(end, taken_)) == std::string::npos) {
    if (received_.size() - taken_ > 64U << 10) throw Broken{malformed_response};
    receive(deadline);
  }
  std::string bytes = take(at - taken_, deadline);
  taken_ += end.size();
  return bytes;
}

std::string little_endian(std::uint64_t number, std::size_t size) {
  std::string bytes;
  for (; size > 0; --size, number >>= 8U) bytes += static_cast<char>(number & 0xffU);
  return bytes;
}

}  // namespace clew
