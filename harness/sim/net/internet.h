#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "harness/sim/activity_recorder.h"
#include "harness/sim/kernel/trace.h"
#include "harness/sim/kernel/unmodelled_uses.h"
#include "harness/sim/net/connection_faults.h"
#include "harness/sim/net/links.h"
#include "harness/sim/net/ports.h"
#include "harness/sim/net/tap.h"

namespace clew::sim {

// All that simulated sockets can reach.
class Internet {
 public:
  struct Route {
    int error = 0;
    std::optional<int> node{};  // Nothing: an unused address, which never answers.
    SocketAddress address{};
  };

  Internet(Timers& its_timers, Trace& its_trace, UnmodelledUses& uses, int nodes, Nanos latency,
           Rng rng)
      : timers(its_timers),
        trace(its_trace),
        unmodelled(uses),
        links(its_timers, nodes, latency, rng),
        nodes_(nodes) {}

  Route route(int from, SocketAddress to) const;
  const SharedLane& datagram_lane(int from, int to);

  std::uint64_t add(Connection& connection);  // Returns its id.
  void remove(const Connection& connection);
  std::uint64_t newest_connection() const { return last_id_; }
  std::vector<std::shared_ptr<Connection>> connections() const;
  void forget_connections(int node);       // See ForgetsConnections.
  void send_keepalives(Nanos due_within);  // See SendsKeepalives.

  Timers& timers;
  Trace& trace;
  UnmodelledUses& unmodelled;
  std::unique_ptr<ActivityRecorder> activity{};  // Null in most runs.
  Links links;
  Ports ports{};
  ConnectionFaults faults{*this};
  Tap tap{};

 private:
  const int nodes_;
  std::uint64_t last_id_ = 0;
  std::map<std::uint64_t, Connection*> connections_{};
  std::map<std::pair<int, int>, SharedLane> datagram_lanes_{};
};

}  // namespace clew::sim
