#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "harness/lab/tcp_streams.h"
#include "harness/records/raft_message.h"

namespace clew {

inline constexpr std::size_t largest_raft_message = std::size_t{256} << 20U;

// Gets every message, also those that no rule concerns, with the name of its type: "pre-vote".
using RaftTypeListener = std::function<void(const char* type, const RaftMessage& message)>;

inline bool is_from_leader(const RaftMessage& it) {
  return it.term != 0 &&
         (it.kind == RaftMessage::Kind::append || it.kind == RaftMessage::Kind::heartbeat);
}

// A connection between two nodes, as a decoder sees it.
struct RaftConnection {
  std::uint32_t client_address = 0, server_address = 0;  // IPv4, in network byte order.
  std::uint64_t id = 0;                                  // Not 0.
  Nanos opened{};
  // Called before the first message. `channel` tells the groups on one port apart.
  std::function<void(int channel)> on_raft{};
  // The decoder leaves out the nodes and `seen`.
  std::function<void(RaftMessage& message, bool from_client)> on_message{};
  RaftTypeListener on_type{};  // May be null.
};

// The wire format of one Raft library.
struct RaftProtocol {
  static constexpr std::size_t greeting_size = 5;

  std::string_view name;
  bool changes_on_append;  // See Voters.
  // Whether a client that begins with these bytes may be speaking it.
  bool (*may_begin)(std::string_view greeting);
  // Its reader throws if it cannot decode the bytes.
  std::unique_ptr<ConnectionReader> (*decode)(RaftConnection connection);
};

extern const RaftProtocol etcd_raft_protocol, hashicorp_raft_protocol;

}  // namespace clew
