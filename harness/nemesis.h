#pragma once

#include <atomic>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/cluster.h"
#include "harness/fault_effects.h"
#include "harness/fault_record.h"
#include "harness/fault_state/downs.h"
#include "harness/fault_state/sleeps.h"
#include "harness/op.h"
#include "harness/options.h"
#include "harness/registry.h"
#include "harness/rng.h"
#include "harness/system.h"
#include "harness/value.h"

namespace clew {

class Canaries;
class Groups;
struct FaultUses;

// The clients of a run, as far as faults have to do with them. Thread-safe.
class Asker {
 public:
  virtual ~Asker() = default;
  // Performs one operation beside the load, recorded like any other. Returns the
  // completion; its `kind` is never invoke.
  virtual Op ask(const Node& node, Op op) = 0;

  virtual Canaries* canaries() { return nullptr; }  // Null if the workload has none.

  virtual int clients() const = 0;
  virtual std::string node_of(int client) const = 0;
  // A paused client invokes nothing; what is in flight goes on. Does not wait.
  virtual void pause(int client, bool paused) = 0;
  virtual bool stands_still(int client) const = 0;
  // The next value that it writes is to be large, where the workload has such. It owes it until
  // it was sent.
  virtual void want_large_value(int client, bool wanted) = 0;
  virtual bool owes_large_value(int client) const = 0;

  // When a change was acknowledged last; another answer means that there was one since.
  virtual Nanos last_change() const = 0;
  // Whether one was acknowledged that was requested after `time`.
  virtual bool changed_since(Deadline /*time*/) const { return true; }
  // Whether each node that ever answered a client has done so since then.
  virtual bool all_answered_since(Nanos /*time*/) const { return true; }

  // Clients only read, until each call with true has had one with false. Does not wait.
  virtual void pause_writes(bool /*paused*/) {}
  // A client draws its operation ahead of the time that the rate allots to it. When the last one
  // that may be a write is due.
  virtual Deadline last_write_due() const { return {}; }
  // Whether each node has served a read since then; true where only some nodes serve reads.
  virtual bool all_read_since(Deadline /*time*/) const { return true; }
};

// What a fault may touch.
struct Arena {
  Cluster& cluster;
  System& system;
  // Who keeps which node down: of several, the last to let go starts it again.
  std::shared_ptr<Downs> downs = std::make_shared<Downs>();
  // Who keeps which process stopped: of several, the last to let go wakes it.
  std::shared_ptr<Sleeps> sleeps = std::make_shared<Sleeps>();
  // Performs one operation through a client of that node; nullptr where there are none.
  Asker* asker = nullptr;
  // If set, is told when the server of a new voter starts.
  std::function<void(const Node&)> on_join{};
  // How many times slower the system is than the waits of faults assume.
  std::shared_ptr<std::atomic<int>> slowness = std::make_shared<std::atomic<int>>(1);
  // Is called when a node was emptied for a new member.
  std::function<void(const Node&)> on_wipe = [](const Node& /*node*/) {};
  // Both are set only where the system has several groups: all of them, and the fault's own.
  Groups* groups = nullptr;
  std::string group{};

  Nanos stretched(Nanos wait) const { return wait * slowness->load(); }
};

// One entry of a schedule, as its fault sees it when its turn has come.
struct Order {
  std::string id{};      // "partition#3": names what is to be healed.
  std::string kind{};    // One of kinds(), "" where there are none.
  std::string target{};  // One of targets(), node names as "n1+n3", or "" for any.
  std::string key{};     // Of the acknowledged operation that set it off; else "".
};

// Proof that a fault is in force, or gone: seen from outside, never assumed.
struct Evidence {
  bool holds = false;
  std::string text{};  // "1,204 frames dropped on 6 cut links", "n2: state T"
  // From verify_healed(): a finding that the fault's effects() depend on. It is stored as
  // FaultRecord::heal_code, so that nothing has to parse `text`.
  std::string code{};
  // From verify_healed(): nodes that were hit and felt nothing, so the fault excuses nothing there.
  std::vector<std::string> spared{};

  void add(const std::string& more) { text += (text.empty() ? "" : ", ") + more; }
};

// The next three are the optional parts of a Fault. Most faults override none of their methods.

// For a fault that does not take its time from the schedule alone.
class FaultTiming {
 public:
  virtual ~FaultTiming() = default;
  // How long each one lasts where the schedule is drawn, one right after the other. Zero: as
  // --nemesis-interval has it.
  virtual Nanos turn() const { return {}; }
  // How much of the time it was given inject() may take; the rest is for being in force.
  virtual double inject_share() const { return 0.5; }
  // Asked when its time is over, again and again, for `overtime()` at most: it is healed once this
  // holds.
  virtual bool is_done(Arena& /*arena*/) { return true; }
  virtual Nanos overtime() const { return {}; }
};

// For a fault that needs more of a run than Fault::needs() and Fault::why_not() can say.
class FaultRequirements {
 public:
  virtual ~FaultRequirements() = default;
  // Whether it performs operations through Arena::asker.
  virtual bool asks_clients() const { return false; }
  // "" if a cluster of so many nodes can have it, else why not.
  virtual std::string why_not_on(std::size_t /*nodes*/) const { return {}; }
};

// For a fault whose inject() can fail after it has changed something.
class PartialInjection {
 public:
  virtual ~PartialInjection() = default;
  // After inject() threw: what it may have hit all the same. Nil: nothing.
  virtual Value partly_hit() const { return {}; }
};

// Breaks one kind of thing on purpose, and puts it back. Each entry of a schedule
// has its own object, made with its parameters; several are in force at once.
// Life cycle: inject -> verify -> (time passes) -> heal -> verify_healed.
//
// Oracles and reports learn what it does from an optional member, see harness/fault_effects.h:
//   static FaultEffects effects(const FaultRecord& record);
// It is static because stored runs are checked too. It must not throw, whatever the record holds.
class Fault : public FaultTiming, public FaultRequirements, public PartialInjection {
 public:
  // Picks its target freshly (who leads now?), breaks it, and says what was hit
  // as an object, e.g. {"nodes":["n2"]} or {"cut":[["n1"],["n2","n3"]]}.
  virtual Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) = 0;
  // Whether it took effect. Asked again until it holds or the fault is healed.
  virtual Evidence verify(Arena& arena) = 0;
  // Undoes what inject() did. Idempotent, works from any state.
  virtual void heal(Arena& arena, Deadline deadline) = 0;
  virtual Evidence verify_healed(Arena& arena) = 0;

  // What one may write after the colon, "" not included: where, and in which way.
  virtual std::vector<std::string> targets() const = 0;
  virtual std::vector<std::string> kinds() const { return {}; }
  // Of the kinds, those that are drawn where none was asked for.
  virtual std::vector<std::string> drawn_kinds() const { return kinds(); }
  // Parameters of one entry of that kind, drawn from the seed before the run.
  // `strength` in (0, 1]: how hard to hit.
  virtual Parameters draw(const std::string& kind, double strength, Rng& rng) const;
  // What the cluster must be able to do. One that cannot refuses it before anything is started.
  virtual std::vector<Need> needs() const { return {}; }
  // "" if this system can be hit so, else why not; asked before anything is started, too.
  virtual std::string why_not(const System& /*system*/, const std::string& /*kind*/) const {
    return {};
  }
  // Whether `--nemesis all` and swarms have it; others are asked for by name.
  virtual bool in_all() const { return true; }
};

inline Parameters Fault::draw(const std::string& /*kind*/, double /*strength*/,
                              Rng& /*rng*/) const {
  return {};
}

using FaultRegistry = Registry<Fault>;

// For a fault that has `static FaultUses uses(record)`; see harness/fault_uses.h.
void declare_uses(std::string_view fault, FaultUses (*uses)(const FaultRecord&));

// Registers a fault like any other plug-in, and its effects and uses if it declares them.
template <class Plugin>
struct Register<Fault, Plugin> {
  Register() {
    FaultRegistry::instance().add(
        Plugin::name, {Plugin::summary, std::span<const OptionSpec>(Plugin::options),
                       [](const Options& options) { return std::make_unique<Plugin>(options); }});
    if constexpr (requires(Plugin & fault) {
                    { fault.effects(FaultRecord{}) } -> std::same_as<FaultEffects>;
                  })
      declare_effects(Plugin::name, &Plugin::effects);
    if constexpr (requires { &Plugin::uses; }) declare_uses(Plugin::name, &Plugin::uses);
  }
};

}  // namespace clew
