#pragma once

#include <optional>
#include <vector>

#include "harness/campaigns/minimize/shrinker.h"
#include "harness/campaigns/minimize/variants.h"

namespace clew {

// Looks for a plan that fails under many seeds. It repeats the rounds of small failures, tries
// variants of them, and gives the most runs to the one with the most failures for its time.
class Amplifier {
 public:
  Amplifier(const std::vector<PlanShrinker::Step>& steps, Nanos election);

  std::optional<Proposal> next();  // Without its seed. Nothing once a plan fails in most runs.
  void see(std::size_t number, const Trial& trial);
  const RunPlan& likeliest() const;

 private:
  struct Arm {
    PlanVariant variant{};
    RunPlan plan{};
    Rate rate{};
    int under_way = 0;
    Nanos took{};
    bool is_impossible = false;
  };

  void add(const PlanVariant& variant);
  double yield(const Arm& arm, double bonus) const;

  const RunPlan first_;
  std::vector<Arm> arms_{};
  std::uint64_t runs_ = 0;
  Nanos took_{};
};

}  // namespace clew
