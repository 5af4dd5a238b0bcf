#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "harness/clock.h"
#include "harness/lab/tcp_segment.h"

namespace clew {

// Gets the bytes of one TCP connection, each once and in order.
class ConnectionReader {
 public:
  virtual ~ConnectionReader() = default;
  // False if it wants no more of this connection.
  virtual bool read(bool from_client, std::string_view bytes, Nanos now) = 0;
};

// Puts the TCP connections of the lab together again from their frames.
class TcpStreams {
 public:
  // The flow is that from the client.
  using Open = std::function<std::unique_ptr<ConnectionReader>(const Flow& flow, Nanos now)>;

  explicit TcpStreams(Open open) : open_(std::move(open)) {}

  // Ignores a connection that began before the first frame. Throws HarnessError at a limit of its
  // memory, and passes on what a reader throws.
  void see(int from, int to, std::span<const char> frame, Nanos now);

 private:
  struct Direction {
    bool has_reset = false, has_ended = false;
    std::uint32_t first = 0;                       // The sequence number of the first byte.
    std::uint64_t delivered = 0;                   // Bytes.
    std::map<std::uint64_t, std::string> early{};  // By offset: those behind a lost segment.
    std::size_t early_bytes = 0;
  };
  struct Connection {
    std::unique_ptr<ConnectionReader> reader{};
    Direction from_client{}, from_server{};
    Nanos last_frame{};

    bool is_closed() const;
  };

  void open(const Flow& flow, std::uint32_t client_first, std::uint32_t server_first, Nanos now);
  static bool deliver(Connection& connection, bool from_client, std::uint32_t sequence,
                      std::string_view data);

  const Open open_;
  std::map<Flow, Connection> connections_{};
  Nanos next_sweep_{};
};

// For a Cluster that has the streams between its nodes, and no frames.
class TapsStreams {
 public:
  using OnGap = std::function<void(const std::string& why)>;

  virtual ~TapsStreams() = default;
  // Before the servers start. Times are those of Clock. `on_gap` is called once if bytes were
  // missed or a reader has thrown, and the readers get no more then.
  virtual void tap_streams(TcpStreams::Open open, OnGap on_gap) = 0;
  // While it is on, readers get each write before it arrives. That is slower.
  virtual void tap_promptly(bool is_prompt) = 0;
  virtual void drain_streams() = 0;  // Returns when the readers have all that was sent so far.
};

}  // namespace clew
