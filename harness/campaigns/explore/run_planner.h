#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/campaigns/explore/costs.h"
#include "harness/campaigns/explore/repeats.h"
#include "harness/campaigns/explore/trial.h"
#include "harness/campaigns/explore/variations.h"
#include "harness/campaigns/shards/shard.h"
#include "nemesis/exam/exam_rounds.h"
#include "nemesis/rounds/generated_rounds.h"
#include "nemesis/rounds/random_schedule.h"
#include "nemesis/rounds/swarm.h"
#include "nemesis/rounds/sweep.h"
#include "reports/exploration/exploration.h"

namespace clew::explore {

// Draws the runs of a search. Three sources of rounds share the time equally: the sweep, the
// generated rounds with the scenarios, and the swarm. The one that has used least gets the next
// run. Where runs are few, all three share each run. The experiments are spread over the first
// runs.
class RunPlanner {
 public:
  struct Run {
    RunPlan plan{};
    RunShape shape{};
    std::map<std::string, rounds::Source*> sources{};  // By round.
    std::optional<std::size_t> turn{};                 // The account whose turn it is.
  };

  RunPlanner(const Subject& subject, std::uint64_t seed, const std::string& shard);

  Run first_run();  // It begins by measuring an election.
  Run next_run(Nanos time_left);
  // Only rounds of `source`. Each such run has the same cluster and load, and a new seed.
  Run plain_run(rounds::Source& source, Nanos election, Nanos time_left);
  // Each run must come back.
  void learn(const Run& run, const RunRecord& trial);
  void exchange(rounds::Memory& memory);

  std::uint64_t next_seed();
  Nanos election() const { return election_; }
  bool has_costly_starts() const { return costs_.has_costly_starts(); }
  Repeats& repeats() { return repeats_; }
  void allow_code_stalls();  // Unless --nemesis leaves them out.
  void report(Exploration& exploration) const;

 private:
  struct Account {
    rounds::Source* source = nullptr;
    ExploredSource done{};
    double used = 0;    // System calls, which unlike time repeat with the seed; seconds in the lab.
    double varied = 0;  // The part of that for runs with variations.
    int runs = 0, varied_runs = 0, under_way = 0;
    bool is_open = true;
  };

  std::vector<std::size_t> accounts_by_use() const;
  int variations_for(std::size_t turn) const;
  bool shares_runs() const { return has_costly_starts() || !subject_.test().simulated; }
  Nanos next_length(const RunShape& shape, Nanos time_left) const;
  std::uint64_t seed_for(const RunShape& shape);
  Run draw(const RunShape& shape, const std::vector<std::size_t>& accounts, Nanos length,
           rounds::Source* first_start);
  void charge(const Run& run, const RunRecord& trial);

  const Subject& subject_;
  const std::uint64_t seed_;
  const std::string shard_;
  rounds::Sweep sweep_;
  rounds::GeneratedRounds generated_{};
  rounds::Swarm swarm_{};
  ExamRounds exam_;
  std::array<Account, 3> accounts_{
      {{&sweep_, {"sweep"}}, {&generated_, {"generated"}}, {&swarm_, {"swarm"}}}};
  Variations variations_{subject_};
  Costs costs_{};
  Repeats repeats_{};
  Nanos election_ = std::chrono::seconds(1);  // Until it is measured.
  double usual_use_ = 1;                      // That of the last run.
  int seeds_ = 0, runs_ = 0;
};

}  // namespace clew::explore
