#include "harness/node/links/packet_filter.h"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/xt_NFQUEUE.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>

#include "harness/error.h"
#include "harness/node/links/netfilter.h"
#include "harness/util/check.h"

namespace clew {
namespace {

using netfilter::be;
using netlink::attribute;
using netlink::each_attribute;
using netlink::nest;
using netlink::text;

std::string nft(int type, int flags, const std::string& content) {
  return netfilter::message(NFNL_SUBSYS_NFTABLES << 8 | type, flags, NFPROTO_INET, 0, content);
}

// ---- Rules, as lists of what the kernel does with a packet.

std::string step(const char* name, const std::string& how) {
  return nest(NFTA_LIST_ELEM, attribute(NFTA_EXPR_NAME, text(name)) + nest(NFTA_EXPR_DATA, how));
}
std::string load_meta(std::uint32_t key) {
  return step("meta", attribute(NFTA_META_DREG, be(NFT_REG_1)) + attribute(NFTA_META_KEY, be(key)));
}
std::string load_bytes(std::uint32_t base, std::uint32_t offset, std::uint32_t length) {
  return step("payload", attribute(NFTA_PAYLOAD_DREG, be(NFT_REG_1)) +
                             attribute(NFTA_PAYLOAD_BASE, be(base)) +
                             attribute(NFTA_PAYLOAD_OFFSET, be(offset)) +
                             attribute(NFTA_PAYLOAD_LEN, be(length)));
}
std::string compare(std::uint32_t how, const std::string& value) {
  return step("cmp", attribute(NFTA_CMP_SREG, be(NFT_REG_1)) + attribute(NFTA_CMP_OP, be(how)) +
                         nest(NFTA_CMP_DATA, attribute(NFTA_DATA_VALUE, value)));
}
std::string equals(const std::string& value) { return compare(NFT_CMP_EQ, value); }
std::string is_in(const std::string& set) {
  return step("lookup",
              attribute(NFTA_LOOKUP_SET, text(set)) + attribute(NFTA_LOOKUP_SREG, be(NFT_REG_1)));
}
std::string count() { return step("counter", ""); }
std::string verdict(std::uint32_t code) {
  return step("immediate",
              attribute(NFTA_IMMEDIATE_DREG, be(NFT_REG_VERDICT)) +
                  nest(NFTA_IMMEDIATE_DATA,
                       nest(NFTA_DATA_VERDICT, attribute(NFTA_VERDICT_CODE, be(code)))));
}

// Whoever listens to that queue says what becomes of the packet; if nobody does, it passes. Kernels
// have an expression of their own for it, or that of iptables.
std::string to_queue(std::uint16_t number, bool own) {
  if (own)
    return step("queue", attribute(NFTA_QUEUE_NUM, netfilter::be16(number)) +
                             attribute(NFTA_QUEUE_TOTAL, netfilter::be16(1)) +
                             attribute(NFTA_QUEUE_FLAGS, netfilter::be16(NFT_QUEUE_FLAG_BYPASS)));
  const xt_NFQ_info_v3 info{.queuenum = number, .queues_total = 1, .flags = NFQ_FLAG_BYPASS};
  std::string padded = netlink::raw(info);
  padded.resize((padded.size() + 7) & ~std::size_t{7});  // As XT_ALIGN() does.
  return step("target", attribute(NFTA_TARGET_NAME, text("NFQUEUE")) +
                            attribute(NFTA_TARGET_REV, be(3)) +
                            attribute(NFTA_TARGET_INFO, padded));
}

// What `nft list ruleset` shows behind a rule, and by which we know it again.
std::string comment(const std::string& words) {
  const std::string content = text(words);
  return std::string{'\0', static_cast<char>(content.size())} + content;
}

constexpr const char* in_chain = "in";
constexpr const char* out_chain = "out";

std::string rule(const std::string& table, const char* chain, const std::string& steps,
                 const std::string& words) {
  return nft(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND,
             attribute(NFTA_RULE_TABLE, text(table)) + attribute(NFTA_RULE_CHAIN, text(chain)) +
                 nest(NFTA_RULE_EXPRESSIONS, steps) +
                 attribute(NFTA_RULE_USERDATA, comment(words)));
}

std::string chain(const std::string& table, const char* name, std::uint32_t hook) {
  constexpr int before_connection_tracking = -310;
  return nft(NFT_MSG_NEWCHAIN, NLM_F_CREATE,
             attribute(NFTA_CHAIN_TABLE, text(table)) + attribute(NFTA_CHAIN_NAME, text(name)) +
                 nest(NFTA_CHAIN_HOOK,
                      attribute(NFTA_HOOK_HOOKNUM, be(hook)) +
                          attribute(NFTA_HOOK_PRIORITY,
                                    be(static_cast<std::uint32_t>(before_connection_tracking)))) +
                 attribute(NFTA_CHAIN_TYPE, text("filter")));
}

// Whose packets of a chain are dropped, or queued.
std::string set_name(const char* chain_name, const char* fate, bool v6) {
  return std::string(chain_name) + "_" + fate + (v6 ? "6" : "4");
}
constexpr const char* cut_off = "cut";
constexpr const char* held_up = "late";

// Of addresses; what is in it leaves it by itself.
std::string address_set(const std::string& table, const std::string& name, bool v6,
                        std::uint32_t id) {
  const std::uint64_t ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(PacketFilter::lease).count();
  return nft(NFT_MSG_NEWSET, NLM_F_CREATE,
             attribute(NFTA_SET_TABLE, text(table)) + attribute(NFTA_SET_NAME, text(name)) +
                 attribute(NFTA_SET_FLAGS, be(NFT_SET_TIMEOUT)) +
                 attribute(NFTA_SET_KEY_TYPE, be(v6 ? 8 : 7)) +  // As nft calls them: ipv6_addr.
                 attribute(NFTA_SET_KEY_LEN, be(v6 ? 16 : 4)) + attribute(NFTA_SET_ID, be(id)) +
                 attribute(NFTA_SET_TIMEOUT, be(static_cast<std::uint32_t>(ms >> 32)) +
                                                 be(static_cast<std::uint32_t>(ms))));
}

bool is_v6(const std::string& address) { return address.find(':') != std::string::npos; }

// The sender of what comes in, the receiver of what goes out, loaded if it is `address`.
std::string from_or_to(const std::string& address, bool in) {
  const bool v6 = is_v6(address);
  const std::uint32_t first = v6 ? 8 : 12;
  return load_meta(NFT_META_NFPROTO) + equals(std::string(1, v6 ? NFPROTO_IPV6 : NFPROTO_IPV4)) +
         load_bytes(NFT_PAYLOAD_NETWORK_HEADER, in ? first : first + (v6 ? 16 : 4), v6 ? 16 : 4) +
         equals(netfilter::address_bytes(address));
}

// What IPv6 has for ARP, which no rule sees: without it a link that is cut one way would soon be
// cut both ways.
std::string is_neighbour_discovery() {
  constexpr char first = '\x85', last = '\x89';  // Types 133 to 137; RFC 4861, 4.
  return load_meta(NFT_META_L4PROTO) + equals(std::string(1, IPPROTO_ICMPV6)) +
         load_bytes(NFT_PAYLOAD_TRANSPORT_HEADER, 0, 1) +
         compare(NFT_CMP_GTE, std::string(1, first)) + compare(NFT_CMP_LTE, std::string(1, last));
}

// `queue`: the step that queues a packet, or empty.
std::string rules(const std::string& table, const char* chain_name, const std::vector<Peer>& peers,
                  const std::vector<std::uint16_t>& spared, const std::string& queue) {
  std::string all;
  const std::string tcp = load_meta(NFT_META_L4PROTO) + equals(std::string(1, IPPROTO_TCP));
  for (const std::uint16_t port : spared)
    for (const std::uint32_t side : {0U, 2U})  // Source, destination.
      all += rule(table, chain_name,
                  tcp + load_bytes(NFT_PAYLOAD_TRANSPORT_HEADER, side, 2) +
                      equals(netfilter::be16(port)) + verdict(NF_ACCEPT),
                  "clew itself");
  all += rule(
      table, chain_name,
      load_meta(NFT_META_MARK) + equals(netlink::raw(PacketFilter::untouched)) + verdict(NF_ACCEPT),
      "doubles");
  all += rule(table, chain_name, is_neighbour_discovery() + verdict(NF_ACCEPT), "neighbours");
  const bool in = chain_name == in_chain;
  for (const auto& [id, address] : peers) {
    if (!in && id != 0) continue;  // Those have agents, which count and drop what comes in.
    const std::string its = from_or_to(address, in);
    const bool v6 = is_v6(address);
    all += rule(table, chain_name,
                its + is_in(set_name(chain_name, cut_off, v6)) + count() + verdict(NF_DROP),
                "drop " + std::to_string(id));
    if (!queue.empty())
      all +=
          rule(table, chain_name, its + is_in(set_name(chain_name, held_up, v6)) + count() + queue,
               "late " + std::to_string(id));
    all += rule(table, chain_name, its + count(), "pass " + std::to_string(id));
  }
  return all;
}

struct Counted {
  std::string words{};  // The rule's comment.
  std::uint64_t packets = 0;
};

std::uint64_t packets_of(std::string_view counter) {
  std::uint64_t packets = 0;
  each_attribute(counter, [&](int type, std::string_view value) {
    if (type != NFTA_COUNTER_PACKETS || value.size() != 8) return;
    for (const char byte : value) packets = packets << 8 | static_cast<unsigned char>(byte);
  });
  return packets;
}

// One rule, as the kernel lists it.
Counted read_rule(std::string_view attributes) {
  Counted out;
  each_attribute(attributes, [&](int type, std::string_view value) {
    if (type == NFTA_RULE_USERDATA && value.size() > 3)
      out.words = value.substr(2, value.size() - 3);
    if (type != NFTA_RULE_EXPRESSIONS) return;
    each_attribute(value, [&](int /*element*/, std::string_view expression) {
      std::string_view name, how;
      each_attribute(expression, [&](int part, std::string_view content) {
        if (part == NFTA_EXPR_NAME) name = content;
        if (part == NFTA_EXPR_DATA) how = content;
      });
      if (name.starts_with("counter")) out.packets = packets_of(how);
    });
  });
  return out;
}

// Calls `see(head, content)` for each message until it returns false.
template <class See>
void receive(const Fd& socket, const std::string& what, const See& see) {
  std::vector<char> buffer(1 << 16);
  while (true) {
    const ssize_t got = ::recv(socket.get(), buffer.data(), buffer.size(), 0);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) throw EnvironmentError(errno_text("nftables: " + what, errno));
    if (!netlink::each_message({buffer.data(), static_cast<std::size_t>(got)}, see)) return;
  }
}

// One transaction: all of it is in force when this returns, or nothing.
void transact(const Fd& socket, std::uint32_t& sequence, const std::string& batch,
              const std::string& what) {
  const auto mark = [](int type) {
    return netfilter::message(type, 0, AF_UNSPEC, NFNL_SUBSYS_NFTABLES, "");
  };
  std::string all = mark(NFNL_MSG_BATCH_BEGIN) + batch + mark(NFNL_MSG_BATCH_END);
  // Each is numbered; the last one before the end is to be confirmed.
  const std::uint32_t begin = sequence + 1;
  std::size_t last = 0;
  for (std::size_t at = 0, before = 0; at < all.size();) {
    nlmsghdr head{};
    std::memcpy(&head, &all[at], sizeof head);
    head.nlmsg_seq = ++sequence;
    std::memcpy(&all[at], &head, sizeof head);
    last = before;
    before = at;
    at += head.nlmsg_len;
  }
  nlmsghdr confirmed{};
  std::memcpy(&confirmed, &all[last], sizeof confirmed);
  confirmed.nlmsg_flags |= NLM_F_ACK;
  std::memcpy(&all[last], &confirmed, sizeof confirmed);
  if (::send(socket.get(), all.data(), all.size(), 0) < 0)
    throw EnvironmentError(errno_text("nftables: " + what, errno));
  int error = 0;
  receive(socket, what, [&](const nlmsghdr& head, std::string_view content) {
    if (head.nlmsg_type != NLMSG_ERROR || head.nlmsg_seq < begin) return true;
    if (error == 0) error = netlink::error_of(content);
    return head.nlmsg_seq != confirmed.nlmsg_seq && head.nlmsg_seq != begin;
  });
  if (error != 0) throw EnvironmentError(errno_text("nftables: " + what, error));
}

}  // namespace

PacketFilter::PacketFilter(std::vector<Peer> peers, const std::vector<std::uint16_t>& spared,
                           std::optional<std::uint16_t> queue, const std::string& suffix)
    : peers_(std::move(peers)),
      table_("clew_" + std::to_string(::getpid()) + suffix),
      queues_(queue.has_value()),
      socket_(netfilter::connect()) {
  if (!queue) {
    make_table(spared, "");
    return;
  }
  try {
    make_table(spared, to_queue(*queue, true));
  } catch (const EnvironmentError&) { make_table(spared, to_queue(*queue, false)); }
}

void PacketFilter::make_table(const std::vector<std::uint16_t>& spared, const std::string& queue) {
  std::string batch = nft(NFT_MSG_NEWTABLE, NLM_F_CREATE,
                          attribute(NFTA_TABLE_NAME, text(table_)) +
                              attribute(NFTA_TABLE_FLAGS, be(NFT_TABLE_F_OWNER)));
  std::uint32_t id = 0;
  for (const char* each : {in_chain, out_chain})
    for (const char* fate : {cut_off, held_up})
      for (const bool v6 : {false, true})
        batch += address_set(table_, set_name(each, fate, v6), v6, ++id);
  batch +=
      chain(table_, in_chain, NF_INET_PRE_ROUTING) + chain(table_, out_chain, NF_INET_LOCAL_OUT);
  for (const char* each : {in_chain, out_chain})
    batch += rules(table_, each, peers_, spared, queue);
  send(batch, queue.empty() ? "make a table" : "make a table that queues packets");
}

PacketFilter::~PacketFilter() {
  try {
    send(nft(NFT_MSG_DELTABLE, 0, attribute(NFTA_TABLE_NAME, text(table_))), "remove a table");
  } catch (const EnvironmentError&) {}  // Then it goes with the socket.
}

void PacketFilter::set(const Who& cut, const Who& queued) {
  CLEW_CHECK(queues_ || queued == Who{});
  const std::lock_guard lock(mutex_);
  cut_ = cut;
  queued_ = queued;
  put_in_force();
}

void PacketFilter::renew() {
  const std::lock_guard lock(mutex_);
  if (cut_ != Who{} || queued_ != Who{}) put_in_force();
}

void PacketFilter::fill(const std::string& set, const std::vector<int>& ids, bool v6,
                        std::string& batch) {
  const std::string head = attribute(NFTA_SET_ELEM_LIST_TABLE, text(table_)) +
                           attribute(NFTA_SET_ELEM_LIST_SET, text(set));
  batch += nft(NFT_MSG_DELSETELEM, 0, head);  // All that are there.
  std::string elements;
  for (const auto& [id, address] : peers_)
    if (is_v6(address) == v6 && std::find(ids.begin(), ids.end(), id) != ids.end())
      elements += nest(
          NFTA_LIST_ELEM,
          nest(NFTA_SET_ELEM_KEY, attribute(NFTA_DATA_VALUE, netfilter::address_bytes(address))));
  if (!elements.empty())
    batch +=
        nft(NFT_MSG_NEWSETELEM, NLM_F_CREATE, head + nest(NFTA_SET_ELEM_LIST_ELEMENTS, elements));
}

void PacketFilter::put_in_force() {
  std::string batch;
  for (const bool v6 : {false, true}) {
    fill(set_name(in_chain, cut_off, v6), cut_.in, v6, batch);
    fill(set_name(out_chain, cut_off, v6), cut_.out, v6, batch);
    fill(set_name(in_chain, held_up, v6), queued_.in, v6, batch);
    fill(set_name(out_chain, held_up, v6), queued_.out, v6, batch);
  }
  send(batch, "cut links");
}

void PacketFilter::send(const std::string& batch, const std::string& what) {
  transact(socket_, sequence_, batch, what);
}

std::map<int, PacketFilter::Count> PacketFilter::counts() {
  const std::lock_guard lock(mutex_);
  std::map<int, Count> counts;
  for (const char* each : {in_chain, out_chain}) {
    std::string ask =
        nft(NFT_MSG_GETRULE, NLM_F_DUMP,
            attribute(NFTA_RULE_TABLE, text(table_)) + attribute(NFTA_RULE_CHAIN, text(each)));
    nlmsghdr own{};
    std::memcpy(&own, ask.data(), sizeof own);
    own.nlmsg_seq = ++sequence_;
    std::memcpy(ask.data(), &own, sizeof own);
    if (::send(socket_.get(), ask.data(), ask.size(), 0) < 0)
      throw EnvironmentError(errno_text("nftables: count packets", errno));
    receive(socket_, "count packets", [&](const nlmsghdr& head, std::string_view content) {
      if (head.nlmsg_seq != own.nlmsg_seq) return true;
      if (head.nlmsg_type == NLMSG_DONE) return false;
      if (head.nlmsg_type == NLMSG_ERROR)
        throw EnvironmentError(errno_text("nftables: count packets", netlink::error_of(content)));
      if (content.size() < sizeof(nfgenmsg)) return true;
      const auto [words, packets] = read_rule(content.substr(sizeof(nfgenmsg)));
      const auto fate = words.starts_with("pass ")   ? &Fates::passed
                        : words.starts_with("drop ") ? &Fates::dropped
                        : words.starts_with("late ") ? &Fates::queued
                                                     : nullptr;
      if (fate == nullptr) return true;
      Count& count = counts[std::atoi(words.c_str() + 5)];
      Fates& fates = each == in_chain ? count.in : count.out;
      fates.*fate += packets;
      return true;
    });
  }
  return counts;
}

std::string why_packets_cannot_be_filtered() try {
  PacketFilter tried({{.id = 0, .address = "192.0.2.1"}}, {22}, {}, "_try");
  tried.set({.in = {0}}, {});
  (void)tried.counts();
  return {};
} catch (const EnvironmentError& e) { return e.what(); }

}  // namespace clew
