#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/clock.h"
#include "harness/net/byte_stream.h"

namespace clew {

// ZooKeeper's own protocol: records as jute writes them (zookeeper.jute), each behind its length.

// One request: its number in ZooDefs.OpCode, and its record.
struct ZookeeperRequest {
  std::int32_t type = 0;
  std::string record{};

  // `data`: nothing is a node without data. `version` -1: whatever it is.
  static ZookeeperRequest get(std::string_view path, bool watch = false);
  static ZookeeperRequest set(std::string_view path, const std::optional<std::string>& data,
                              std::int32_t version);
  static ZookeeperRequest create(std::string_view path, const std::optional<std::string>& data,
                                 bool ephemeral);
  static ZookeeperRequest remove(std::string_view path);
  static ZookeeperRequest sync(std::string_view path);
  static ZookeeperRequest close_session();
};

struct ZookeeperReply {
  std::int32_t error = 0;  // KeeperException.Code; 0: it was done.
  std::int64_t zxid = 0;   // The last change that the server had applied.
  std::string record{};    // Empty on errors.
};

// A node as it was seen, or left behind.
struct Znode {
  std::optional<std::string> data{};  // Of get alone.
  std::int32_t version = 0;
  std::int64_t zxid = 0;  // Of its last change.
};
// Of the answers to get, set and create; nothing where the record is none.
std::optional<Znode> znode_got(const ZookeeperReply& reply);
std::optional<Znode> znode_left(const ZookeeperReply& reply, bool created);

// What became of some requests. Only what was certainly not sent may be sent again.
struct ZookeeperResult {
  enum class Fate : std::uint8_t { not_sent, lost, answered };
  Fate fate = Fate::not_sent;
  std::vector<ZookeeperReply> replies{};  // One for each request.
  std::string error{};                    // Why, unless answered.
};

// A session on one connection to one server, which ends with it: it is never taken up again, but
// the server keeps it, and its ephemeral nodes, for timeout() since it heard of it last.
class ZookeeperSession {
 public:
  // Sends nothing that changes a node. `seen`: a server that has not come so far refuses. Throws
  // ByteStream::Broken.
  ZookeeperSession(Fd fd, std::int64_t seen, Nanos lease, Deadline deadline);

  // The session timeout that the server granted: `lease`, clamped to its own limits.
  Nanos timeout() const { return timeout_; }

  // All at once; the server answers in the same order, and whoever reads sees what was written
  // before.
  ZookeeperResult ask(const std::vector<ZookeeperRequest>& requests, Deadline deadline);
  // False once an answer is missing, or the server closed it.
  bool open(Deadline deadline);
  // The nodes whose watches have fired since this was asked last.
  std::vector<std::string> take_changed() { return std::exchange(changed_, {}); }

 private:
  bool take_event(const std::string& frame);  // False: it is none.

  ByteStream stream_;
  Nanos timeout_{};
  std::vector<std::string> changed_;
  std::int32_t last_ = 0;  // Number of the last request.
};

}  // namespace clew
