#include "checkers/explain/value_intervals.h"

#include <array>
#include <bit>

#include "checkers/engines/hash_index.h"

namespace clew {
namespace {

class IntervalSearch {
 public:
  IntervalSearch(const std::vector<RegisterCall>& core, std::size_t seer)
      : core_(core), seer_(seer) {}

  ValueInterval run() {
    if (core_.size() > 64) return out_;
    const RegisterCall& seer = core_[seer_];
    for (std::size_t i = 0; i < core_.size(); ++i) {
      if (i == seer_) continue;
      const std::uint64_t bit = std::uint64_t{1} << i;
      others_ |= bit;
      if (core_[i].known()) known_ |= bit;
      if (core_[i].before(seer)) before_seer_ |= bit;
      if (seer.before(core_[i])) after_seer_ |= bit;
      for (std::size_t j = 0; j < core_.size(); ++j)
        if (core_[i].before(core_[j])) before_.at(j) |= bit;
    }
    out_.known = ends_well(0, nil_atom) && been_.size() <= max_steps;
    return out_;
  }

 private:
  static constexpr std::size_t max_steps = 20'000;

  struct Visit {
    std::uint64_t mask = 0;
    Atom holds = nil_atom;
    bool good = false;
  };

  // Whether the calls that are not in `mask` have an order from here on. Notes on the way back
  // what is so in orders that come to an end.
  bool ends_well(std::uint64_t mask, Atom holds) {
    const std::uint64_t hash = mask + holds * 0x9e3779b97f4a7c15ULL;
    const std::uint32_t number = index_.find(hash, [&](std::uint32_t n) {
      return been_[n - 1].mask == mask && been_[n - 1].holds == holds;
    });
    if (number != 0) return been_[number - 1].good;
    const std::size_t visit = been_.size();
    been_.push_back({mask, holds});
    index_.add(hash, static_cast<std::uint32_t>(been_.size()));
    bool good = (known_ & ~mask) == 0;
    for (std::uint64_t left = others_ & ~mask; left != 0 && been_.size() <= max_steps;
         left &= left - 1) {
      const auto i = static_cast<std::size_t>(std::countr_zero(left));
      const RegisterCall& call = core_[i];
      if ((before_[i] & ~mask) != 0) continue;
      if (call.act != Act::write && (call.from == holds) == (call.act == Act::refused)) continue;
      good |= ends_well(mask | std::uint64_t{1} << i, call.mutates() ? call.to : holds);
    }
    been_[visit].good = good;
    if (good) note(mask, holds);
    return good;
  }

  void note(std::uint64_t mask, Atom holds) {
    const RegisterCall& seer = core_[seer_];
    if ((seer.from == holds) == (seer.act == Act::refused)) return;
    const bool early = (before_seer_ & ~mask) != 0, late = (after_seer_ & mask) != 0;
    out_.too_early |= early;
    out_.too_late |= late && !early;
    out_.in_time |= !early && !late;
  }

  const std::vector<RegisterCall>& core_;
  const std::size_t seer_;
  // Sets of calls other than the seer, a bit for each.
  std::uint64_t others_ = 0, known_ = 0, before_seer_ = 0, after_seer_ = 0;
  std::array<std::uint64_t, 64> before_{};  // By call.
  std::vector<Visit> been_;
  HashIndex index_;
  ValueInterval out_;
};

}  // namespace

ValueInterval when_held(const std::vector<RegisterCall>& core, std::size_t seer) {
  return IntervalSearch(core, seer).run();
}

}  // namespace clew
