#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"
#include "harness/systems/nats/nats_connection.h"
#include "harness/systems/verb_table.h"

namespace clew {

inline constexpr std::uint16_t nats_port = 4222;

// How reads are asked, from the strongest.
enum class NatsReads : std::uint8_t {
  quorum,  // The leader of the bucket tells, and a majority confirms that the key is still so.
  leader,  // The leader tells what it has.
  any,     // Whoever has a copy tells, as NATS' own clients ask.
};

struct NatsClientOptions {
  NatsReads reads = NatsReads::quorum;
  Nanos read_timeout = std::chrono::milliseconds(500);
  std::vector<std::string> buckets{"clew"};

  const std::string& bucket_of(const std::string& key) const;  // By a hash.
};

struct NatsBucket {
  std::string raft_group{};  // NATS's own name for it; empty until it has one.
  std::string error{};       // Why it was not made.
};

// Makes the bucket, unless it is there.
NatsBucket make_nats_bucket(Cluster& cluster, const Node& node, const std::string& bucket,
                            std::size_t replicas, Deadline deadline);

// Asks the bucket's leader to step down in favor of `to`. "", or why not.
std::string move_nats_leader(Cluster& cluster, const std::string& bucket, const Node& via,
                             const Node& to, Deadline deadline);

// A client of the buckets of JetStream, through one server.
//   read   see NatsReads
//   write  a put
//   cas    a read, and a put that holds only where the key still has the revision that was read
// Values are any JSON, texts as they are; nil is a key that is not there, or is marked as deleted.
class NatsClient final : public Client {
 public:
  NatsClient(Cluster& cluster, Node node, const NatsClientOptions& options)
      : cluster_(cluster), node_(std::move(node)), options_(options) {}

  static std::vector<std::string> verbs() { return spoken().names(); }  // By name, as above.

  Completion invoke(const Op& op, Deadline deadline) override {
    return spoken().invoke(*this, op, deadline);
  }
  NatsResult ask(std::string_view subject, std::string_view header, std::string_view text,
                 Deadline deadline);

 private:
  static const VerbTable<NatsClient>& spoken();

  struct Found {
    Value value{};
    std::uint64_t revision = 0;  // Of the key; 0: it is not there.
    std::string error{};         // Why nothing is known.
  };
  std::string subject_of(const Op& op) const;
  Found look_up(const Op& op, NatsReads reads, Deadline deadline);
  Completion put(const std::string& subject, const Value& value, const std::string& condition,
                 Deadline deadline);

  Completion read(const Op& op, Deadline deadline);
  Completion write(const Op& op, Deadline deadline);
  Completion cas(const Op& op, Deadline deadline);

  Cluster& cluster_;
  const Node node_;
  const NatsClientOptions options_;
  NatsConnection connection_{};
};

}  // namespace clew
