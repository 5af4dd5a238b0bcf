#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "checkers/engines/engine.h"
#include "checkers/likely/dead_ends.h"
#include "checkers/likely/order_prefix.h"

namespace clew {

// Extends an OrderPrefix by a depth-first search that goes back only a few calls. It applies each
// call as late as it can. It uses as few spares as it can.
class LocalSearch {
 public:
  using Rank = OrderPrefix::Rank;
  struct Step {
    OrderPrefix::Move move{};
    OrderPrefix::Mark from{};
    std::uint32_t spares = 0;  // Used up to here, with this one.
  };
  // A change to an order that was found before.
  struct Edit {
    std::size_t step = 0;  // It concerns this one of best().
    CallId call = no_call;
    bool is_ban = false;  // The call is kept for later. Otherwise it is applied by this step.
  };

  LocalSearch(OrderPrefix& prefix, const Budget& budget, std::uint64_t max_steps);

  // Searches on until the prefix gets to `goal`. Where it is stuck it makes a round of attempts,
  // beginning with round `first`, and ending before round `last`.
  bool extend(Rank goal, std::size_t first, std::size_t last);
  // Makes the edit, follows best() from there as far as it can, and searches on. False unless that
  // gets further than before; best() is then unchanged.
  bool try_edit(const Edit& edit, std::size_t rounds);
  // Goes back as far as it can, and from now on searches longer before it uses a spare. False if it
  // has done so too often.
  bool start_over();

  // The steps that have led furthest, and to which rank.
  const std::vector<Step>& best() const { return best_; }
  bool used_spare(std::size_t step) const { return best_[step].spares > best_spares_before(step); }
  Rank furthest() const { return furthest_; }
  // Moves the prefix to where it was before that step of best(), or to the end of these.
  void seek(std::size_t step);

  std::uint64_t steps() const { return prefix_.steps() + listed_ / 4; }
  bool is_over() const { return is_over_; }

 private:
  // A configuration on the current path, and the moves that are left to try there.
  struct Choice {
    enum class Stage : std::uint8_t { guided, early, due_call, listing, listed };
    Step step{};                // The move that was taken last.
    std::uint32_t untried = 0;  // Where its calls begin in untried_.
    std::uint32_t guide = 0;    // Into guide_.
    std::uint32_t attempt = 0;  // What follows is of this one.
    Stage stage = Stage::guided;
  };
  struct Attempt {
    std::uint32_t serial = 0;
    std::size_t round = 0;
    bool is_random = false;
    std::uint32_t max_spares = 0;
    std::uint64_t max_steps = 0;  // Without a greater length() than
    std::uint32_t longest = 0;    // this.
  };

  void begin_attempt(std::size_t number);
  bool search(Rank goal);
  bool advance();
  bool backtrack();
  void open_choice();
  OrderPrefix::Move next_move(Choice& choice);
  OrderPrefix::Move random_move();
  void list_moves();
  void drop_twins();
  void note_progress();
  void truncate(std::size_t steps);
  std::size_t first_step_within(std::size_t step, Rank rank, Rank reach) const;

  std::uint32_t spares_before(std::size_t step) const {
    return step == 0 ? 0 : path_[step - 1].step.spares;
  }
  std::uint32_t best_spares_before(std::size_t step) const {
    return step == 0 ? 0 : best_[step - 1].spares;
  }
  std::uint32_t length() const { return prefix_.mark().size - spares_before(path_.size()); }
  bool has_spares_left() const { return spares_before(path_.size() - 1) < attempt_.max_spares; }
  bool is_spare(CallId id) const;
  bool is_allowed(CallId id) const;
  bool misses_pin() const;
  std::uint64_t hash(std::uint32_t spares) const;
  bool is_attempt_over();

  OrderPrefix& prefix_;
  const Budget& budget_;
  const std::uint64_t max_steps_;

  std::vector<Choice> path_;
  std::vector<CallId> untried_;
  DeadEnds dead_ends_;
  std::vector<Step> best_;
  std::size_t common_ = 0;  // So many steps of path_ and best_ are the same.
  Rank furthest_ = 0;
  Attempt attempt_;
  std::uint64_t thoroughness_ = 1;
  std::uint64_t salt_ = hash_all({1});  // Dead ends hold only for one edit and thoroughness.
  bool has_met_spares_ = false;         // In this round.

  // While an edit is tried.
  Edit edit_;
  Rank edit_ends_ = 0;       // The rank up to which the call is banned, or at which it is due.
  std::size_t floor_ = 0;    // The steps before this one stay.
  std::vector<Step> guide_;  // What best_ had from there on.

  std::vector<CallId> targets_, candidates_;
  std::vector<std::pair<std::uint64_t, CallId>> ranked_;
  std::uint64_t listed_ = 0, last_progress_ = 0, next_check_ = 0;
  bool is_over_ = false;
};

}  // namespace clew
