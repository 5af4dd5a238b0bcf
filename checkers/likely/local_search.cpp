#include "checkers/likely/local_search.h"

#include <algorithm>
#include <array>
#include <bit>
#include <functional>
#include <utility>

#include "harness/util/check.h"

namespace clew {
namespace {

// A systematic attempt goes back from the end of the best path, and the dead ends that are known
// let it continue the work of the last one. A random one starts earlier, and applies calls early.
// A frugal one starts before a recent spare, which may only have put off the dead end.
enum class AttemptStyle : std::uint8_t { systematic, random, frugal };
struct AttemptPlan {
  AttemptStyle style = AttemptStyle::systematic;
  std::uint32_t more_spares = 0;  // Than the best path has.
};
constexpr std::array<AttemptPlan, 8> plans_of_round{{{AttemptStyle::systematic, 0},
                                                     {AttemptStyle::random, 0},
                                                     {AttemptStyle::systematic, 1},
                                                     {AttemptStyle::random, 1},
                                                     {AttemptStyle::frugal, 0},
                                                     {AttemptStyle::systematic, 2},
                                                     {AttemptStyle::random, 3},
                                                     {AttemptStyle::systematic, 1U << 30}}};
// Steps without progress, and how many typical calls back an attempt may start.
constexpr std::uint64_t systematic_steps = 1500, random_steps = 500, frugal_steps = 4000;
constexpr std::size_t random_reach = 2, frugal_reach = 4;

// 1, 2, 1, 4, 1, 2, 1, 8 ...: many short searches and a few long ones, as nobody knows which of the
// two a place needs.
std::size_t scale_of(std::size_t round) { return std::size_t{1} << std::countr_zero(round + 1); }

}  // namespace

LocalSearch::LocalSearch(OrderPrefix& prefix, const Budget& budget, std::uint64_t max_steps)
    : prefix_(prefix), budget_(budget), max_steps_(max_steps), furthest_(prefix.rank()) {}

bool LocalSearch::extend(Rank goal, std::size_t first, std::size_t last) {
  std::size_t number = first * plans_of_round.size();
  while (furthest_ < goal) {
    if (is_over_ || number >= last * plans_of_round.size()) return false;
    const Rank before = furthest_;
    begin_attempt(number);
    // Progress has begun a first attempt at the next place.
    if (search(goal)) break;
    number = furthest_ > before ? 1 : number + 1;
    // More spares only help if there are any.
    while (!has_met_spares_ && plans_of_round.at(number % plans_of_round.size()).more_spares > 0)
      ++number;
  }
  return true;
}

void LocalSearch::begin_attempt(std::size_t number) {
  const auto [planned_style, more_spares] = plans_of_round.at(number % plans_of_round.size());
  const std::size_t round = number / plans_of_round.size(), scale = scale_of(round);
  const bool is_frugal = planned_style == AttemptStyle::frugal && round > 0 && has_met_spares_;
  attempt_ = {.serial = attempt_.serial + 1,
              .round = round,
              .is_random = planned_style != AttemptStyle::systematic && !is_frugal,
              .max_spares = best_spares_before(best_.size()) + more_spares,
              .max_steps = systematic_steps * scale};
  const auto random_start = [&](std::size_t reach) {
    const std::size_t ranks = reach * static_cast<std::size_t>(prefix_.duration());
    return first_step_within(best_.size(), furthest_,
                             static_cast<Rank>(hash_all({attempt_.serial}) % ranks));
  };
  std::size_t start = best_.size();
  if (attempt_.is_random) {
    start = random_start(random_reach * std::min<std::size_t>(scale, 8));
    attempt_.max_steps = random_steps;
  } else if (is_frugal) {
    start = random_start(frugal_reach);
    attempt_.max_spares = best_spares_before(start);
    attempt_.max_steps = frugal_steps * scale;
    while (start < best_.size() && !used_spare(start)) ++start;
  } else if (round > 0 && more_spares == 0) {
    attempt_.max_steps = frugal_steps * scale;
  }
  if (more_spares == 0) attempt_.max_steps *= thoroughness_;
  seek(start);
  attempt_.longest = length();
  if (number == 0) has_met_spares_ = prefix_.optional_calls() > 0;
  if (misses_pin()) attempt_.max_steps /= 4;  // Most places are wrong for a pin.
  last_progress_ = steps();
}

bool LocalSearch::search(Rank goal) {
  while (furthest_ < goal) {
    open_choice();
    while (!advance())
      if (!backtrack()) return false;
    if (length() > attempt_.longest) {
      attempt_.longest = length();
      last_progress_ = steps();
    }
    if (prefix_.rank() > furthest_) note_progress();
  }
  return true;
}

void LocalSearch::open_choice() {
  std::uint32_t guide = path_.size() > floor_ ? path_.back().guide : 0;
  const auto is_past = [&](const Step& step) {
    return prefix_.has(step.move.call) || !is_allowed(step.move.call) ||
           step.from.rank + static_cast<Rank>(prefix_.duration()) < prefix_.rank();
  };
  while (guide < guide_.size() && is_past(guide_[guide])) ++guide;
  path_.push_back({.step = {.from = prefix_.mark()},
                   .untried = static_cast<std::uint32_t>(untried_.size()),
                   .guide = guide,
                   .attempt = attempt_.serial});
}

// Takes the next move that leads to a new configuration. False: there is none, or the attempt has
// used up its steps.
bool LocalSearch::advance() {
  Choice& choice = path_.back();
  if (std::exchange(choice.attempt, attempt_.serial) != attempt_.serial) {
    choice.stage = Choice::Stage::guided;
    untried_.resize(choice.untried);
  }
  while (!is_attempt_over()) {
    const OrderPrefix::Move move = next_move(choice);
    if (move.call == no_call) return false;
    const bool is_guided = choice.stage == Choice::Stage::early;
    const std::uint32_t spares = spares_before(path_.size() - 1) + (is_spare(move.call) ? 1 : 0);
    if (!prefix_.take(move, is_guided || spares < attempt_.max_spares)) continue;
    choice.step.move = move;
    choice.step.spares = spares;
    if (!(misses_pin() && prefix_.rank() > edit_ends_) &&
        (prefix_.rank() > furthest_ || !dead_ends_.contains(hash(spares))))
      return true;
    prefix_.return_to(choice.step.from);
  }
  return false;
}

bool LocalSearch::backtrack() {
  const std::size_t size = path_.size();
  const bool goes_on =
      !is_attempt_over() && size > floor_ + 1 && prefix_.can_return_to(path_[size - 2].step.from);
  if (goes_on) dead_ends_.add(hash(spares_before(size - 1)));
  truncate(size - 1);
  if (!goes_on) return false;
  prefix_.return_to(path_.back().step.from);
  common_ = std::min(common_, size - 2);
  return true;
}

OrderPrefix::Move LocalSearch::next_move(Choice& choice) {
  using Stage = Choice::Stage;
  const CallId due = prefix_.call_at(prefix_.rank());
  const bool due_writes = prefix_.call(due).role != PlannedCall::Role::observer;
  if (choice.stage == Stage::guided) {
    choice.stage = Stage::early;
    for (std::size_t at = choice.guide;
         !attempt_.is_random && at < guide_.size() && guide_[at].from.rank <= prefix_.rank();
         ++at) {
      const OrderPrefix::Move move = guide_[at].move;
      if (!prefix_.has(move.call) && is_allowed(move.call)) return move;
    }
  }
  if (choice.stage == Stage::early) {
    choice.stage = Stage::due_call;
    if (attempt_.is_random)
      if (const OrderPrefix::Move move = random_move(); move.call != no_call) return move;
  }
  if (choice.stage == Stage::due_call) {
    choice.stage = Stage::listing;
    if (due_writes) return {due};
  }
  if (std::exchange(choice.stage, Stage::listed) == Stage::listing) list_moves();
  if (untried_.size() == choice.untried) return {};
  const CallId id = untried_.back();
  untried_.pop_back();
  return {id, id == due};
}

// Between all calls and one in 16 get a random time within their intervals. This is one whose time
// has come.
OrderPrefix::Move LocalSearch::random_move() {
  OrderPrefix::Move move;
  Position latest = -1;
  prefix_.each_open(PlannedCall::Role::required, [&](CallId id) {
    const PlannedCall& call = prefix_.call(id);
    const std::size_t random = hash_all({id, attempt_.serial});
    if (random % (1U << (attempt_.serial % 5)) != 0 || is_spare(id) || !is_allowed(id)) return;
    const auto span = static_cast<std::size_t>(call.due - call.inv);
    const Position time = call.inv + static_cast<Position>((random >> 16U) % span);
    if (time > prefix_.now() || time < latest) return;
    latest = time;
    move = {id, (random >> 8U) % 2 == 0 && prefix_.object().cover_of(id) != no_call};
  });
  return move;
}

// Lists the most urgent call of each kind. The most promising comes last.
void LocalSearch::list_moves() {
  using Role = PlannedCall::Role;
  const CallId due = prefix_.call_at(prefix_.rank()), stuck = prefix_.call_at(furthest_);
  const bool allows_spares = has_spares_left();
  targets_.clear();
  candidates_.clear();
  if (misses_pin()) targets_.push_back(edit_.call);
  if (stuck != due && !prefix_.has(stuck)) targets_.push_back(stuck);
  targets_.push_back(due);
  const std::size_t urgent_targets = targets_.size();
  const auto consider = [&](CallId id) {
    const bool spare = is_spare(id);
    if (!spare) targets_.push_back(id);
    has_met_spares_ |= spare && prefix_.call(id).role != Role::observer;
    if (prefix_.call(id).role != Role::observer && is_allowed(id) && (allows_spares || !spare))
      candidates_.push_back(id);
  };
  prefix_.each_open(Role::observer, consider);
  prefix_.each_open(Role::required, consider);
  if (allows_spares) prefix_.list_optional(128 * scale_of(attempt_.round), candidates_);
  listed_ += targets_.size() + candidates_.size();
  drop_twins();

  prefix_.object().aim_at(targets_);
  ranked_.clear();
  if (prefix_.call(due).role != Role::observer && prefix_.object().cover_of(due) != no_call)
    ranked_.emplace_back(std::uint64_t{1} << 32U, no_call - due);
  for (const CallId id : candidates_) {
    const PlannedCall& call = prefix_.call(id);
    if (id == due || !is_allowed(id)) continue;
    const bool spare = is_spare(id);
    const bool is_target = id == stuck || id == edit_.call;
    const std::size_t helped = is_target ? 0 : prefix_.object().first_helped(id);
    if (spare && helped == UndoableObject::helps_none && attempt_.round % 2 == 0) continue;
    const std::uint64_t group = helped < urgent_targets ? (spare ? 2 : 0) : (spare ? 4 : 3);
    const auto urgency = attempt_.is_random ? hash_all({call.kind, attempt_.serial}) >> 32U
                                            : static_cast<std::uint64_t>(call.due);
    ranked_.emplace_back(group << 32U | urgency, no_call - id);
  }
  std::ranges::sort(ranked_, std::greater<>());
  for (const auto& [key, reversed] : ranked_) untried_.push_back(no_call - reversed);
}

// Of the candidates that do the same, the one that is due first leaves the most choices. One that
// can hide is no twin of one that cannot.
void LocalSearch::drop_twins() {
  struct Slot {
    std::uint64_t kind = 0;
    std::uint32_t place = 0;  // Counted from 1.
  };
  std::array<Slot, 32> slots{};  // A collision only keeps a twin.
  std::uint32_t kept = 0;
  for (const CallId id : candidates_) {
    const PlannedCall& call = prefix_.call(id);
    const bool can_hide = call.must_take_effect() && prefix_.object().cover_of(id) != no_call;
    const std::uint64_t kind = hash_all({call.kind, can_hide});
    Slot& slot = slots.at(kind % slots.size());
    if (slot.place == 0 || slot.kind != kind) {
      candidates_[kept] = id;
      slot = {kind, ++kept};
    } else if (call.due < prefix_.call(candidates_[slot.place - 1]).due) {
      candidates_[slot.place - 1] = id;
    }
  }
  candidates_.resize(kept);
}

void LocalSearch::note_progress() {
  furthest_ = prefix_.rank();
  best_.resize(common_);
  for (; common_ < path_.size(); ++common_) best_.push_back(path_[common_].step);
  attempt_.round = 0;
  attempt_.is_random = false;
  attempt_.max_spares = best_.back().spares;
  has_met_spares_ = prefix_.optional_calls() > 0;
  last_progress_ = steps();
  dead_ends_.age();
}

void LocalSearch::truncate(std::size_t steps) {
  if (steps >= path_.size()) return;
  prefix_.return_to(path_[steps].step.from);
  untried_.resize(path_[steps].untried);
  path_.resize(steps);
  common_ = std::min(common_, steps);
}

void LocalSearch::seek(std::size_t step) {
  truncate(std::min(step, common_));
  for (; common_ < step; ++common_) {
    open_choice();
    path_.back().step = best_[common_];
    path_.back().attempt = 0;
    const bool fits_again = prefix_.take(best_[common_].move, true);
    CLEW_CHECK(fits_again);
  }
}

// Going back from `step` of best_.
std::size_t LocalSearch::first_step_within(std::size_t step, Rank rank, Rank reach) const {
  while (step > floor_ && best_[step - 1].from.rank + reach >= rank &&
         prefix_.can_return_to(best_[step - 1].from))
    --step;
  return step;
}

bool LocalSearch::try_edit(const Edit& edit, std::size_t rounds) {
  const Rank stuck = furthest_, at = best_[edit.step].from.rank;
  const auto reach = static_cast<Rank>(2 * prefix_.duration());
  const std::size_t floor = first_step_within(edit.step, at, reach);
  seek(edit.step);
  floor_ = floor;
  guide_.assign(best_.begin() + static_cast<std::ptrdiff_t>(floor), best_.end());
  for (std::size_t step = floor; step < edit.step; ++step)
    path_[step].guide = static_cast<std::uint32_t>(step - floor);
  best_.resize(edit.step);
  furthest_ = at;
  edit_ = edit;
  salt_ = hash_all({attempt_.serial, 1});
  edit_ends_ = edit.is_ban ? std::max(at + 1, stuck - std::min(stuck, reach / 2)) : at;

  const bool gets_further = extend(stuck + 1, 0, rounds);
  if (!gets_further) {
    truncate(floor);
    best_.resize(floor);
    best_.insert(best_.end(), guide_.begin(), guide_.end());
    furthest_ = stuck;
  }
  for (std::size_t step = floor; step < path_.size(); ++step) path_[step].guide = 0;
  guide_.clear();
  floor_ = 0;
  edit_ = {};
  salt_ = hash_all({thoroughness_});
  return gets_further;
}

bool LocalSearch::start_over() {
  constexpr std::uint64_t factor = 4, max_thoroughness = 16;
  if (thoroughness_ == max_thoroughness) return false;
  thoroughness_ *= factor;
  salt_ = hash_all({thoroughness_});
  seek(first_step_within(best_.size(), furthest_, furthest_));
  best_.resize(path_.size());
  furthest_ = prefix_.rank();
  return true;
}

bool LocalSearch::is_spare(CallId id) const {
  return prefix_.call(id).due - prefix_.window() > prefix_.now() &&
         (id != edit_.call || edit_.is_ban);
}

bool LocalSearch::is_allowed(CallId id) const {
  if (!edit_.is_ban || prefix_.rank() >= edit_ends_) return true;
  return prefix_.call(id).kind != prefix_.call(edit_.call).kind ||
         prefix_.call(id).due < prefix_.call(edit_.call).due;
}

bool LocalSearch::misses_pin() const {
  return edit_.call != no_call && !edit_.is_ban && !prefix_.has(edit_.call);
}

// Which optional calls a path has used seldom matters nearby, so most attempts ignore it.
std::uint64_t LocalSearch::hash(std::uint32_t spares) const {
  const std::uint32_t left = attempt_.max_spares - std::min(spares, attempt_.max_spares);
  if (left == 0) return prefix_.hash() ^ salt_;
  return hash_all({prefix_.hash(), salt_, std::min(left, 8U),
                   attempt_.round % 2 == 0 ? 0 : prefix_.optional_hash() + 1});
}

bool LocalSearch::is_attempt_over() {
  if (steps() >= next_check_) {
    next_check_ = steps() + 1024;
    const std::size_t bytes = prefix_.object().bytes() + dead_ends_.bytes() +
                              path_.capacity() * sizeof(Choice) + best_.capacity() * sizeof(Step) +
                              untried_.capacity() * sizeof(CallId);
    is_over_ = is_over_ || steps() > max_steps_ || budget_.over(bytes) != nullptr;
  }
  return is_over_ || steps() - last_progress_ > attempt_.max_steps;
}

}  // namespace clew
