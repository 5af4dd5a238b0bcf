// disk: the disks of some nodes are slow, full, broken, or lie.
//
//   slow-fsync    each fsync takes `by` longer
//   hanging-fsync no fsync returns before this is healed; then all succeed
//   lying-fsync   fsync says ok and keeps nothing: a power-loss shows it
//   fsync-error   a `share` of the fsyncs fails with EIO; so write-error, read-error
//   full          what needs more room fails with ENOSPC
//   bit-rot       in a `share` of the reads one bit is wrong
//
// As on Linux, no later fsync saves the pages of a failed one. A server that goes on without
// writing them again is restarted by the heal, and finds them gone.
//
// A server may die of it, and should: healing starts it again. Only the first two and
// those that fail loudly are drawn; no system survives lies or rot on a majority.
// Of two on one node the later one counts.

#include <array>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/parameters.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

constexpr auto dying_patience = std::chrono::milliseconds(500);

class DiskFault final : public Fault {
 public:
  static constexpr std::string_view name = "disk";
  static constexpr std::string_view summary =
      "makes disks slow or full, or makes them return errors, return wrong data or ignore fsync";
  static constexpr std::array<OptionSpec, 9> options{{
      {"by", OptionSpec::Kind::duration, "300ms",
       "for slow-fsync: how much longer each fsync takes"},
      {"share", OptionSpec::Kind::text, "0.2",
       "the fraction of calls that fail, or for bit-rot the fraction of reads that return a "
       "flipped bit"},
      {"room", OptionSpec::Kind::number, "0",
       "for full: the size in bytes up to which each file may still grow"},
      {"restart", OptionSpec::Kind::flag, "",
       "restart the servers at the heal; they must then recover"},
      {"power-loss", OptionSpec::Kind::flag, "",
       "restart the servers at the heal, and discard what they have not fsynced"},
      {"new-files", OptionSpec::Kind::flag, "",
       "for fsync-error: fail only for new files, such as a snapshot"},
      {"burst", OptionSpec::Kind::duration, "0",
       "for write-error: after an error, all writes to that file fail for this long"},
      {"files", OptionSpec::Kind::text, "",
       "for slow-fsync: slow down only the files whose path contains this text"},
      {"writeback", OptionSpec::Kind::duration, "",
       "how often the disk saves unsynced data by itself during the fault; default: 5s"},
  }};

  static FaultEffects effects(const FaultRecord& record) {
    const bool fails_calls = record.kind.ends_with("-error") || record.kind == "full";
    return {.restarts_servers = true,
            .may_crash_server = fails_calls,
            .corrupts_data = record.kind == "bit-rot" || record.kind == "lying-fsync",
            .loses_unsynced_writes = has_flag(record, "power-loss"),
            .loses_failed_writes = record.kind == "fsync-error",
            .ends_with_restart = has_flag(record, "restart") || has_flag(record, "power-loss"),
            .fails_disk_calls = fails_calls,
            .corrupts_at_power_loss = record.kind == "lying-fsync",
            .impairs_nodes = true,
            .injected_error = !fails_calls            ? ""
                              : record.kind == "full" ? "ENOSPC"
                                                      : "EIO"};
  }

  static FaultUses uses(const FaultRecord& record) {
    const bool hangs = record.kind == "hanging-fsync";
    return {.colour = "#4d6b00",
            .fails_disk = 1,
            .sweep_tier = !hangs                       ? 3
                          : record.target == "subject" ? 1
                                                       : 2,
            .rarely_restarts = record.kind == "slow-fsync"};
  }

  explicit DiskFault(const Options& given)
      : by_(given.duration("by")),
        burst_(given.duration("burst")),
        writeback_(duration_or_zero(given, "writeback")),
        share_(share_of(given)),
        room_(given.number("room")),
        restarts_(given.flag("restart")),
        loses_power_(given.flag("power-loss")),
        new_files_only_(given.flag("new-files")),
        files_(given.text("files")) {
    if (files_.size() > 100 || files_.find('\n') != std::string::npos)
      throw UsageError("files: must be one line of at most 100 bytes");
    if (room_ < 0) throw UsageError("room: must not be negative");
    if (by_ > std::chrono::seconds(60)) throw UsageError("by: must be at most 60 s");
  }

  std::vector<std::string> kinds() const override {
    return {"slow-fsync",  "hanging-fsync", "lying-fsync", "fsync-error",
            "write-error", "read-error",    "full",        "bit-rot"};
  }
  std::vector<std::string> drawn_kinds() const override {
    return {"slow-fsync", "hanging-fsync", "fsync-error", "write-error", "full"};
  }
  std::vector<std::string> targets() const override { return node_targets(); }
  std::vector<Need> needs() const override { return {Need::lossy_disks}; }
  Parameters draw(const std::string& kind, double strength, Rng& rng) const override {
    if (kind == "slow-fsync")
      return {
          {"by",
           std::to_string(1 + rng.between(0, static_cast<std::int64_t>(1000 * strength))) + "ms"}};
    if (kind == "full" || kind == "hanging-fsync") return {};
    return {{"share", rng.chance(0.5) ? "0.05" : "1"}};
  }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    kind_ = order.kind;
    nodes_ = pick_nodes(arena, order.target, rng, deadline, is_alive);
    for (const Node& node : nodes_) before_.push_back(disk_of(arena, node).counts());
    for (const Node& node : nodes_) disk_of(arena, node).set(rules());
    return hit_nodes(nodes_);
  }

  // Each disk has done it to its server.
  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !nodes_.empty()};
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      const auto [count, what] = effect(before_[i], disk_of(arena, nodes_[i]).counts());
      evidence.holds = evidence.holds && count > 0;
      const ProcessStatus status = arena.cluster.status(nodes_[i]);
      evidence.add(nodes_[i].name + ": " + std::to_string(count) + " " + what +
                   (status.life == Life::gone ? ", its server " + status.ending : ""));
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline deadline) override {
    if (loses_power_) {  // First, or one healthy fsync would save everything.
      kill_and_await(arena, nodes_, deadline);
      for (const Node& node : nodes_) disk_of(arena, node).lose(0, 0);
    }
    for (const Node& node : nodes_) {
      if (disk_of(arena, node).counts().failed_pages == 0) continue;
      kill_and_await(arena, {node}, deadline);
      disk_of(arena, node).lose(1, 0);  // Only those pages.
    }
    for (const Node& node : nodes_) disk_of(arena, node).set({});
    spared_.clear();
    for (std::size_t i = 0; i < before_.size(); ++i)
      if (effect(before_[i], disk_of(arena, nodes_[i]).counts()).first == 0)
        spared_.push_back(nodes_[i].name);
    if (restarts_) kill_and_await(arena, nodes_, deadline);
    // Who was given an error gives up, but not in the same instant.
    for (const Node& node : nodes_with_errors(arena))
      arena.cluster.await(node, Life::gone, Clock::now() + dying_patience);
    if (arena.system.facts().halts_on_disk_error)
      kill_and_await(arena, nodes_with_errors(arena), deadline);
    start_the_dead(arena);
  }

  // One that was just dying when its disk was healed is started again here.
  Evidence verify_healed(Arena& arena) override {
    Evidence evidence{.holds = true, .spared = spared_};
    start_the_dead(arena);
    for (const Node& node : nodes_) {
      const ProcessStatus status = arena.cluster.status(node);
      const bool well = is_alive(status.life) || arena.downs->is_held(node.name, "");
      evidence.holds = evidence.holds && well;
      evidence.add(node.name + (is_alive(status.life) ? " runs" : " is down: " + status.ending));
    }
    return evidence;
  }

 private:
  std::vector<Node> nodes_with_errors(const Arena& arena) const {
    std::vector<Node> hit;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      const DiskCounts now = disk_of(arena, nodes_[i]).counts();
      if (now.errors > before_[i].errors || now.refused > before_[i].refused)
        hit.push_back(nodes_[i]);
    }
    return hit;
  }

  void start_the_dead(Arena& arena) const {
    for (const Node& node : nodes_) start_unless_held(arena, node, "");
  }

  static Disk& disk_of(const Arena& arena, const Node& node) {
    Disk* disk = arena.cluster.disk(node);
    if (disk == nullptr) throw EnvironmentError("the disk of " + node.name + " is an ordinary one");
    return *disk;
  }

  DiskRules rules() const {
    DiskRules rules{.room = room_,
                    .new_files_only = new_files_only_,
                    .error_burst = burst_,
                    .slow_files = files_};
    if (writeback_ > Nanos{0}) rules.flush_every = writeback_;
    if (kind_ == "slow-fsync") rules.slow_fsync = by_;
    if (kind_ == "hanging-fsync") rules.hanging_fsync = true;
    if (kind_ == "lying-fsync") rules.lying_fsync = true;
    if (kind_ == "fsync-error") rules.fsync_error = share_;
    if (kind_ == "write-error") rules.write_error = share_;
    if (kind_ == "read-error") rules.read_error = share_;
    if (kind_ == "full") rules.full = true;
    if (kind_ == "bit-rot") rules.rotten_read = share_;
    return rules;
  }

  std::pair<std::uint64_t, std::string> effect(const DiskCounts& then,
                                               const DiskCounts& now) const {
    if (kind_ == "slow-fsync")
      return {now.slowed - then.slowed, "fsyncs " + format_duration(by_) + " slower"};
    if (kind_ == "hanging-fsync") return {now.hung - then.hung, "fsyncs that do not return"};
    if (kind_ == "lying-fsync") return {now.lied - then.lied, "fsyncs that kept nothing"};
    if (kind_ == "full") return {now.refused - then.refused, "calls refused: no space left"};
    if (kind_ == "bit-rot") return {now.rotten - then.rotten, "reads with a wrong bit"};
    return {now.errors - then.errors, "calls failed: input/output error"};
  }

  Nanos by_, burst_, writeback_;
  double share_;
  std::int64_t room_;
  bool restarts_, loses_power_, new_files_only_;
  std::string files_, kind_;
  std::vector<Node> nodes_;
  std::vector<DiskCounts> before_;
  std::vector<std::string> spared_;
};

const Register<Fault, DiskFault> disk_fault_registered;

}  // namespace
}  // namespace clew
