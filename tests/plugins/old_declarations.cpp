// A report that uses what the released plug-ins do not reach: their model, and declarations that
// differ between releases.

#include <released/model.h>

#include <array>
#include <optional>
#include <string>
#include <type_traits>

#include "checkers/key_judge.h"
#include "reports/reporter.h"
#include "reports/results/findings.h"
#include "reports/results/fingerprint.h"

namespace clew {
namespace {

static_assert(std::is_same_v<decltype(fail_alike(Results{}, Results{})), bool>);

bool names_one_leader(const Results& results) {
  for (const LeaderSpan& span : results.leaders) {
    const Nanos time = span.from + Nanos{1};
    const LeaderSpan* as_in_0_3 = leader_at(results, span.node, time, time);
    const std::optional<LeaderSpan> as_in_0_4 = leader_at(results, span.node, time, time);
    if (as_in_0_3 != nullptr && as_in_0_4) return as_in_0_3->node == as_in_0_4->node;
  }
  return false;
}

Outcome outcome_of_reading(int value) {
  const History history(
      {{.index = 0, .time = Nanos{1}, .f = "raise", .value = 2},
       {.index = 1, .time = Nanos{2}, .kind = Kind::ok, .f = "raise", .value = 2},
       {.index = 2, .time = Nanos{3}, .f = "read"},
       {.index = 3, .time = Nanos{4}, .kind = Kind::ok, .f = "read", .value = value}});
  return linearizable<HighWater>()->check(history, {}, {}).outcome;
}

class OldDeclarations final : public Reporter {
 public:
  static constexpr std::string_view name = "old-declarations";
  static constexpr std::string_view summary = "calls functions as earlier releases declared them";
  static constexpr std::array<OptionSpec, 0> options{};
  explicit OldDeclarations(const Options& /*given*/) {}

  std::string_view file_name() const override { return "old-declarations.txt"; }
  std::string render(const Results& results) const override {
    std::string text;
    if (names_one_leader(results)) text += "the pointer and the optional name one leader\n";
    if (outcome_of_reading(2) == Outcome::valid && outcome_of_reading(1) == Outcome::invalid)
      text += "the model accepts 2 and rejects 1\n";
    return text;
  }
};

const Register<Reporter, OldDeclarations> old_declarations_registered;

}  // namespace
}  // namespace clew
