#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/records/sweep_grid.h"
#include "nemesis/rounds/chooser.h"
#include "nemesis/rounds/sweep_cells.h"

namespace clew::rounds {

// Strikes inside each routine operation. It first observes an operation to learn its moments. A
// cell is one fault at one target and one moment, under load or idle. The cells are played without
// repeats, broadly first. It uses no clock.
class Sweep {
 public:
  // What became of a schedule.
  struct Outcome {
    std::vector<FaultRecord> played{};
    std::vector<Moment> moments{};
    enum class Verdict : std::uint8_t { passed, failed, undecided } verdict = Verdict::passed;
    Nanos symptom = never;  // Unless it passed, the last round before this takes the blame.
    Nanos took{};
  };

  // Shard `shard` of `shards`, from 0, has only its share of the cells.
  explicit Sweep(const AvailableFaults& available, std::size_t shard = 0, std::size_t shards = 1);

  // Both leave the draft empty if its faults can play nothing.
  Nanos draw(Draft& draft, bool has_costly_starts = false);
  void draw_first_start(Draft& draft);

  // Each schedule with a round of this sweep must come back through one of these.
  void see(const std::vector<FaultRecord>& schedule, const Outcome& outcome);
  void put_back(const std::vector<FaultRecord>& schedule) { see(schedule, {}); }
  // Like put_back(), but the round has had its turn. Otherwise it would be drawn again at once.
  void pass_over(const std::vector<FaultRecord>& round);

  bool has_operations() const;  // Besides the first start.
  SweepGrid grid() const;

 private:
  struct Row {
    Operation operation{};
    int observations = 0, under_way = 0, tries = 0;
    std::vector<SweepMoment> candidates{};  // They have come in each observation so far.
    bool is_learnt = false;
    std::vector<SweepMoment> moments{};
    SweptOperation results{};
  };
  struct Cell {
    std::size_t row = 0, moment = 0, strike = 0;
    bool is_idle = false, is_played = false, has_failed = false, is_undecided = false;
    int misses = 0;
  };
  struct Round {                               // That was drawn, and has not come back.
    std::optional<std::size_t> row{}, cell{};  // Neither: it observes the calm cluster.
    std::string step{}, strike{};
  };

  Draft& name_round(Draft& draft, const std::string& operation);
  bool needs_observation(const Row& row) const;
  Nanos observe(Draft& draft, std::optional<std::size_t> row);
  std::optional<std::size_t> take_cell(Draft& draft, bool is_first_start, bool has_costly_starts);
  Nanos play_cell(Draft& draft, bool is_first_start, bool has_costly_starts);
  bool can_play(const Cell& cell, const AvailableFaults& available, bool is_first_start) const;
  Chooser::Offer offer_of(const Cell& cell, bool has_costly_starts) const;
  void learn(Row& row, std::vector<SweepMoment> seen);
  void add_moment(std::size_t row, SweepMoment moment);
  void see_round(const Round& round, const std::vector<FaultRecord>& played, const Outcome& outcome,
                 bool takes_blame);

  const std::vector<Strike> strikes_;
  const std::size_t shard_, shards_;
  const bool may_idle_;
  std::vector<Row> rows_{};
  std::vector<Cell> cells_{};
  std::map<std::string, std::vector<std::size_t>> open_{};  // Places in cells_, by fault.
  std::map<std::string, Round> under_way_{};
  std::optional<std::set<std::string>> calm_{};  // What a cluster does by itself.
  Chooser chooser_{Chooser::in_proportion};
  int rounds_ = 0, needed_observations_;
  Nanos took_{};
};

}  // namespace clew::rounds
