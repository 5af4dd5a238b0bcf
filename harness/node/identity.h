#pragma once

#include <sys/types.h>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.h"

// Who and where a server believes it is. None of it depends on the host, so simulated runs replay
// on any machine.
namespace clew {

// The uid and the gid of Command::user, who need not exist on the host.
constexpr uid_t user_id(std::string_view user) {
  if (user.empty() || user == "root") return 0;
  if (user == "nobody") return 65534;
  std::uint32_t hash = 2166136261U;  // FNV-1a
  for (const char letter : user) hash = (hash ^ static_cast<unsigned char>(letter)) * 16777619U;
  return 10000 + hash % 50000;
}

// For the server's environment; none for root.
inline std::vector<std::string> user_variables(const std::string& user, const std::string& home) {
  if (user_id(user) == 0) return {};
  return {"HOME=" + home, "USER=" + user, "LOGNAME=" + user};
}

// A node's /etc/passwd, for a server that runs as `user`.
inline std::string passwd_text(const std::string& user, const std::string& home) {
  const std::string id = std::to_string(user_id(user));
  std::string text = "root:x:0:0:root:/root:/bin/sh\n";
  if (user_id(user) != 0) text += user + ":x:" + id + ":" + id + "::" + home + ":/bin/sh\n";
  if (user != "nobody") text += "nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n";
  return text;
}

// Its /etc/group.
inline std::string group_text(const std::string& user) {
  std::string text = "root:x:0:\n";
  if (user_id(user) != 0) text += user + ":x:" + std::to_string(user_id(user)) + ":\n";
  return text + "nogroup:x:65534:\n";
}

// Its /etc/hosts, the same on every node. A node's host name is its name.
inline std::string hosts_text(std::span<const Node> nodes) {
  std::string text = "127.0.0.1 localhost\n";
  for (const Node& node : nodes) text += node.address + " " + node.name + "\n";
  return text;
}

}  // namespace clew
