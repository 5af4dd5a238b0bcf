// A request that ends in an error has no result to be wrong. So a server that rejects some valid
// requests, such as all with an empty value, passes every other check.

#include <algorithm>
#include <array>

#include "checkers/oracles/scanning_oracle.h"
#include "harness/records/key_kinds.h"
#include "harness/records/rejection.h"

namespace clew {
namespace {

class RejectionScan final : public EventOracleScan {
 public:
  void see(const ClientEvent& event) override {
    const Op& op = event.op;
    if (op.kind == Kind::invoke) return;
    const bool is_plain = kind_of_key(op.key) == KeyKind::plain;
    if (is_plain && op.kind == Kind::ok) ++plain_successes_;
    if (op.kind == Kind::ok) return;
    for (std::size_t i = 0; i < blaming_errors.size(); ++i) {
      if (!op.error.starts_with(blaming_errors.at(i))) continue;
      Rejections& seen = rejections_.at(i);
      // Some servers say "not the leader" like this. Only a rule of the description makes a
      // write's HTTP error definite.
      const bool is_declared =
          op.error.starts_with("HTTP") && op.kind == Kind::fail && event.changes;
      seen.is_routine = seen.is_routine || is_plain || is_declared;
      if (++seen.count > 1) continue;
      seen.first = {.first_symptom = op.time, .node = op.server(), .op = event.invocation.index};
      seen.example = op.server() + " rejected " + op.f + " " + to_json(event.invocation.value) +
                     " on " + op.key + " with '" + op.error + "'";
    }
  }

  std::optional<Observation> observe(const History& /*outline*/,
                                     const RunEvidence& /*run*/) override {
    const auto* found = std::ranges::find_if(rejections_, [&](const Rejections& seen) {
      return !seen.is_routine && std::min(seen.count, plain_successes_) >= enough_rejections;
    });
    if (found == rejections_.end()) return std::nullopt;
    return observation_of(
        {.anomaly = "valid-request-rejected",
         .sentence = found->example + "; " + std::to_string(found->count) +
                     " valid requests got such an error, and no request on a register did",
         .onset = found->first,
         .proven_at = never});
  }

 private:
  // Registers get at least half of the load, so an error of the node would have hit one of them.
  static constexpr std::size_t enough_rejections = 20;

  struct Rejections {
    std::size_t count = 0;
    bool is_routine = false;
    Onset first{};
    std::string example{};
  };

  std::size_t plain_successes_ = 0;
  std::array<Rejections, blaming_errors.size()> rejections_{};
};

struct RejectionsOracle final : EventOracle {
  static constexpr std::string_view name = "rejections";
  static constexpr std::string_view summary = "valid requests are not rejected as invalid";
  static constexpr int rank = 7;

  std::unique_ptr<EventOracleScan> scan_events() const override {
    return std::make_unique<RejectionScan>();
  }
  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "VALID REQUESTS ARE REJECTED";
  }
};

const Register<Oracle, RejectionsOracle> rejections_oracle_registered;

}  // namespace
}  // namespace clew
