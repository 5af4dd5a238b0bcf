// clock: the clocks of some servers go wrong; the machine's own are not touched.
//
//   jump    ahead or back by `by`, once
//   strobe  `by` ahead, true, ahead, true ... each for `every`
//   drift   gains `rate` seconds a second, or loses them, in steps of 10 ms
//
// The wall clock only, as when an administrator or NTP sets it: nothing that
// measures durations may care. With `monotonic` both: no sane machine does that,
// but it shows who trusts a lease. A server that is started meanwhile is wrong from
// its first instruction on. Healing gives all of them the machine's clocks back.

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <map>
#include <utility>

#include "harness/error.h"
#include "harness/fault_uses.h"
#include "harness/nemesis.h"
#include "nemesis/parameters.h"
#include "nemesis/servers.h"
#include "nemesis/targets.h"

namespace clew {
namespace {

using std::chrono::milliseconds;

constexpr Nanos smallest_effect = std::chrono::microseconds(100);  // Far above how exactly we look.

Nanos signed_duration(const Options& options, std::string_view name) {
  std::string text = options.text(name);
  const bool back = text.starts_with('-');
  const auto size = parse_duration(back ? text.substr(1) : text);
  if (!size || *size == Nanos{0})
    throw UsageError(std::string(name) + ": '" + text + "' is not a duration like 500ms or -1h");
  return back ? -*size : *size;
}

double parse_rate(const Options& options) {
  const auto rate = options.real("rate");
  if (!rate || !(std::abs(*rate) <= 100) || *rate == 0)
    throw UsageError("rate: '" + options.text("rate") +
                     "' is not a number of seconds a second, -100 to 100, not 0");
  return *rate;
}

std::string signed_text(Nanos offset) {
  return (offset < Nanos{0} ? "-" : "+") + format_duration(offset < Nanos{0} ? -offset : offset);
}

class ClockFault final : public Fault {
 public:
  static constexpr std::string_view name = "clock";
  static constexpr std::string_view summary =
      "makes the wall clock of servers jump, strobe back and forth, or drift";
  static constexpr std::array<OptionSpec, 4> options{{
      {"by", OptionSpec::Kind::text, "1m",
       "for jump and strobe: how far the clock moves; a negative value moves it back"},
      {"every", OptionSpec::Kind::duration, "5ms",
       "for strobe: the time between two switches of the clock"},
      {"rate", OptionSpec::Kind::text, "0.1",
       "for drift: the seconds that the clock gains in each second"},
      {"monotonic", OptionSpec::Kind::flag, "",
       "skew the monotonic clock as well as the wall clock"},
  }};

  static FaultEffects effects(const FaultRecord& record) {
    ClockSkew skew{.rate = std::strtod(parameter_of(record, "rate").c_str(), nullptr),
                   .always = record.kind != "strobe"};
    const std::string by = parameter_of(record, "by");
    const bool back = by.starts_with('-');
    if (const auto size = parse_duration(back || by.starts_with('+') ? by.substr(1) : by))
      skew.by = back ? -*size : *size;
    return {.clock_skew = skew, .bends_timers = has_flag(record, "monotonic")};
  }

  static FaultUses uses(const FaultRecord& /*record*/) {
    return {.colour = "#00695c", .is_dispensable = true};
  }

  explicit ClockFault(const Options& given)
      : by_(signed_duration(given, "by")),
        every_(given.duration("every")),
        rate_(parse_rate(given)),
        monotonic_(given.flag("monotonic")) {
    if (every_ < milliseconds(1)) throw UsageError("every: must be 1ms or more");
  }

  std::vector<std::string> kinds() const override { return {"jump", "strobe", "drift"}; }
  std::vector<std::string> targets() const override { return node_targets(); }

  // Jumps as Jepsen's: small ones as often as large ones, from 100 ms up to 1 h.
  Parameters draw(const std::string& kind, double strength, Rng& rng) const override {
    const std::string sign = rng.chance(0.5) ? "-" : "";
    if (kind == "drift") {
      const auto thousandths = static_cast<std::int64_t>(std::pow(1000.0, strength * rng.unit()));
      return {{"rate", sign + decimal(static_cast<double>(thousandths) / 1000)}};
    }
    const auto ms = std::llround(100 * std::pow(36'000.0, strength * rng.unit()));
    Parameters parameters{{"by", sign + std::to_string(ms) + "ms"}};
    if (kind == "strobe")
      parameters.emplace_back("every", std::to_string(rng.between(1, 20)) + "ms");
    return parameters;
  }

  std::vector<Need> needs() const override { return {Need::bend_clocks}; }

  Value inject(Arena& arena, const Order& order, Rng& rng, Deadline deadline) override {
    const ClockCourse course{.kind = order.kind == "strobe"  ? ClockCourse::Kind::strobe
                                     : order.kind == "drift" ? ClockCourse::Kind::drift
                                                             : ClockCourse::Kind::jump,
                             .by = by_,
                             .every = every_,
                             .rate = rate_,
                             .monotonic = monotonic_};
    const std::vector<Node> nodes = pick_nodes(arena, order.target, rng, deadline, is_alive);
    for (const Node& node : nodes) {
      arena.cluster.machine(node).bend_clocks(course, deadline);
      bent_.push_back(node);
    }
    return hit_nodes(nodes);
  }

  Evidence verify(Arena& arena) override {
    Evidence evidence{.holds = !bent_.empty()};
    for (const Node& server : servers_of(arena, bent_)) {
      const auto seen = arena.cluster.machine(server).clocks_of(server.service);
      const bool wrong = seen && note(server.text(), *seen);
      evidence.holds = evidence.holds && (wrong || seen_.contains(server.text()));
      say(evidence, arena, server, told(server.text()));
    }
    return evidence;
  }

  void heal(Arena& arena, Deadline deadline) override {
    std::string trouble;  // One machine that cannot be healed keeps no other wrong.
    for (const Node& node : bent_) {
      try {
        arena.cluster.machine(node).straighten_clocks(deadline);
      } catch (const std::exception& e) { trouble = e.what(); }
    }
    if (!trouble.empty()) throw HarnessError(trouble);
    if (!bent_.empty()) healed_ = std::exchange(bent_, {});
  }

  // Any process that runs there now, ours or not.
  Evidence verify_healed(Arena& arena) override {
    Evidence evidence{.holds = true};
    for (const Node& server : servers_of(arena, healed_)) {
      const auto seen = arena.cluster.machine(server).clocks_of(server.service);
      const bool is_true = !seen || *seen == ClockOffsets{};
      evidence.holds = evidence.holds && is_true;
      say(evidence, arena, server,
          !seen     ? "is gone"
          : is_true ? "has the machine's clock"
                    : "is at " + signed_text(seen->realtime));
    }
    return evidence;
  }

 private:
  struct Range {
    Nanos low{}, high{};
    std::int64_t looks = 0;
  };

  // Whether this look alone shows what the fault is to do.
  bool note(const std::string& server, const ClockOffsets& seen) {
    const Nanos offset = monotonic_ ? seen.monotonic : seen.realtime;
    if (std::chrono::abs(offset) < smallest_effect) return false;
    Range& range = seen_[server];
    range.low = range.looks == 0 ? offset : std::min(range.low, offset);
    range.high = range.looks == 0 ? offset : std::max(range.high, offset);
    ++range.looks;
    return true;
  }

  std::string told(const std::string& server) const {
    const auto it = seen_.find(server);
    if (it == seen_.end()) return "reads the true time";
    const Range& range = it->second;
    const std::string clock = monotonic_ ? "'s clocks are at " : "'s wall clock is at ";
    if (range.high - range.low < smallest_effect) return clock + signed_text(range.high);
    return clock + signed_text(range.low) + " to " + signed_text(range.high);
  }

  static void say(Evidence& evidence, const Arena& arena, const Node& server,
                  const std::string& what) {
    evidence.add(server.text() + ": process " + std::to_string(arena.cluster.status(server).pid) +
                 (what.starts_with('\'') ? "" : " ") + what);
  }

  const Nanos by_;
  const Nanos every_;
  const double rate_;
  const bool monotonic_;
  std::vector<Node> bent_, healed_;
  std::map<std::string, Range> seen_;  // By server: what its processes were told.
};

const Register<Fault, ClockFault> clock_fault_registered;

}  // namespace
}  // namespace clew
