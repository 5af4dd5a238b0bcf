#include "tests/subjects/raft/peer_link.h"

#include <poll.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "tests/subjects/raft/codec.h"

namespace raft {
namespace {

constexpr Time connect_again_after = std::chrono::milliseconds(200);
constexpr Time look_every = std::chrono::milliseconds(10);  // Whether an idle one is still there.
constexpr std::size_t most_waiting = std::size_t{16} << 20;
constexpr std::size_t most_in_message = std::size_t{64} << 20;
constexpr std::size_t size_bytes = 4;
constexpr std::string_view first_word = "raft ";

}  // namespace

std::string encode(const Introduction& introduction) {
  return std::string(first_word) + std::to_string(introduction.id) + " " + introduction.where +
         "\n";
}

Introduction take_introduction(std::string& received) {
  const std::size_t end = received.find('\n');
  if (!received.starts_with(first_word) || end == std::string::npos) return {};
  const std::string_view line = std::string_view(received).substr(0, end).substr(first_word.size());
  Introduction introduction;
  const char* id_end = std::from_chars(line.data(), line.data() + line.size(), introduction.id).ptr;
  const auto digits = static_cast<std::size_t>(id_end - line.data());
  introduction.where = line.substr(std::min(line.size(), digits + 1));
  received.erase(0, end + 1);
  return introduction;
}

void PeerLink::send(const Message& message) {
  if (!socket_ || waiting_.size() > most_waiting) return;
  const std::string bytes = encode(message);
  for (std::size_t i = 0; i < size_bytes; ++i)
    waiting_ += static_cast<char>(bytes.size() >> (8 * i) & 0xff);
  waiting_ += bytes;
}

void PeerLink::tick(Time now) {
  if (!socket_ && !has_given_up_ && now >= since_ + connect_again_after) {
    since_ = now;
    socket_ = begin_to_connect(address_);
    if (bug_ == Bug::no_connection_timeout) drop_timeouts(socket_);
    waiting_ = greeting_;
  }
  if (!socket_ || (connected_ && waiting_.empty() && now < looked_ + look_every)) return;
  looked_ = now;
  pollfd state{.fd = socket_.get(), .events = POLLIN | POLLOUT, .revents = 0};
  ::poll(&state, 1, 0);
  if ((state.revents & (POLLIN | POLLERR | POLLHUP)) != 0) return drop();  // It never says a word.
  if ((state.revents & POLLOUT) != 0) {
    connected_ = true;
    if (!send_some(socket_, waiting_)) drop();
  } else if (!connected_ && now >= since_ + connect_again_after) {
    drop();
  }
}

void PeerLink::drop() {
  has_given_up_ = connected_ && bug_ == Bug::no_reconnect;
  socket_.reset();
  connected_ = false;
  waiting_.clear();
}

bool take_message(std::string& received, Message& message) {
  if (received.size() < size_bytes) return false;
  std::size_t size = 0;
  for (std::size_t i = size_bytes; i-- > 0;)
    size = size << 8 | static_cast<unsigned char>(received[i]);
  if (size > most_in_message) throw Malformed("a message that is too long");
  if (received.size() < size_bytes + size) return false;
  message = decode_message(std::string_view(received).substr(size_bytes, size));
  received.erase(0, size_bytes + size);
  return true;
}

}  // namespace raft
