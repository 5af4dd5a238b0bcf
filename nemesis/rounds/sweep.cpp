#include "nemesis/rounds/sweep.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/fault_state/round_step.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"

namespace clew::rounds {
namespace {

constexpr int most_misses = 2;
// An operation that keeps ending its runs is swept with the moments that need no observation.
constexpr int most_observation_tries = 3 * tuning::observations;

// The goal by which the faults take turns.
std::string turn_of(const std::string& fault, bool is_first_start) {
  return fault + (is_first_start ? " in the first start" : "");
}

}  // namespace

Sweep::Sweep(const AvailableFaults& available, std::size_t shard, std::size_t shards)
    : strikes_(strikes_of(available)),
      shard_(shard),
      shards_(shards),
      may_idle_(available.may_idle),
      needed_observations_(available.has_fine_events ? tuning::observations : 1) {
  for (Operation& operation : routine_operations(available)) {
    rows_.push_back({.results = {operation.name, operation.what}});
    rows_.back().operation = std::move(operation);
    if (!rows_.back().operation.add) continue;
    add_moment(rows_.size() - 1, {trigger_event::applied, "its start"});
    add_moment(rows_.size() - 1, {trigger_event::healed, "its end"});
  }
}

bool Sweep::has_operations() const {
  return !strikes_.empty() &&
         std::ranges::any_of(rows_, [](const Row& it) { return it.operation.add != nullptr; });
}

// Shards learn by themselves, so a cell's name decides whose it is, and not its place.
void Sweep::add_moment(std::size_t row, SweepMoment moment) {
  Row& it = rows_[row];
  for (std::size_t strike = 0; strike < strikes_.size(); ++strike)
    for (const bool is_idle : {false, true}) {
      const Strike& of = strikes_[strike];
      const std::string name =
          it.operation.name + moment.name() + of.fault.fault + of.fault.kind + of.target;
      if (!fits(of, it.operation, moment) ||
          (is_idle && !(may_idle_ && it.operation.add && !moment.is_routine)) ||
          Rng::stream(is_idle ? 1 : 0, name).below(shards_) != shard_)
        continue;
      open_[of.fault.fault].push_back(cells_.size());
      cells_.push_back({row, it.moments.size(), strike, is_idle});
    }
  it.moments.push_back(std::move(moment));
}

Draft& Sweep::name_round(Draft& draft, const std::string& operation) {
  draft.name = operation == first_start_round ? operation : "sweep-" + operation;
  draft.number = ++rounds_;  // Over all runs, so that the name says which cell comes back.
  return draft;
}

bool Sweep::needs_observation(const Row& row) const {
  return !row.is_learnt &&
         (row.under_way == 0 || row.observations + row.under_way < needed_observations_) &&
         row.tries < most_observation_tries;
}

Nanos Sweep::draw(Draft& draft, bool has_costly_starts) {
  if (has_costly_starts) needed_observations_ = 1;
  const bool awaits_calm =
      std::ranges::any_of(under_way_, [](const auto& it) { return !it.second.row; });
  if (!calm_ && !awaits_calm) return observe(draft, std::nullopt);
  for (std::size_t row = 0; row < rows_.size(); ++row)
    if (rows_[row].operation.add && needs_observation(rows_[row])) return observe(draft, row);
  return play_cell(draft, false, has_costly_starts);
}

void Sweep::draw_first_start(Draft& draft) {
  if (rows_.empty() || rows_.front().operation.add) return;
  needs_observation(rows_.front()) ? observe(draft, 0) : play_cell(draft, true, false);
}

Nanos Sweep::observe(Draft& draft, std::optional<std::size_t> row) {
  const Operation calm{.name = "calm",
                       .subject = "all",
                       .add = [](Draft& it, const std::string& /*subject*/, const Trigger& start) {
                         const std::string begin = it.add_mark("all", start, longest_step);
                         it.steps.back().lasts = it.elections(tuning::longest_fault);
                         return OperationSteps{begin, begin, it.steps.back().lasts};
                       }};
  const Operation& operation = row ? rows_[*row].operation : calm;
  const OperationSteps steps = add_operation(name_round(draft, operation.name), operation, false);
  std::ranges::find(draft.steps, steps.begin, &FaultRecord::id)->parameters = {{"observe", "true"}};
  under_way_[draft.round()] = {.row = row, .step = steps.step};
  if (row) ++rows_[*row].under_way;
  return steps.length;
}

bool Sweep::can_play(const Cell& cell, const AvailableFaults& available,
                     bool is_first_start) const {
  const std::string& fault = strikes_[cell.strike].fault.fault;
  return (rows_[cell.row].operation.add == nullptr) == is_first_start &&
         (!cell.is_idle || available.may_idle) &&
         (available.has(fault) || (fault == "elect" ? available.may_elect : fault == "flood"));
}

Chooser::Offer Sweep::offer_of(const Cell& cell, bool has_costly_starts) const {
  const Row& row = rows_[cell.row];
  const Strike& strike = strikes_[cell.strike];
  const SweepMoment& moment = row.moments[cell.moment];
  const std::string pair = row.operation.name + " " + strike.fault.fault,
                    at = " at " + std::to_string(cell.moment);
  const double starts =
      row.operation.server_starts +
      server_starts(
          {{.fault = strike.fault.fault, .kind = strike.fault.kind, .target = strike.target}}, 3);
  // Some moments depend on a server's settings, or on chance.
  const double tries = 1 + 2.0 * moment.misses / (moment.hits + 1);
  // Many operations have the moments of a start, and few those of their own. So a moment is one
  // goal for all of them.
  return {{{moment.has_node() ? moment.name() + " by " + strike.fault.fault : pair + at, 1},
           {pair, 1},
           {row.operation.name + at, tuning::new_detail},
           {pair + " " + strike.fault.kind + " " + strike.target, tuning::new_detail},
           {pair + (cell.is_idle ? " idle" : " under load"), tuning::new_detail}},
          tries * (has_costly_starts ? std::sqrt(1 + starts / tuning::usual_starts) : 1)};
}

// The fault comes first, by its weight. Otherwise one with many kinds and targets would prevail.
std::optional<std::size_t> Sweep::take_cell(Draft& draft, bool is_first_start,
                                            bool has_costly_starts) {
  const auto is_playable = [&](std::size_t it) {
    return can_play(cells_[it], draft.available, is_first_start);
  };
  std::vector<std::vector<std::size_t>*> faults;
  std::vector<Chooser::Offer> offers;
  for (auto& [fault, open] : open_)
    if (const auto cell = std::ranges::find_if(open, is_playable); cell != open.end()) {
      faults.push_back(&open);
      offers.push_back({{{turn_of(fault, is_first_start), strikes_[cells_[*cell].strike].weight}}});
    }
  if (faults.empty()) return std::nullopt;
  std::vector<std::size_t>& open = *faults[chooser_.choose(offers, draft.rng)];

  std::vector<std::size_t> cells;
  std::ranges::copy_if(open, std::back_inserter(cells), is_playable);
  draft.rng.shuffle(cells);
  cells.resize(std::min(cells.size(), tuning::compared_cells));
  offers.clear();
  for (const std::size_t it : cells) offers.push_back(offer_of(cells_[it], has_costly_starts));
  const std::size_t chosen = cells[chooser_.choose(offers, draft.rng)];
  std::erase(open, chosen);
  return chosen;
}

Nanos Sweep::play_cell(Draft& draft, bool is_first_start, bool has_costly_starts) {
  const std::optional<std::size_t> index = take_cell(draft, is_first_start, has_costly_starts);
  if (!index) return {};
  const Cell& cell = cells_[*index];
  const Row& row = rows_[cell.row];
  const OperationSteps steps =
      add_operation(name_round(draft, row.operation.name), row.operation, cell.is_idle);
  const std::string strike =
      add_strike(draft, steps, row.moments[cell.moment], strikes_[cell.strike]);
  under_way_[draft.round()] = {cell.row, index, steps.step, strike};
  return steps.length + draft.election;
}

void Sweep::learn(Row& row, std::vector<SweepMoment> seen) {
  for (SweepMoment& earlier : row.candidates) {
    const auto again = std::ranges::find(seen, earlier.name(), &SweepMoment::name);
    if (again == seen.end()) earlier.event.clear();
  }
  std::erase_if(row.candidates, [](const SweepMoment& it) { return it.event.empty(); });
  if (++row.observations == 1) row.candidates = seen;
  if (row.observations < needed_observations_ || std::exchange(row.is_learnt, true)) return;

  std::vector<SweepMoment> moments = distinct_moments(
      row.candidates, row.operation.add && calm_ ? *calm_ : std::set<std::string>{});
  const std::size_t count = std::min(moments.size(), tuning::most_moments);
  for (std::size_t i = 0; i < count; ++i) {
    SweepMoment& it = moments[i * moments.size() / count];
    it.time = std::max(it.time, std::ranges::find(seen, it.name(), &SweepMoment::name)->time);
    add_moment(static_cast<std::size_t>(&row - rows_.data()), std::move(it));
  }
}

void Sweep::see(const std::vector<FaultRecord>& schedule, const Outcome& outcome) {
  const auto rounds = named_rounds(outcome.played);
  const auto played = [&](const std::string& name) {
    const auto found =
        std::ranges::find(rounds, name, [](const auto& it) { return round_of(it.front()); });
    return found == rounds.end() ? std::vector<FaultRecord>{} : *found;
  };
  std::string blamed;
  bool has_swept = false;
  for (const auto& round : named_rounds(schedule))
    for (const FaultRecord& step : played(round_of(round.front())))
      if (step.applied <= outcome.symptom && step.applied != never &&
          !effects_of(step).observes_only)
        blamed = round_of(step);
  for (const auto& round : named_rounds(schedule)) {
    const auto drawn = under_way_.extract(round_of(round.front()));
    if (!drawn) continue;
    has_swept |= !is_in_first_start(round.front());
    see_round(drawn.mapped(), played(drawn.key()), outcome,
              drawn.key() == blamed && outcome.verdict != Outcome::Verdict::passed);
  }
  if (has_swept) took_ += outcome.took;
}

void Sweep::pass_over(const std::vector<FaultRecord>& round) {
  const auto drawn = under_way_.find(round_of(round.front()));
  if (drawn == under_way_.end() || !drawn->second.cell) return put_back(round);
  const std::size_t cell = *drawn->second.cell;
  open_[strikes_[cells_[cell].strike].fault.fault].push_back(cell);
  under_way_.erase(drawn);
}

void Sweep::see_round(const Round& round, const std::vector<FaultRecord>& played,
                      const Outcome& outcome, bool takes_blame) {
  const auto record_of = [&](const std::string& id) {
    const auto found = std::ranges::find(played, id, &FaultRecord::id);
    return found == played.end() ? FaultRecord{} : *found;
  };
  const FaultRecord step = record_of(round.step);
  const bool is_first_start = round.row && !rows_[*round.row].operation.add;
  // What a broken cluster makes of a round says nothing of that round.
  const bool has_begun =
      !played.empty() && (is_first_start || played.front().applied < outcome.symptom);
  const auto recovered = std::ranges::find_if(outcome.moments, [&](const Moment& it) {
    return has_begun && it.event == Moment::recovered && it.round == round_of(played.front());
  });
  const bool has_recovered =
      is_first_start ? has_begun && !takes_blame : recovered != outcome.moments.end();
  if (!round.row) {
    if (!has_recovered) return;
    calm_.emplace();
    for (const SweepMoment& it : moments_of(played, outcome.moments))
      calm_->insert(it.event + it.match);
    return;
  }

  Row& row = rows_[*round.row];
  const bool is_complete = is_first_start ? has_recovered : step.verified && step.error.empty();
  if (has_begun) ++(is_complete ? row.results.completed : row.results.incomplete);
  if (recovered != outcome.moments.end() &&
      row.results.recoveries.size() < SweptOperation::most_recoveries) {
    Nanos last_heal{};
    for (const FaultRecord& it : played)
      if (it.applied != never && it.healed != never) last_heal = std::max(last_heal, it.healed);
    row.results.recoveries.push_back(std::max(recovered->time - last_heal, Nanos{0}));
  }
  if (!round.cell) {
    --row.under_way;
    row.tries += has_begun ? 1 : 0;
    if (is_complete && has_recovered) learn(row, moments_of(played, outcome.moments));
    return;
  }

  Cell& cell = cells_[*round.cell];
  cell.is_played = has_begun && (record_of(round.strike).applied != never || takes_blame);
  cell.has_failed = cell.is_played && takes_blame && outcome.verdict == Outcome::Verdict::failed;
  cell.is_undecided = cell.is_played && takes_blame && !cell.has_failed;
  cell.misses += has_begun && !cell.is_played ? 1 : 0;
  const std::string& fault = strikes_[cell.strike].fault.fault;
  // A fault that can never strike there must still use up its turns.
  if (!cell.is_played) chooser_.count(offer_of(cell, false).goals, has_begun ? -0.5 : -1);
  if (!has_begun) chooser_.count({{turn_of(fault, is_first_start), 1}}, -1);
  SweepMoment& moment = row.moments[cell.moment];
  if (has_begun) ++(record_of(round.strike).due == never ? moment.misses : moment.hits);
  if (!cell.is_played && cell.misses < most_misses) open_[fault].push_back(*round.cell);
}

SweepGrid Sweep::grid() const {
  SweepGrid grid{.took = took_};
  for (const Row& row : rows_)
    grid.operations.emplace_back(row.results).moments = row.moments.size();
  for (const Cell& cell : cells_) {
    std::vector<SweptFault>& faults = grid.operations[cell.row].faults;
    const std::string& fault = strikes_[cell.strike].fault.fault;
    auto it = std::ranges::find(faults, fault, &SweptFault::fault);
    if (it == faults.end()) it = faults.insert(it, {fault});
    ++it->cells;
    it->played += cell.is_played ? 1 : 0;
    it->missed += cell.misses >= most_misses ? 1 : 0;
    it->failed += cell.has_failed ? 1 : 0;
    it->undecided += cell.is_undecided ? 1 : 0;
  }
  return grid;
}

}  // namespace clew::rounds
