#include "harness/run/message_watch.h"

#include <mutex>

#include "harness/raft/raft_traffic.h"

namespace clew {
namespace {

// As in message_kinds(); null if no trigger names it.
const char* trigger_name(RaftMessage::Kind kind) {
  switch (kind) {
    case RaftMessage::Kind::vote_request: return "vote-request";
    case RaftMessage::Kind::vote: return "vote";
    case RaftMessage::Kind::append: return "append";
    case RaftMessage::Kind::heartbeat: return "heartbeat";
    case RaftMessage::Kind::ack: return "append-ack";
    default: return nullptr;
  }
}

}  // namespace

struct MessageWatch::Shared {
  explicit Shared(Cluster& cluster)
      : nodes(cluster.nodes().begin(), cluster.nodes().end()),
        streams(dynamic_cast<TapsStreams&>(cluster)),
        traffic(nodes, [this](const RaftProtocol& /*protocol*/, const RaftMessage& message) {
          if (const char* name = trigger_name(message.kind))
            report(message.from_node, name, message.seen);
        }) {}

  struct Reader final : ConnectionReader {
    Reader(std::shared_ptr<Shared> of, const Flow& its_flow, Nanos opened)
        : shared(std::move(of)), flow(its_flow), decoder(shared->traffic.open(flow, opened)) {}

    bool read(bool from_client, std::string_view bytes, Nanos now) override {
      const int sender = from_client ? std::get<0>(flow) : std::get<1>(flow);
      shared->report(shared->nodes.at(static_cast<std::size_t>(sender - 1)).name, "any", now);
      try {
        if (decoder && !decoder->read(from_client, bytes, now)) decoder.reset();
      } catch (const std::exception&) { decoder.reset(); }  // Its writes still count.
      return true;
    }

    const std::shared_ptr<Shared> shared;
    const Flow flow;
    std::unique_ptr<ConnectionReader> decoder;
  };

  void report(const std::string& node, const char* message, Nanos time) {
    const std::lock_guard lock(mutex);
    if (events == nullptr) return;
    events->sent(node, message, Deadline(time) - zero);
    set_pace();
  }

  // With the mutex held.
  void set_pace() {
    const bool is_awaited = events != nullptr && events->awaits_message();
    if (std::exchange(is_prompt, is_awaited) != is_awaited) streams.tap_promptly(is_awaited);
  }

  const std::vector<Node> nodes;
  TapsStreams& streams;
  RaftTraffic traffic;  // The cluster calls one reader at a time.
  std::mutex mutex;     // Guards all below.
  Events* events = nullptr;
  Deadline zero{};
  bool is_prompt = false;
};

MessageWatch::MessageWatch(Cluster& cluster) : shared_(std::make_shared<Shared>(cluster)) {
  shared_->streams.tap_streams(
      [shared = shared_](const Flow& flow, Nanos opened) {
        return std::make_unique<Shared::Reader>(shared, flow, opened);
      },
      [](const std::string& /*why*/) {});  // A fault that waits in vain reports that itself.
}

std::shared_ptr<void> MessageWatch::report_to(Events& events, Deadline zero) {
  const auto connect = [shared = shared_, zero](Events* to) {
    const std::lock_guard lock(shared->mutex);
    shared->events = to;
    shared->zero = zero;
    shared->set_pace();
  };
  events.on_arming([shared = shared_] {
    const std::lock_guard lock(shared->mutex);
    shared->set_pace();
  });
  connect(&events);
  return {nullptr, [connect](void* /*nothing*/) { connect(nullptr); }};
}

}  // namespace clew
