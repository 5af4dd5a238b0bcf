#include "nemesis/rounds/sweep.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include "harness/fault_state/round_step.h"
#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"

namespace clew::rounds {
namespace {

// An operation that keeps ending its runs is swept with the moments that need no observation.
constexpr int most_observation_tries = 4;

// The rows are those of the usual cluster. A run may have another size, and lack some operations.
std::set<std::string> operations_of(const AvailableFaults& available) {
  std::set<std::string> names;
  for (const Operation& it : routine_operations(available)) names.insert(it.name);
  return names;
}

// At most so many, evenly spaced.
std::vector<SweepMoment*> spread(const std::vector<SweepMoment*>& all, std::size_t most) {
  std::vector<SweepMoment*> some;
  const std::size_t count = std::min(all.size(), most);
  some.reserve(count);
  for (std::size_t i = 0; i < count; ++i)
    some.push_back(all[(2 * i + 1) * all.size() / (2 * count)]);
  return some;
}

}  // namespace

Sweep::Sweep(const AvailableFaults& available, std::size_t shard, std::size_t shards)
    : strikes_(strikes_of(available)),
      shard_(shard),
      shards_(shards),
      may_idle_(available.has_helper("write-pause")),
      file_steps_(available, shard, shards),
      needed_sightings_(available.has_fine_events ? 2 : 1) {
  for (Operation& operation : routine_operations(available)) {
    rows_.push_back({.results = {operation.name, operation.what}});
    rows_.back().operation = std::move(operation);
    if (!rows_.back().operation.add) continue;
    add_moment(rows_.size() - 1,
               {.event = trigger_event::applied, .match = "its start", .is_basic = true});
    add_moment(rows_.size() - 1,
               {.event = trigger_event::healed, .match = "its end", .is_basic = true});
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
      const std::size_t tier =
          std::max<std::size_t>(of.tier, it.operation.is_basic && moment.is_basic ? 0 : 1);
      open_.at(tier).push_back(cells_.size());
      cells_.push_back({row,
                        it.moments.size(),
                        strike,
                        tier,
                        is_idle,
                        {Rng::stream(is_idle ? 1 : 0, name + (of.is_once ? " once" : "")).next()}});
    }
  it.moments.push_back(std::move(moment));
}

Draft& Sweep::name_round(Draft& draft, const std::string& operation) {
  draft.name = operation == first_start_round ? operation : sweep_prefix + operation;
  draft.number = ++rounds_;  // Over all runs, so that the name says which cell comes back.
  return draft;
}

// The first start has no cells that could show its moments a second time.
bool Sweep::needs_observation(const Row& row) {
  return row.observations < (row.moments.empty() ? 2 : 1) && !row.is_being_observed &&
         row.tries < most_observation_tries;
}

Nanos Sweep::draw(Draft& draft) {
  if (draft.traits.has_costly_starts) needed_sightings_ = 1;
  if (!calm_ &&
      std::ranges::all_of(under_way_, [](const auto& it) { return it.second.row.has_value(); }))
    return observe(draft, std::nullopt);
  // The last is the part of the first tier that the file steps get.
  std::vector<Chooser::Offer> turns;
  for (const double share :
       {tuning::tier_shares[0] - tuning::file_step_share, tuning::tier_shares[1],
        tuning::tier_shares[2], tuning::file_step_share})
    turns.push_back({{{std::to_string(turns.size()), share}}});
  std::vector<std::size_t> tiers{0, 1, 2, 3};
  while (!tiers.empty()) {
    const auto turn = static_cast<std::ptrdiff_t>(tiers_.best(turns, draft.rng));
    const std::size_t tier = tiers.at(static_cast<std::size_t>(turn));
    const Nanos length =
        tier < open_.size() ? draw_from_tier(draft, tier) : file_steps_.draw(draft);
    // A tier that has nothing to play loses its turn, or it would catch up later.
    tiers_.count(turns.at(static_cast<std::size_t>(turn)).goals,
                 cost_of(draft.steps, 1 + 1.0 * length / draft.election,
                         draft.available.nodes.size(), draft.traits.has_costly_starts));
    if (!draft.steps.empty()) return length;
    tiers.erase(tiers.begin() + turn);
    turns.erase(turns.begin() + turn);
  }
  return {};
}

// Observations and cells alternate, so that the sweep strikes from its first run on.
Nanos Sweep::draw_from_tier(Draft& draft, std::size_t tier) {
  std::vector<std::size_t> rows;
  std::vector<Chooser::Offer> offers;
  const std::set<std::string> possible = operations_of(draft.available);
  for (std::size_t row = 0; row < rows_.size(); ++row)
    if (const Operation& it = rows_[row].operation; it.add && possible.contains(it.name) &&
                                                    it.is_basic == (tier == 0) &&
                                                    needs_observation(rows_[row])) {
      rows.push_back(row);
      offers.push_back({{{it.name, 1}}});
    }
  if (rows.empty() || !may_observe_) {
    const Nanos length = play_cell(draft, tier, false);
    may_observe_ = may_observe_ || !draft.steps.empty();
    if (rows.empty() || may_observe_) return length;
  }
  may_observe_ = false;
  return observe(draft, rows[observed_.choose(offers, draft.rng)]);
}

bool Sweep::observes_first_start() const {
  return !rows_.empty() && !rows_.front().operation.add && needs_observation(rows_.front());
}

Nanos Sweep::FirstStart::draw(Draft& draft) {
  if (sweep_.observes_first_start()) return sweep_.observe(draft, 0);
  for (std::size_t tier = 0; tier < sweep_.open_.size() && draft.steps.empty(); ++tier)
    sweep_.play_cell(draft, tier, true);
  return {};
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
  if (!operation.add) draft.steps.front().parameters = {{"observe", "true"}};
  under_way_[draft.round()] = {.row = row, .step = steps.step};
  if (row) rows_[*row].is_being_observed = true;
  return steps.length;
}

bool Sweep::can_play(const Cell& cell, const AvailableFaults& available,
                     bool is_first_start) const {
  const std::string& fault = strikes_[cell.strike].fault.fault;
  return (rows_[cell.row].operation.add == nullptr) == is_first_start &&
         (!cell.is_idle || available.has_helper("write-pause")) &&
         (available.has(fault) || available.has_helper(fault));
}

Chooser::Offer Sweep::offer_of(const Cell& cell, bool has_costly_starts) const {
  const Row& row = rows_[cell.row];
  const Strike& strike = strikes_[cell.strike];
  const SweepMoment& moment = row.moments[cell.moment];
  const std::string& fault = strike.fault.fault;
  const std::string pair = row.operation.name + " " + fault, at = " at " + moment.name();
  const double starts =
      row.operation.server_starts +
      server_starts({{.fault = fault, .kind = strike.fault.kind, .target = strike.target}}, 3);
  // Some moments depend on a server's settings, or on chance.
  const double tries = 1 + 2.0 * moment.misses / (moment.hits + 1);
  // Many operations have the moments of a start, and few those of their own. So a moment is one
  // goal for all of them.
  return {{{moment.has_node() ? moment.name() + " by " + fault : pair + at, 1},
           {pair, 1},
           {fault + ":" + strike.fault.kind, 1},
           {row.operation.name + at, tuning::new_detail},
           {pair + " " + strike.fault.kind + " " + strike.target, tuning::new_detail},
           {pair + (cell.is_idle ? " idle" : " under load"), tuning::new_detail}},
          tries * (has_costly_starts ? std::sqrt(1 + starts / 2) : 1)};
}

Nanos Sweep::play_cell(Draft& draft, std::size_t tier, bool is_first_start) {
  std::vector<std::size_t> playable;
  const std::set<std::string> possible = operations_of(draft.available);
  std::ranges::copy_if(open_.at(tier), std::back_inserter(playable), [&](std::size_t it) {
    return possible.contains(rows_[cells_[it].row].operation.name) &&
           can_play(cells_[it], draft.available, is_first_start);
  });
  if (playable.empty()) return {};
  keep_least_recent(playable, cells_);
  draft.rng.shuffle(playable);
  playable.resize(std::min(playable.size(), tuning::compared_cells));
  std::vector<Chooser::Offer> offers;
  offers.reserve(playable.size());
  for (const std::size_t it : playable)
    offers.push_back(offer_of(cells_[it], draft.traits.has_costly_starts));
  const std::size_t chosen = playable[chooser_.choose(offers, draft.rng)];
  std::erase(open_.at(tier), chosen);

  const Cell& cell = cells_[chosen];
  const Row& row = rows_[cell.row];
  const OperationSteps steps =
      add_operation(name_round(draft, row.operation.name), row.operation, cell.is_idle);
  const std::string strike =
      add_strike(draft, steps, row.moments[cell.moment], strikes_[cell.strike]);
  under_way_[draft.round()] = {cell.row, chosen, steps.step, strike};
  return steps.length + draft.election;
}

void Sweep::open_moments(std::size_t row) {
  Row& it = rows_[row];
  std::vector<SweepMoment> confirmed;
  std::ranges::copy_if(it.candidates, std::back_inserter(confirmed), [&](const SweepMoment& each) {
    return it.sightings[each.name()] >= needed_sightings_;
  });
  confirmed =
      distinct_moments(confirmed, it.operation.add && calm_ ? *calm_ : std::set<std::string>{});
  std::vector<SweepMoment*> fresh, lines;
  for (SweepMoment& each : confirmed)
    if (std::ranges::count(it.moments, each.name(), &SweepMoment::name) == 0)
      fresh.push_back(&each);
  fresh = spread(fresh, tuning::most_moments - std::min(it.moments.size(), tuning::most_moments));

  const auto is_line = [](const SweepMoment& each) { return each.event == trigger_event::log; };
  std::ranges::copy_if(fresh, std::back_inserter(lines),
                       [&](auto* each) { return is_line(*each); });
  const auto basic = static_cast<std::size_t>(std::ranges::count_if(
      it.moments, [&](const SweepMoment& each) { return each.is_basic && is_line(each); }));
  for (SweepMoment* each : spread(lines, tuning::basic_lines - basic)) each->is_basic = true;
  for (SweepMoment* each : fresh) add_moment(row, std::move(*each));
}

void Sweep::learn(const std::vector<FaultRecord>& drawn, const Played& played) {
  file_steps_.learn(drawn, played);
  std::set<std::size_t> rows;
  for (const Round& round : named_rounds(drawn))
    if (const auto own = under_way_.extract(round_of(round.front()))) {
      see_round(own.mapped(), own.key(), played);
      if (const auto row = own.mapped().row) rows.insert(*row);
    }
  for (const std::size_t row : rows)
    if (calm_ || !rows_[row].operation.add) open_moments(row);
}

void Sweep::pass_over(const Round& round) {
  file_steps_.pass_over(round);
  const auto own = under_way_.extract(round_of(round.front()));
  if (!own) return;
  const Drawn& drawn = own.mapped();
  if (drawn.cell)
    open_.at(cells_[*drawn.cell].tier).push_back(*drawn.cell);
  else if (drawn.row)
    rows_[*drawn.row].is_being_observed = false;
}

void Sweep::exchange(Memory& memory) {
  file_steps_.exchange(memory);
  tiers_.exchange(memory.turns["tiers"]);
  chooser_.exchange(memory.turns["cells"]);
  observed_.exchange(memory.turns["observations"]);
  for (Cell& cell : cells_) cell.state.exchange(memory);
  for (std::vector<std::size_t>& open : open_)
    std::erase_if(open, [&](std::size_t it) { return cells_[it].state.is_done(); });
}

void Sweep::see_round(const Drawn& drawn, const std::string& name, const Played& played) {
  const PlayedRound round(name, played);
  const bool is_first_start = drawn.row && !rows_[*drawn.row].operation.add;
  const auto recovered = std::ranges::find_if(played.moments, [&](const Moment& it) {
    return round.has_begun && it.event == Moment::recovered && it.round == name;
  });
  const bool has_recovered = is_first_start
                                 ? round.has_begun && round.verdict == Played::Verdict::passed
                                 : recovered != played.moments.end();
  const std::vector<SweepMoment> seen =
      has_recovered ? moments_of(round.steps, played.moments) : std::vector<SweepMoment>{};
  if (!drawn.row) {
    if (!has_recovered) return;
    calm_.emplace();
    for (const SweepMoment& it : seen) calm_->insert(it.event + it.match);
    return;
  }

  Row& row = rows_[*drawn.row];
  const FaultRecord step = round.step(drawn.step);
  const bool is_complete = is_first_start ? has_recovered : step.verified && step.error.empty();
  if (round.has_begun) ++(is_complete ? row.results.completed : row.results.incomplete);
  if (recovered != played.moments.end() &&
      row.results.recoveries.size() < SweptOperation::most_recoveries) {
    const Nanos last_heal = start_of_round(round.steps) + length_as_played(round.steps);
    row.results.recoveries.push_back(std::max(recovered->time - last_heal, Nanos{0}));
  }
  for (const SweepMoment& it : seen) ++row.sightings[it.name()];
  if (drawn.cell) return see_cell(drawn, *drawn.cell, round);
  row.is_being_observed = false;
  row.tries += round.has_begun ? 1 : 0;
  if (is_complete && has_recovered && ++row.observations == 1) row.candidates = seen;
}

void Sweep::see_cell(const Drawn& drawn, std::size_t cell, const PlayedRound& round) {
  Cell& it = cells_[cell];
  it.state.see(round, drawn.strike);
  // A fault that can never strike there must still use up its turns.
  if (!it.state.is_played)
    chooser_.count(offer_of(it, false).goals, round.has_begun ? tuning::vain_step - 1 : -1);
  SweepMoment& moment = rows_[it.row].moments[it.moment];
  if (round.has_begun) ++(round.step(drawn.strike).due == never ? moment.misses : moment.hits);
  if (!it.state.is_done()) open_.at(it.tier).push_back(cell);
}

SweepGrid Sweep::grid() const {
  SweepGrid grid{.tiers = std::vector<SweptFault>(open_.size())};
  for (const Row& row : rows_)
    grid.operations.emplace_back(row.results).moments = row.moments.size();
  for (const Cell& cell : cells_) {
    cell.state.add_to(grid.operations[cell.row].faults, strikes_[cell.strike].fault.fault);
    cell.state.add_to(grid.tiers[cell.tier]);
  }
  if (SweptOperation steps = file_steps_.results(); !steps.faults.empty()) {
    for (const SweptFault& it : steps.faults) grid.tiers.front().add(it);
    grid.operations.push_back(std::move(steps));
  }
  return grid;
}

}  // namespace clew::rounds
