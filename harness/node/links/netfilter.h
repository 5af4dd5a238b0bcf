#pragma once

#include <arpa/inet.h>
#include <linux/netfilter/nfnetlink.h>

#include <cstdint>
#include <string>

#include "harness/node/netlink_message.h"
#include "harness/util/fd.h"

namespace clew::netfilter {

// Numbers in netfilter's attributes have their highest byte first.
inline std::string be(std::uint32_t number) { return netlink::raw(htonl(number)); }
inline std::string be16(std::uint16_t number) { return netlink::raw(htons(number)); }

// `type`: the subsystem above, its own message below.
std::string message(int type, int flags, std::uint8_t family, std::uint16_t resource,
                    const std::string& content);

// A socket in the calling thread's network namespace that waits some seconds for an answer. Throws
// EnvironmentError.
Fd connect();

// An IPv4 or IPv6 address as packets have it. Throws EnvironmentError.
std::string address_bytes(const std::string& address);

}  // namespace clew::netfilter
