#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "harness/cluster.h"
#include "harness/raft/raft_decoder.h"

namespace clew {

// Finds the Raft messages in the frames that nodes send each other. It recognizes a library by its
// bytes, so a system needs no description of it.
class RaftTraffic {
 public:
  using Listener = std::function<void(const RaftProtocol& protocol, const RaftMessage& message)>;

  RaftTraffic(std::span<const Node> nodes, Listener listener, RaftTypeListener on_type = {});
  RaftTraffic(const RaftTraffic&) = delete;
  RaftTraffic& operator=(const RaftTraffic&) = delete;

  // `from` and `to` are the ids of nodes. Throws if it may have missed a message, or if the nodes
  // have several Raft groups, whose messages it cannot tell apart.
  void see(int from, int to, std::span<const char> frame, Nanos now);
  // The same for a connection whose bytes are known: its reader throws.
  std::unique_ptr<ConnectionReader> open(const Flow& flow, Nanos now);

 private:
  class Recognizer;

  const Node& node(int id) const { return nodes_.at(static_cast<std::size_t>(id - 1)); }
  void note_listener(const RaftProtocol& protocol, const Flow& flow, int channel);
  bool is_to_raft_port(const Flow& flow) const;

  const std::vector<Node> nodes_;
  const Listener listener_;
  const RaftTypeListener on_type_;
  const RaftProtocol* protocol_ = nullptr;
  std::map<int, std::pair<std::uint16_t, int>> listeners_{};  // By node: port and channel.
  std::uint64_t connections_ = 0;
  TcpStreams streams_;
};

}  // namespace clew
