#include "harness/node/links/packet_queue.h"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink_queue.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "harness/error.h"
#include "harness/node/links/netfilter.h"

namespace clew {
namespace {

constexpr std::uint32_t most_waiting = 1 << 16;     // Packets, in the kernel.
constexpr int most_unread = 32 << 20;               // Bytes, on their way to us.
constexpr std::uint32_t whole_packet = 0xffff - 4;  // The most that an attribute holds.
constexpr int packets_per_turn = 64;
constexpr std::size_t number_size = 4;

std::size_t lanes_for(const std::vector<Peer>& peers) {
  int last = 0;
  for (const auto& [id, address] : peers) last = std::max(last, id);
  return 2 * static_cast<std::size_t>(last + 1);
}

bool is_packet_v6(std::string_view packet) { return !packet.empty() && packet[0] >> 4 == 6; }

// The sender's address, or the receiver's.
std::string address_in(std::string_view packet, bool sender) {
  const bool v6 = is_packet_v6(packet);
  const std::size_t first = v6 ? 8 : 12, size = v6 ? 16 : 4;
  const std::size_t at = sender ? first : first + size;
  return packet.size() < at + size ? "" : std::string(packet.substr(at, size));
}

Fd open_for_doubles(int family) {
  Fd socket(::socket(family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW));
  const std::uint32_t mark = PacketFilter::untouched;
  if (socket) ::setsockopt(socket.get(), SOL_SOCKET, SO_MARK, &mark, sizeof mark);
  return socket;
}

}  // namespace

PacketQueue::PacketQueue(const std::vector<Peer>& peers, std::uint64_t seed)
    : socket_(netfilter::connect()),
      wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      doubles_{open_for_doubles(AF_INET), open_for_doubles(AF_INET6)},
      lanes_(lanes_for(peers), number_size, Rng(seed), *this),
      buffer_(1 << 17) {
  for (const auto& [id, address] : peers) peers_[netfilter::address_bytes(address)] = id;
  bind();
  thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

PacketQueue::~PacketQueue() {
  thread_.request_stop();
  wake();
  thread_.join();
  receive_all();
  for (const auto& [address, id] : peers_)
    for (const bool in : {true, false}) lanes_.set(lane(id, in), {});
}

// An errno, or 0.
int PacketQueue::configure(const std::string& attributes) {
  const std::string ask = netfilter::message(NFNL_SUBSYS_QUEUE << 8 | NFQNL_MSG_CONFIG, NLM_F_ACK,
                                             AF_UNSPEC, number_, attributes);
  if (::send(socket_.get(), ask.data(), ask.size(), 0) < 0) return errno;
  int error = -1;
  while (error < 0) {
    const ssize_t got = ::recv(socket_.get(), buffer_.data(), buffer_.size(), 0);
    if (got < 0 && errno != EINTR) return errno;
    netlink::each_message({buffer_.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0))},
                          [&](const nlmsghdr& head, std::string_view content) {
                            if (head.nlmsg_type == NLMSG_ERROR) error = netlink::error_of(content);
                            return true;
                          });
  }
  return error;
}

void PacketQueue::bind() {
  using netlink::attribute, netfilter::be, netlink::raw;
  const nfqnl_msg_config_cmd take{.command = NFQNL_CFG_CMD_BIND, ._pad = 0, .pf = 0};
  int error = 0;
  number_ = static_cast<std::uint16_t>(20000 + ::getpid() % 20000);
  for (int tried = 0; tried < 100; ++tried, ++number_) {
    error = configure(attribute(NFQA_CFG_CMD, raw(take)));
    if (error != EBUSY && error != EPERM) break;  // Somebody else has it.
  }
  if (error == 0)
    error = configure(attribute(NFQA_CFG_PARAMS, be(whole_packet) + char{NFQNL_COPY_PACKET}) +
                      attribute(NFQA_CFG_QUEUE_MAXLEN, be(most_waiting)));
  if (error != 0) throw EnvironmentError(errno_text("nfqueue: keep packets", error));
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVBUFFORCE, &most_unread, sizeof most_unread);
  const int yes = 1;
  ::setsockopt(socket_.get(), SOL_NETLINK, NETLINK_NO_ENOBUFS, &yes, sizeof yes);
}

void PacketQueue::wake() const {
  const std::uint64_t one = 1;
  [[maybe_unused]] const auto written = ::write(wake_.get(), &one, sizeof one);
}

void PacketQueue::set(int peer, bool in, const Link& link) {
  {
    const std::lock_guard lock(mutex_);
    receive_all();  // What came before is treated as before.
    lanes_.set(lane(peer, in), link);
  }
  wake();
}

std::uint64_t PacketQueue::let_go(int peer, bool in, std::uint64_t packets) {
  const std::lock_guard lock(mutex_);
  return lanes_.let_go(lane(peer, in), packets);
}

void PacketQueue::run(const std::stop_token& stop) {
  ::setpriority(PRIO_PROCESS, 0, -10);  // Busy servers must not look like a slow network.
  std::array<pollfd, 2> waiting{pollfd{socket_.get(), POLLIN, 0}, pollfd{wake_.get(), POLLIN, 0}};
  while (!stop.stop_requested()) {
    Nanos wait = std::chrono::seconds(1);
    {
      const std::lock_guard lock(mutex_);
      if (const auto next = lanes_.next()) wait = std::min(wait, left(*next));
    }
    const timespec patience{.tv_sec = wait.count() / 1'000'000'000,
                            .tv_nsec = wait.count() % 1'000'000'000};
    ::ppoll(waiting.data(), waiting.size(), &patience, nullptr);
    std::uint64_t woken = 0;
    if (waiting[1].revents != 0) [[maybe_unused]]
      const auto got = ::read(wake_.get(), &woken, sizeof woken);
    const std::lock_guard lock(mutex_);
    receive();
    lanes_.deliver_due();
  }
}

void PacketQueue::receive_all() {
  for (int turn = 0; turn < 64 && receive(); ++turn) {}
}

// Whether there may be more.
bool PacketQueue::receive() {
  for (int i = 0; i < packets_per_turn; ++i) {
    const ssize_t got = ::recv(socket_.get(), buffer_.data(), buffer_.size(), MSG_DONTWAIT);
    if (got <= 0) return false;
    netlink::each_message({buffer_.data(), static_cast<std::size_t>(got)},
                          [this](const nlmsghdr& head, std::string_view content) {
                            if (head.nlmsg_type == (NFNL_SUBSYS_QUEUE << 8 | NFQNL_MSG_PACKET) &&
                                content.size() > sizeof(nfgenmsg))
                              take(content.substr(sizeof(nfgenmsg)));
                            return true;
                          });
  }
  return true;
}

void PacketQueue::take(std::string_view attributes) {
  nfqnl_msg_packet_hdr head{};
  std::string_view packet;
  netlink::each_attribute(attributes, [&](int type, std::string_view value) {
    if (type == NFQA_PACKET_HDR && value.size() >= sizeof head)
      std::memcpy(&head, value.data(), sizeof head);
    if (type == NFQA_PAYLOAD) packet = value;
  });
  const bool in = head.hook != NF_INET_LOCAL_OUT;
  const auto peer = peers_.find(address_in(packet, in));
  waiting_[head.packet_id] = std::hash<std::string_view>{}(packet);
  std::vector<char> frame(number_size + packet.size());
  std::memcpy(frame.data(), &head.packet_id, number_size);
  std::copy(packet.begin(), packet.end(), frame.begin() + number_size);
  if (peer == peers_.end()) {
    deliver(0, frame);
  } else {
    lanes_.enter(lane(peer->second, in), frame);
  }
}

// What the kernel has let go already comes a second time.
bool PacketQueue::deliver(std::size_t /*lane*/, std::span<const char> frame) {
  std::uint32_t number = 0;
  std::memcpy(&number, frame.data(), number_size);
  const std::span<const char> packet = frame.subspan(number_size);
  const auto original = waiting_.extract(number);
  if (original.empty()) return send_double(packet);
  // In a user namespace the kernel may drop a packet whose verdict has a payload.
  const bool has_changed =
      original.mapped() != std::hash<std::string_view>{}({packet.data(), packet.size()});
  std::string verdict =
      netlink::attribute(NFQA_VERDICT_HDR, netfilter::be(NF_ACCEPT) + netlink::raw(number));
  if (has_changed && packet.size() < whole_packet)  // Else there may be more of it.
    verdict += netlink::attribute(NFQA_PAYLOAD, {packet.begin(), packet.end()});
  const std::string all = netfilter::message(NFNL_SUBSYS_QUEUE << 8 | NFQNL_MSG_VERDICT, 0,
                                             AF_UNSPEC, number_, verdict);
  return ::send(socket_.get(), all.data(), all.size(), 0) >= 0;
}

void PacketQueue::lose(std::size_t /*lane*/, std::span<const char> frame) {
  std::uint32_t number = 0;
  std::memcpy(&number, frame.data(), number_size);
  if (waiting_.erase(number) == 0) return;
  const std::string all = netfilter::message(
      NFNL_SUBSYS_QUEUE << 8 | NFQNL_MSG_VERDICT, 0, AF_UNSPEC, number_,
      netlink::attribute(NFQA_VERDICT_HDR, netfilter::be(NF_DROP) + netlink::raw(number)));
  ::send(socket_.get(), all.data(), all.size(), 0);
}

bool PacketQueue::send_double(std::span<const char> packet) const {
  const std::string_view bytes(packet.data(), packet.size());
  const bool v6 = is_packet_v6(bytes);
  const std::string to = address_in(bytes, false);
  sockaddr_in6 there6{};
  sockaddr_in there4{};
  there6.sin6_family = AF_INET6;
  there4.sin_family = AF_INET;
  if (v6) {
    std::memcpy(&there6.sin6_addr, to.data(), to.size());
  } else {
    std::memcpy(&there4.sin_addr, to.data(), to.size());
  }
  const sockaddr* there =
      v6 ? reinterpret_cast<const sockaddr*>(&there6) : reinterpret_cast<const sockaddr*>(&there4);
  return ::sendto(doubles_[v6 ? 1 : 0].get(), packet.data(), packet.size(), 0, there,
                  v6 ? sizeof there6 : sizeof there4) >= 0;
}

std::string why_packets_cannot_be_queued() try {
  const std::vector<Peer> peers{{.id = 0, .address = "192.0.2.1"}};
  const PacketQueue queue(peers, 0);
  PacketFilter tried(peers, {22}, queue.number(), "_try");
  tried.set({}, {.in = {0}});
  return {};
} catch (const EnvironmentError& e) { return e.what(); }

}  // namespace clew
