#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/oracles/duties.h"
#include "checkers/scan.h"

namespace clew {

// A time in which something had to be served, was requested, and was not served.
struct Stall {
  // A route is one group through one node.
  enum class Scope : std::uint8_t { cluster, node, operation, key, group, route };

  Scope scope = Scope::cluster;
  std::string node{};
  std::string what{};   // "read", "write" or "request"; an operation's function; a key; a group.
  std::string group{};  // Of a route.
  Duty duty{};          // Its times are those of the stall.
  Nanos limit{};
  std::size_t tries = 0, least_tries = 0;  // Fewer failures than that may be bad luck.
  bool is_served_elsewhere = true;         // After the limit, by other nodes or for other keys.

  // Of the whole time without a success, which faults may divide into several stalls.
  Nanos last_success = Nanos::min(), served_again = never;
  std::size_t all_tries = 0;
  bool is_last = false;  // It lasts to the end of that time.
  std::string error{};   // The last one.

  Nanos idle{};  // Of its time, in which nothing was sent or pending.

  // "write", or "write of group 5".
  std::string unserved() const { return group.empty() ? what : what + " of group " + group; }
  Nanos length() const { return duty.to - duty.from - idle; }
  bool is_missed_duty() const {
    return length() >= limit && tries >= least_tries && is_served_elsewhere;
  }
};

// Follows what was served when, and holds each long time without a success against the duties.
// A run asks it what is still undecided, and the liveness checks ask it what was missed.
class ServiceTracker final : public EventScan {
 public:
  enum Request : std::uint8_t { any, read, write };

  // `run` must outlive it, and may grow meanwhile. A Stall points to its faults.
  explicit ServiceTracker(const RunEvidence& run, Demand demand = Demand::usual);

  void see(const ClientEvent& event) override;

  // The notable stalls that a success has ended since the last call.
  std::vector<Stall> take_ended() { return std::exchange(ended_, {}); }
  // The others, however short. They end at `now`, or else with their last request.
  std::vector<Stall> open(Nanos now = Nanos::min()) const;

  // Whether the writes of a key without a known group keep failing, and have not had their time.
  bool has_failing_key(Nanos now) const;

  // The groups that `node` must serve, each with a kind of request that it failed the last time.
  std::vector<std::pair<std::string, Request>> failing_routes(std::size_t node) const;

  // The nodes that must each serve this. None if only the leader does.
  NodeSet servers_of(Request request) const;
  Nanos last_success(std::size_t node, Request request) const {
    return nodes_.at(node).at(request).last_success;
  }
  // Of the time from the last write to `now`, the part that would not count as a stall.
  Nanos idle_time(Nanos now) const;
  Nanos last_write() const { return cluster_.last_success; }
  Nanos last_write_request() const { return last_write_request_; }  // Of those that succeeded.

 private:
  // The requests for one thing since it was last served.
  struct Silence {
    Nanos last_success = Nanos::min(), last_try = Nanos::min();
    std::vector<std::pair<Nanos, std::size_t>> tries{};  // When each began, and at which node.
    std::size_t count = 0;
    std::vector<std::pair<Nanos, Nanos>>
        busy{};  // When any were under way, with short gaps closed.
    std::string error{};
    NodeSet failed_at{};   // Of a key.
    int shared_turns = 0;  // Of a node; see servers_of().
    std::string group{};   // Of a route.

    void add_try(const ClientEvent& event, std::size_t node);
    void add_busy_time(const ClientEvent& event);
    void leave_out_idle_time(Stall& stall) const;
  };
  // Times in which requests were under way and none succeeded. No single node or key is to blame
  // for those.
  struct Outages {
    std::vector<std::pair<Nanos, Nanos>> times{};
    bool is_open = false;  // The last one, which may yet turn out too short to keep.
    Nanos last_success{};

    void see(const ClientEvent& event);
  };

  // Who has served one kind of request of one group.
  struct Servers {
    std::map<std::size_t, Nanos> last_success{};  // By node.
    std::size_t last_to_serve = 0;
    Nanos time = Nanos::min();  // Of the last success.
  };

  void see_at_node(const ClientEvent& event, std::size_t node, Request request);
  void see_operation_and_key(const ClientEvent& event, std::size_t node);
  void see_group(const ClientEvent& event, std::size_t node);
  void see_route(const ClientEvent& event, std::size_t node, const std::string& group);
  bool is_before_faults(Nanos time);
  bool is_refusal(const ClientEvent& event) const;
  void end(Silence& silence, Nanos time, Stall::Scope scope, const std::string& what,
           std::size_t node = 0);
  std::vector<Stall> stalls_in(const Silence& silence, Nanos to, Stall::Scope scope,
                               const std::string& what, std::size_t node) const;
  std::vector<Stall> majority_stalls(const Stall& blank, Nanos from, Nanos to) const;
  std::vector<Stall> partial_stalls(const Stall& blank, Nanos from, Nanos to,
                                    std::size_t node) const;
  bool is_served_elsewhere(const Stall& stall, std::size_t node) const;

  const RunEvidence& run_;
  const Demand demand_;
  // Elsewhere a write may fail for good reasons, such as a lock that another client holds.
  const bool has_registers_;
  bool names_failed_conditions_ = false;
  Silence cluster_{};  // Of writes.
  Nanos last_write_request_ = Nanos::min();
  std::vector<std::array<Silence, 3>> nodes_;  // By Request.
  std::array<std::size_t, 3> last_to_serve_{};
  std::map<std::string, Silence> operations_{}, keys_{};  // Only the keys whose last write failed.
  std::map<std::string, Silence> groups_{};
  std::map<std::string, std::array<Servers, 3>> group_servers_{};  // By Request.
  // By node, group and request. Only those whose last request failed.
  std::map<std::tuple<std::size_t, std::string, Request>, Silence> routes_{};
  // By Request, and whether the node had a replica. As in servers_of(), but within one group.
  std::array<std::array<int, 2>, 3> shared_group_turns_{};
  std::array<Outages, 2> outages_{};  // Of all requests, and of writes.
  std::vector<Stall> ended_{};
  Nanos first_fault_ = never;
  std::size_t known_faults_ = 0;
};

}  // namespace clew
