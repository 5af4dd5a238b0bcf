#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <utility>

#include "tests/subjects/raft/health_check.h"
#include "tests/subjects/raft/http_request.h"
#include "tests/subjects/raft/journal.h"
#include "tests/subjects/raft/peer_link.h"
#include "tests/subjects/raft/replica.h"

namespace raft {

void log_wrong_branch(Bug bug);  // For Settings::on_wrong_branch.

// A replica with a disk, a network and a clock, all in one thread. Nodes and clients use the same
// port. Clients speak HTTP/1.1, one request at a time:
//
//   GET /kv/KEY           200 and the value, or 404; ?stale=1 reads what this node has
//   PUT /kv/KEY           200 once the body is the value; with ?old=VALUE 409 if that was not
//   DELETE /kv/KEY        likewise; an empty VALUE stands for an absent key
//   GET /status           who leads, and how far this node is
//   GET /state/ENTRY      a digest of what this node had after that one, 0: the last; or 404
//
//   and at the leader:
//   GET /members          who belongs to the cluster, by number
//   POST /members         adds the one in the body, "n5=10.0.0.5:7000"; start it with that number
//   DELETE /members/ID
//   POST /leader/ID       lets that one be elected
//
// 503: nobody leads, nothing was done. 504: nobody knows.
class Server {
 public:
  // `where`: "n1=10.0.0.1:7000", as other nodes find it. Throws std::runtime_error where the port
  // is taken or the journal damaged.
  Server(const Settings& settings, const std::string& where, const std::filesystem::path& data);
  void run(const std::atomic<bool>& stop);

 private:
  struct Connection {
    clew::Fd socket{};
    std::string in{};
    std::string out{};
    bool peer = false;
    bool asks = false;  // Its request is being worked on.
  };

  Time now() const;
  void watch_wall_clock();
  bool waits_for_wall_clock() const;
  bool loses_by_wall_clock(const std::string& key);
  void save(const Work& work);
  void wait();
  void read_from(std::uint64_t id, Connection& connection);
  void handle(std::uint64_t id, Connection& connection, const HttpRequest& request);
  void work();
  void meet(NodeId id, const std::string& where);
  bool waits_for_lost_leader(Time time);
  void tell_of_leader();
  std::string name_of(NodeId id) const;  // "" where it is not known.
  std::string status() const;
  std::string state_after(Index entry) const;  // "" where this node cannot tell.
  std::string members() const;
  bool change_members(const HttpRequest& request);  // False: not now, or not here.

  const Settings settings_;
  const Introduction self_;
  clew::Fd listener_;
  Journal journal_;
  Replica replica_;
  std::map<NodeId, PeerLink> peers_;
  std::map<std::uint64_t, Connection> connections_;
  std::uint64_t last_connection_ = 0;
  std::size_t turn_ = 0;
  std::pair<NodeId, Term> told_{};
  HealthCheck leader_health_{};
  Time latest_wall_time_{};
  std::map<std::string, Time> written_at_;  // By key, for the build that orders writes so.
};

}  // namespace raft
