#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/capabilities/simulated_faults.h"
#include "harness/sim/net/connection.h"

namespace clew::sim {

// The faults of ResetsConnections and DisturbsOneConnection, which say what each does.
class ConnectionFaults {
 public:
  using LinkList = std::vector<std::pair<int, int>>;

  explicit ConnectionFaults(Internet& net) : net_(net) {}

  // For each write. True if a fault has taken the bytes.
  bool intercept(Connection& connection, Side side, const std::string& bytes);
  bool mutes(const Connection& connection) const;  // No reset may overtake its stranded data.

  std::size_t reset_lost(const LinkList& links);

  void strand(const std::string& owner, const LinkList& links, Nanos until);
  std::size_t stranded(const std::string& owner) const;
  void deliver_stranded(const std::string& owner);

  void sever(const std::string& owner, const LinkList& links, std::uint32_t bytes);
  bool has_severed(const std::string& owner) const;
  void stop_severing(const std::string& owner) { severings_.erase(owner); }

  void disturb(const std::string& owner, const LinkList& links, ConnectionTrouble trouble);
  std::string disturbed(const std::string& owner) const;
  void stop_disturbing(const std::string& owner);

 private:
  struct Stranded {
    std::shared_ptr<Connection> connection{};
    Side sender = client_side;
    std::string bytes{};
  };
  struct Stranding {
    LinkList links{};
    Nanos until{};
    std::uint64_t newest_connection = 0;
    std::map<std::uint64_t, Stranded> taken{};
  };
  struct Severing {
    LinkList links{};
    std::size_t limit = 0;
    std::map<std::pair<std::uint64_t, Side>, std::size_t> unanswered{};
    bool is_done = false;
  };
  struct Disturbance {
    LinkList links{};
    ConnectionTrouble trouble{};
    std::vector<SharedLane> lanes{};
    std::string victim{};
  };

  static bool strand(Stranding& fault, Connection& connection, Side side, const std::string& bytes,
                     Nanos now);
  static bool sever(Severing& fault, Connection& connection, Side side, const std::string& bytes);
  static bool disturb(Disturbance& fault, Connection& connection, Side side);
  static bool hit(Disturbance& fault, Connection& connection, Side side);

  Internet& net_;
  std::map<std::string, Stranding> strandings_{};
  std::map<std::string, Severing> severings_{};
  std::map<std::string, Disturbance> disturbances_{};
};

}  // namespace clew::sim
