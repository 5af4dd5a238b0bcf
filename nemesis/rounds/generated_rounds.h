#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "nemesis/rounds/fault_turns.h"
#include "nemesis/rounds/races.h"
#include "nemesis/rounds/scenario_turns.h"
#include "nemesis/rounds/source.h"

namespace clew::rounds {

// The scenarios and the generated rounds, of a test or a search. The kind of round that has had the
// least of its share of the time goes next, with the faults that have taken effect least.
class GeneratedRounds final : public Source {
 public:
  GeneratedRounds();  // For a search, which may have all that is available to each draft.
  // For a test, which has the scenarios of `test`, and only the generated rounds that it names.
  explicit GeneratedRounds(PlannerSetting test);

  void allow_code_stalls(std::uint64_t seed) { slices_.emplace(seed); }
  bool has_code_stalls() const { return slices_.has_value(); }

  void begin_run(const AvailableFaults& available, Rng& rng) override;
  Nanos draw(Draft& draft) override;
  void learn(const std::vector<FaultRecord>& drawn, const Played& played) override;
  void pass_over(const Round& round) override { count(learnt_, round, election_); }
  void exchange(Memory& memory) override;

  // Of a test. Those for which it had no time, with the generated rounds in `named_rounds`.
  std::vector<std::string> unplayed(const std::vector<std::string>& named_rounds = {}) const;
  std::vector<std::string> skipped() const;          // They wait for an event that does not occur.
  std::vector<std::string> never_completed() const;  // Some step failed each time.

 private:
  struct Turns {
    ScenarioTurns scenarios;
    Chooser kinds{Chooser::in_proportion, 1.3};
    FaultTurns faults{};
  };

  double cost_of(const Round& round, Nanos length) const;
  void count(Turns& turns, const Round& round, Nanos length) const;
  bool can_draw(const std::string& kind, const Draft& draft) const;
  void end_last_round(Nanos end);
  void see_draft(const Draft& draft);
  Nanos draw_contention(Draft& draft);
  Nanos draw_rarest(Draft& draft);

  PlannerSetting run_{};  // In a search, that of the last draft.
  Turns learnt_;
  Turns planned_ = learnt_;  // With the rounds that were drawn and not yet played.
  std::vector<FaultSpec> few_{};
  std::optional<SliceDeck> slices_{};
  std::map<std::string, int> drawn_{};  // By name.
  int scenario_turns_ = 0;
  // Of the last draft.
  std::string last_name_{};
  Nanos last_start_{}, election_{1};
  std::size_t nodes_ = 0;
  bool has_costly_starts_ = false;
};

}  // namespace clew::rounds
