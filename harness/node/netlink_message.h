#pragma once

#include <linux/netlink.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

// The framing of netlink(7), for the lab, the SSH agent and the simulator's kernel. A message is a
// header and attributes, which may hold attributes. libmnl would not shorten this, and the static
// agent would need it for each architecture.
namespace clew::netlink {

template <class Plain>
std::string raw(const Plain& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}
inline std::string text(std::string_view value) { return std::string(value) + '\0'; }

constexpr std::size_t padded(std::size_t size) { return (size + 3) & ~std::size_t{3}; }

inline std::string attribute(int type, const std::string& content) {
  const nlattr head{static_cast<std::uint16_t>(sizeof(nlattr) + content.size()),
                    static_cast<std::uint16_t>(type)};
  std::string all = raw(head) + content;
  all.resize(padded(all.size()));
  return all;
}
inline std::string nest(int type, const std::string& content) {
  return attribute(type | NLA_F_NESTED, content);
}

inline std::string message(int type, int flags, const std::string& content,
                           std::uint32_t sequence = 0, std::uint32_t port = 0) {
  return raw(nlmsghdr{static_cast<std::uint32_t>(sizeof(nlmsghdr) + content.size()),
                      static_cast<std::uint16_t>(type), static_cast<std::uint16_t>(flags), sequence,
                      port}) +
         content;
}

// Calls `see(type, content)` for each attribute.
template <class See>
void each_attribute(std::string_view bytes, const See& see) {
  while (bytes.size() >= sizeof(nlattr)) {
    nlattr head{};
    std::memcpy(&head, bytes.data(), sizeof head);
    if (head.nla_len < sizeof(nlattr) || head.nla_len > bytes.size()) return;
    see(head.nla_type & NLA_TYPE_MASK, bytes.substr(sizeof(nlattr), head.nla_len - sizeof(nlattr)));
    bytes.remove_prefix(std::min<std::size_t>(padded(head.nla_len), bytes.size()));
  }
}

// Calls `see(head, content)` for each whole message until it returns false; whether none did.
template <class See>
bool each_message(std::string_view bytes, const See& see) {
  while (bytes.size() >= sizeof(nlmsghdr)) {
    nlmsghdr head{};
    std::memcpy(&head, bytes.data(), sizeof head);
    if (head.nlmsg_len < sizeof(nlmsghdr) || head.nlmsg_len > bytes.size()) break;
    if (!see(head, bytes.substr(sizeof(nlmsghdr), head.nlmsg_len - sizeof(nlmsghdr)))) return false;
    bytes.remove_prefix(std::min<std::size_t>(padded(head.nlmsg_len), bytes.size()));
  }
  return true;
}

// Of an NLMSG_ERROR: an errno, or 0.
inline int error_of(std::string_view content) {
  int error = 0;
  if (content.size() >= sizeof error) std::memcpy(&error, content.data(), sizeof error);
  return -error;
}

}  // namespace clew::netlink
