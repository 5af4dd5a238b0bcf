#include "harness/lab/tcp_streams.h"

#include <arpa/inet.h>

#include "harness/error.h"

namespace clew {
namespace {

constexpr std::size_t most_tcp_connections = 50'000;
constexpr std::size_t most_early_bytes = std::size_t{32} << 20U;  // More than a TCP window.
// A reset may also be the response to a stray segment, after which the connection goes on.
constexpr Nanos closed_linger = std::chrono::seconds(3);

}  // namespace

bool TcpStreams::Connection::is_closed() const {
  const auto is_done = [](const Direction& it) { return it.has_ended && it.early.empty(); };
  return from_client.has_reset || from_server.has_reset ||
         (is_done(from_client) && is_done(from_server));
}

void TcpStreams::see(int from, int to, std::span<const char> frame, Nanos now) {
  SegmentHeaders headers;
  if (!headers.read(frame)) return;
  const tcphdr& tcp = headers.tcp;
  const std::uint32_t sequence = ntohl(tcp.seq);
  const Flow flow{from, to, ntohs(tcp.source), ntohs(tcp.dest)};
  const Flow back{to, from, ntohs(tcp.dest), ntohs(tcp.source)};
  if (tcp.syn != 0) {
    if (tcp.ack == 0) return;  // The server's response has all that is needed.
    connections_.erase(flow);
    return open(back, ntohl(tcp.ack_seq), sequence + 1, now);
  }
  auto found = connections_.find(flow);
  const bool from_client = found != connections_.end();
  if (!from_client) found = connections_.find(back);
  if (found == connections_.end()) return;

  Connection& connection = found->second;
  Direction& direction = from_client ? connection.from_client : connection.from_server;
  connection.last_frame = now;
  direction.has_reset = tcp.rst != 0;
  direction.has_ended = direction.has_ended || tcp.fin != 0;
  const std::string_view data = headers.data_in(frame);
  if (data.empty() || tcp.rst != 0) return;
  if (!deliver(connection, from_client, sequence, data)) connections_.erase(found);
}

void TcpStreams::open(const Flow& flow, std::uint32_t client_first, std::uint32_t server_first,
                      Nanos now) {
  if (now >= next_sweep_) {
    next_sweep_ = now + closed_linger;
    std::erase_if(connections_, [&](const auto& each) {
      return each.second.is_closed() && now - each.second.last_frame > closed_linger;
    });
  }
  if (connections_.size() >= most_tcp_connections)
    throw HarnessError("the nodes have over 50,000 connections to each other");
  Connection& connection = connections_[flow];
  if (!connection.reader || connection.from_server.first != server_first)
    connection = {.reader = open_(flow, now),
                  .from_client = {.first = client_first},
                  .from_server = {.first = server_first}};
  connection.last_frame = now;
}

bool TcpStreams::deliver(Connection& connection, bool from_client, std::uint32_t sequence,
                         std::string_view data) {
  Direction& it = from_client ? connection.from_client : connection.from_server;
  // Sequence numbers wrap around.
  const auto ahead =
      static_cast<std::int32_t>(sequence - it.first - static_cast<std::uint32_t>(it.delivered));
  if (ahead > 0) {
    // No sender gets that far ahead, so it is of an earlier connection between these ports.
    if (static_cast<std::size_t>(ahead) > most_early_bytes) return true;
    std::string& kept = it.early[it.delivered + static_cast<std::uint64_t>(ahead)];
    if (kept.size() >= data.size()) return true;
    it.early_bytes += data.size() - kept.size();
    kept = data;
    if (it.early_bytes > 2 * most_early_bytes) throw HarnessError("a TCP segment never arrived");
    return true;
  }
  const auto pass_on = [&](std::string_view bytes, std::uint64_t known) {
    if (known >= bytes.size()) return true;
    it.delivered += bytes.size() - known;
    return connection.reader->read(from_client, bytes.substr(known), connection.last_frame);
  };
  bool wanted = pass_on(data, static_cast<std::uint64_t>(-std::int64_t{ahead}));
  while (wanted && !it.early.empty() && it.early.begin()->first <= it.delivered) {
    const auto next = it.early.extract(it.early.begin());
    it.early_bytes -= next.mapped().size();
    wanted = pass_on(next.mapped(), it.delivered - next.key());
  }
  return wanted;
}

}  // namespace clew
