#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/client.h"
#include "harness/cluster.h"
#include "harness/coverage.h"
#include "harness/member_state.h"
#include "harness/options.h"
#include "harness/promise.h"
#include "harness/registry.h"
#include "harness/system_facts.h"

namespace clew {

// A file that a service needs, by its text.
struct ServiceFile {
  std::string path{};  // In the machine's folder: "sentinel.conf".
  std::string text{};
  bool once = false;  // The server changes it: it is written only where there is none yet.
};

// One of the server processes of a node: an API server, the store behind it, Sentinel beside Redis.
struct Service {
  std::string name{};  // Empty where a node runs only one.
  Command command{};
  std::vector<ServiceFile> files{};
  // Whether those that need it can be started; asked again until it holds. Empty: at once.
  std::function<bool()> ready{};
};

// The system under test, seen from outside. One object serves a whole run and
// is used by several threads at once (clients connect, faults restart nodes).
class System {
 public:
  virtual ~System() = default;

  // On the host, with the host's network, before there is a cluster: fetch the
  // program into `cache` if need be and ask its version. Throws EnvironmentError.
  virtual void prepare(const std::filesystem::path& cache) = 0;
  virtual std::string version() const = 0;  // After prepare().
  // The verbs that its clients understand, by name: "read". A workload that needs another one is
  // refused before the start. Also asked of one that was made with its defaults and never prepared.
  virtual std::vector<std::string> speaks() const = 0;

  // Of its answers, in the mode in which it was made; `power_fails`: where machines lose what was
  // not fsynced. A run is told of it, and may be judged by it.
  virtual Promise promise(bool /*power_fails*/) const { return {}; }
  // Whether it is one server, of which there are no copies: then a run has one node.
  virtual bool alone() const { return false; }
  // Its documented modes with another promise, as typed: "--serializable", "--consistency=stale".
  virtual std::vector<std::string> other_modes() const { return {}; }

  // The largest value that a key may be written and swapped with, in bytes; 0: only small ones.
  virtual std::size_t largest_value() const { return 0; }

  // Whether more clients get more answers from the same processors, as it serves them in batches.
  virtual bool batches_requests() const { return false; }

  // What its clients leave out because this release is known to get it wrong. After prepare().
  virtual std::vector<Untested> untested() const { return {}; }

  // Also asked before prepare(), and from any thread.
  virtual SystemFacts facts() const { return {}; }

  // What `node` runs, in the order in which it is started: who needs another comes later.
  virtual std::vector<Service> services(Cluster& cluster, const Node& node) = 0;
  // Starts what is not alive of `node` (or of the one service that it names), for the first time or
  // again. Throws EnvironmentError where a program cannot be executed, or is not ready in time.
  virtual void start(Cluster& cluster, const Node& node);
  // Returns when every node answers and they agree on a leader; throws
  // EnvironmentError naming the node that did not, with its last log line.
  virtual void await_ready(Cluster& cluster, Deadline deadline) = 0;
  // Cheap: connects at the first call of the client, not here.
  virtual std::unique_ptr<Client> connect(Cluster& cluster, const Node& node) = 0;

  // The timeout of the run's operations, which await_ready() must allow its own requests too.
  virtual void allow_response_time(Nanos /*time*/) {}

  // start() calls it first, for a node that has run before. Not while a node is being started.
  void before_restart(std::function<void(const Node&)> hook) { before_restart_ = std::move(hook); }

 private:
  std::function<void(const Node&)> before_restart_{};
};

// Optional face: systems whose clients can use a cluster that somebody else runs (--existing).
class Attachable {
 public:
  virtual ~Attachable() = default;
  // Makes what clients work on, unless it is there: a table, a parent node. Changes no setting, and
  // may be asked again. Without prepare(). "", or why not.
  virtual std::string attach(Cluster& /*cluster*/, const Node& /*via*/, Deadline /*deadline*/) {
    return {};
  }
};

// A node's own claim about who leads, read live.
struct Leadership {
  std::string leader{};  // Node name; empty: it knows none.
  std::int64_t term = 0;
  // Both are of one moment, as its consensus has them: a second node that says so of itself in the
  // same term is a finding.
  bool certain = false;
};

// A consensus group, as one node reports it.
struct GroupStatus {
  std::string name{};
  Leadership leadership{};
  // The nodes of its voters; empty if they are not reported. "" stands for one on no node.
  std::vector<std::string> replicas{};
};

// Optional face: systems with a leader.
class HasPrimary {
 public:
  using GroupNames = std::span<const std::string>;

  virtual ~HasPrimary() = default;
  // nothing: the node did not answer by the deadline. Of several groups, any one.
  virtual std::optional<Leadership> leadership(Cluster& cluster, const Node& node,
                                               Deadline deadline) = 0;

  // The rest is for a system with several groups. A plain cluster is one group without a name.
  virtual bool has_groups() const { return false; }
  // Those that groups() must be asked for by name. Nothing if one response lists them all.
  virtual std::optional<std::vector<std::string>> group_names() const { return std::nullopt; }
  // Those of `wanted` that `node` knows; with none wanted, all that it lists.
  virtual std::optional<std::vector<GroupStatus>> groups(Cluster& cluster, const Node& node,
                                                         GroupNames wanted, Deadline deadline);
  // "" if the system does not say; nothing if `via` did not respond.
  virtual std::optional<std::string> group_of(Cluster& /*cluster*/, const Node& /*via*/,
                                              const std::string& /*key*/, Deadline /*deadline*/) {
    return "";
  }
  // Whether group_of() knows every key, so that a run can look for keys of each group.
  virtual bool maps_keys() const { return false; }

  // With an empty `group`, the same as leadership().
  std::optional<Leadership> leadership_of(const std::string& group, Cluster& cluster,
                                          const Node& node, Deadline deadline);
};

bool has_groups(const System& system);

// One member, as a node lists it.
struct Member {
  std::string id{};    // The system's own; tells a member from a later one on the same node.
  std::string node{};  // By its address; empty for one that is none of the cluster's.
  bool learner = false;
  bool started = false;
  std::string details{};  // Further replicated attributes, which all nodes must list alike.
};

enum class MemberChange : std::uint8_t { remove, replace, learner, transfer };

// Optional face: systems whose members change at run time. Each request is sent
// once, through `via`; "" when it was accepted, else why not. Without an answer it
// may still take effect: the list tells.
class HasMembership {
 public:
  virtual ~HasMembership() = default;
  // What it can do of these; faults that need more are refused before the start.
  virtual bool can(MemberChange change) const = 0;
  // nothing: the node did not answer by the deadline.
  virtual std::optional<std::vector<Member>> members(Cluster& cluster, const Node& via,
                                                     Deadline deadline) = 0;
  virtual std::string remove_member(Cluster& cluster, const Node& via, const Member& member,
                                    Deadline deadline) = 0;
  virtual std::string add_member(Cluster& cluster, const Node& via, const Node& node, bool learner,
                                 Deadline deadline) = 0;
  virtual std::string promote_member(Cluster& cluster, const Node& via, const Member& member,
                                     Deadline deadline) = 0;
  virtual std::string move_leader(Cluster& cluster, const Node& leader, const Member& to,
                                  Deadline deadline) = 0;
  // From now on start() makes `node` join the cluster that these are the members of.
  virtual void will_join(const Node& node, const std::vector<Member>& members) = 0;
  // Whether a new member must run, with an empty disk, before add_member() can succeed. Either way
  // it may be listed as a learner first, and is then promoted.
  virtual bool starts_before_add() const { return false; }
};

// What came of one piece of upkeep.
struct Upkeep {
  std::string error{};  // Why it was not done, or is not known to be.
  std::string told{};   // What shows that it was.
};

// Optional face: systems that somebody tidies up while they are used. Each request is sent once.
class HasUpkeep {
 public:
  virtual ~HasUpkeep() = default;
  virtual bool can_compact() const { return true; }
  virtual bool can_defragment() const { return true; }
  // All members forget what values were before the last `keep` changes.
  virtual Upkeep compact(Cluster& cluster, const Node& via, std::int64_t keep,
                         Deadline deadline) = 0;
  // `node` gives unused room of its disk back.
  virtual Upkeep defragment(Cluster& cluster, const Node& node, Deadline deadline) = 0;
};

// Optional face: systems that a person has to help once they have lost their majority, as their
// manual says.
class HasManualRecovery {
 public:
  virtual ~HasManualRecovery() = default;
  // Asked again and again once everything is healed, until changes succeed: does what the manual
  // says if the cluster needs it. Tells what was done: "n2 was started again"; "": nothing.
  virtual std::string recover(Cluster& cluster, Deadline deadline) = 0;
};

// Optional face: systems whose members can tell what each of them holds. A member for which
// await_ready() returned has all that was acknowledged before.
class TellsState {
 public:
  virtual ~TellsState() = default;
  virtual bool tells_state() const { return true; }
  // False: state() ignores `revision` and reports the present.
  virtual bool tells_past_states() const { return true; }
  // False: states have no revision, so they compare only while nothing changes.
  virtual bool numbers_states() const { return true; }
  // What `node` alone holds after change `revision`; 0: after the last one that it has.
  virtual MemberState state(Cluster& cluster, const Node& node, std::int64_t revision,
                            Deadline deadline) = 0;
  // True: each group has a state of its own, which group_state() reports in place of state().
  virtual bool has_group_states() const { return false; }
  virtual MemberState group_state(const std::string& /*group*/, Cluster& cluster, const Node& node,
                                  std::int64_t revision, Deadline deadline) {
    return state(cluster, node, revision, deadline);
  }
};

// Optional interface: systems whose nodes can serve a read from their own replica. Each node must
// apply the writes of all keys of a group in one order.
class ReadsLocally {
 public:
  virtual ~ReadsLocally() = default;
  virtual bool reads_locally() const { return true; }
  // A client whose `read` involves no other node, and may be stale.
  virtual std::unique_ptr<Client> connect_locally(Cluster& cluster, const Node& node) = 0;
};

// An argument of a server in which runs may differ: "--snapshot-count", and what it may be.
struct ServerSetting {
  std::string name{};
  std::vector<std::string> values{};  // One is drawn; "" leaves it as it is.
  std::string option{};  // Of the system, that sets the same: who types it decides. "heartbeat"
  // In place of `values` where the lab plays scenarios: they have some forty elections a minute,
  // and nobody is away for long. Timers must fit each other: not where the user has set any of
  // those with an `option`.
  std::vector<std::string> in_scenarios{};
  std::string unit{};     // What makes a value one of `option`: "ms".
  bool per_node = false;  // Nodes may differ in it: it is drawn again at each restart.
  std::vector<std::string> in_simulator{};  // More values, which only a light load can bear.
};

// Optional face: systems whose servers behave differently with other settings. Mistakes hide where
// nobody changes them: in snapshots that a short run never takes, in elections without a pre-vote.
class HasSettings {
 public:
  virtual ~HasSettings() = default;
  // What the documentation allows, and a run of a minute stands. A dry run asks without prepare().
  virtual std::vector<ServerSetting> settings() const = 0;
  // Each server that is started from now on gets these; what --node-arg gives wins.
  virtual void set(const std::vector<std::string>& arguments) = 0;
  // The same for one node, in place of those of set(). From any thread.
  virtual void set_for(const Node& /*node*/, const std::vector<std::string>& /*arguments*/) {}
};

using SystemRegistry = Registry<System>;

}  // namespace clew
