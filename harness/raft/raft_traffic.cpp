#include "harness/raft/raft_traffic.h"

#include <arpa/inet.h>

#include "harness/error.h"

namespace clew {

// Hands a connection to the decoder that its first bytes suggest.
class RaftTraffic::Recognizer final : public ConnectionReader {
 public:
  Recognizer(RaftTraffic& traffic, Flow flow, Nanos opened)
      : traffic_(traffic), flow_(std::move(flow)), opened_(opened) {}

  bool read(bool from_client, std::string_view bytes, Nanos now) override try {
    now_ = now;
    if (decoder_) return decoder_->read(from_client, bytes, now);
    if (!from_client) return false;
    greeting_ += bytes;
    if (greeting_.size() < RaftProtocol::greeting_size) return true;
    for (const RaftProtocol* protocol : {&etcd_raft_protocol, &hashicorp_raft_protocol}) {
      if (!protocol->may_begin(greeting_)) continue;
      decoder_ = protocol->decode(connection_for(*protocol));
      return decoder_->read(true, std::exchange(greeting_, {}), now);
    }
    return false;
  } catch (const std::exception&) {
    // Other protocols may begin alike.
    if (is_raft_ || traffic_.is_to_raft_port(flow_)) throw;
    return false;
  }

 private:
  RaftConnection connection_for(const RaftProtocol& protocol) {
    const Node& client = traffic_.node(std::get<0>(flow_));
    const Node& server = traffic_.node(std::get<1>(flow_));
    return {.client_address = ::inet_addr(client.address.c_str()),
            .server_address = ::inet_addr(server.address.c_str()),
            .id = ++traffic_.connections_,
            .opened = opened_,
            .on_raft =
                [this, &protocol](int channel) {
                  is_raft_ = true;
                  traffic_.note_listener(protocol, flow_, channel);
                },
            .on_message =
                [this, &protocol, &client, &server](RaftMessage& message, bool from_client) {
                  message.from_node = (from_client ? client : server).name;
                  message.to_node = (from_client ? server : client).name;
                  message.seen = now_;
                  traffic_.listener_(protocol, message);
                },
            .on_type = traffic_.on_type_};
  }

  RaftTraffic& traffic_;
  const Flow flow_;
  const Nanos opened_;
  Nanos now_{};
  std::string greeting_{};
  std::unique_ptr<ConnectionReader> decoder_{};
  bool is_raft_ = false;
};

RaftTraffic::RaftTraffic(std::span<const Node> nodes, Listener listener, RaftTypeListener on_type)
    : nodes_(nodes.begin(), nodes.end()),
      listener_(std::move(listener)),
      on_type_(std::move(on_type)),
      streams_([this](const Flow& flow, Nanos now) { return open(flow, now); }) {}

std::unique_ptr<ConnectionReader> RaftTraffic::open(const Flow& flow, Nanos now) {
  return std::make_unique<Recognizer>(*this, flow, now);
}

void RaftTraffic::see(int from, int to, std::span<const char> frame, Nanos now) {
  streams_.see(from, to, frame, now);
}

void RaftTraffic::note_listener(const RaftProtocol& protocol, const Flow& flow, int channel) {
  const std::pair listener(std::get<3>(flow), channel);
  if (protocol_ == nullptr) protocol_ = &protocol;
  if (protocol_ != &protocol ||
      listeners_.try_emplace(std::get<1>(flow), listener).first->second != listener)
    throw HarnessError("a node is a member of several Raft groups");
}

bool RaftTraffic::is_to_raft_port(const Flow& flow) const {
  const auto listener = listeners_.find(std::get<1>(flow));
  // With a channel, the port serves other protocols too.
  return listener != listeners_.end() && listener->second == std::pair(std::get<3>(flow), 0);
}

}  // namespace clew
