// write-pause: clients only read and watch. Under load the next write repairs much: it resends
// lost entries, spreads the commit index, and refills a log that a snapshot has emptied.

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/progress_wait.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

class WritePause final : public Fault {
 public:
  static constexpr std::string_view name = "write-pause";
  static constexpr std::string_view summary =
      "makes the clients stop writing and only read and watch, so that the cluster is idle";
  static constexpr std::array<OptionSpec, 2> options{{
      {"until-read", OptionSpec::Kind::flag, "", "do not end before each node has served a read"},
      {"for-canaries", OptionSpec::Kind::flag, "",
       "do nothing in a workload without canaries, whose own writes stand for them"},
  }};

  static FaultEffects effects(const FaultRecord& /*record*/) {
    return {.clients_only = true, .pauses_writes = true, .spares_servers = true};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#5d6b9e", .in_searches = true, .helper = FaultUses::Helper::always};
  }

  explicit WritePause(const Options& given)
      : until_read_(given.flag("until-read")), for_canaries_(given.flag("for-canaries")) {}

  std::vector<std::string> targets() const override { return {"all"}; }
  bool in_all() const override { return false; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const std::vector<int> clients = pick_clients(arena, "all", rng, deadline);
    if (!order.target.empty() && order.target != "all")
      throw HarnessError("it pauses the writes of all clients; use target = \"all\"");
    if (is_needless(arena)) return hit_clients(clients);
    arena.asker->pause_writes(true);
    paused_ = true;
    drained_ = std::max(Clock::now(), arena.asker->last_write_due()) + drain_time;
    return hit_clients(clients);
  }

  Evidence verify(Arena& arena) override {
    if (is_needless(arena)) return {.holds = true, .text = "the workload has no canaries"};
    if (arena.asker->changed_since(drained_)) return {.text = "the clients went on writing"};
    if (Clock::now() < drained_ + drain_time) return {.text = "it was too short to tell"};
    return {.holds = true, .text = "no new write succeeded"};
  }

  bool is_done(Arena& arena) override {
    if (!due_) due_ = Clock::now();
    return !until_read_ || arena.asker->all_read_since(*due_);
  }
  Nanos overtime() const override {
    return until_read_ ? ProgressWait::in_bare_majority : Nanos{0};
  }

  void heal(Arena& arena, Deadline /*deadline*/) override {
    if (std::exchange(paused_, false)) arena.asker->pause_writes(false);
  }
  Evidence verify_healed(Arena& /*arena*/) override { return {.holds = true, .text = "it ended"}; }

 private:
  // On a busy machine a client sends its request late.
  static constexpr Nanos drain_time = std::chrono::milliseconds(100);

  bool is_needless(const Arena& arena) const {
    return for_canaries_ && arena.asker->canaries() == nullptr;
  }

  const bool until_read_, for_canaries_;
  bool paused_ = false;
  Deadline drained_{};
  std::optional<Deadline> due_;
};

const Register<Fault, WritePause> write_pause_registered;

}  // namespace
}  // namespace clew
