#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "harness/clock.h"
#include "harness/sim/net/connection.h"

namespace clew::sim {

// Keeps what the servers write to each other, until the harness takes it.
class Tap {
 public:
  // In the bytes of take(), each is followed by its data. No data: the connection is gone.
  struct Record {
    std::uint64_t connection = 0, size = 0;
    Nanos opened{}, time{};
    int client = 0, server = 0;
    std::uint16_t client_port = 0, server_port = 0;
    bool is_from_client = false;
  };

  void start() { is_on_ = true; }
  void on_each_record(std::function<void()> call_back) { on_record_ = std::move(call_back); }
  bool has_overflowed() const { return has_overflowed_; }
  std::string take() { return std::exchange(records_, {}); }

  void see(const Connection& connection, Side sender, std::string_view bytes, Nanos now) {
    constexpr std::size_t most_bytes = std::size_t{64} << 20U;
    if (!is_on_ || has_overflowed_ || !connection.is_between_servers()) return;
    const Connection::End &client = connection.end(client_side),
                          &server = connection.end(server_side);
    const Record record{
        connection.id(),      bytes.size(), connection.opened(), now,
        client.node,          server.node,  client.address.port, server.address.port,
        sender == client_side};
    records_.append(reinterpret_cast<const char*>(&record), sizeof record).append(bytes);
    has_overflowed_ = records_.size() > most_bytes;
    if (on_record_) on_record_();
  }

 private:
  bool is_on_ = false, has_overflowed_ = false;
  std::string records_{};
  std::function<void()> on_record_{};
};

}  // namespace clew::sim
