#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "checkers/engines/engine.h"
#include "checkers/engines/search.h"
#include "checkers/registers/lazy_calls.h"
#include "checkers/registers/lazy_step.h"
#include "checkers/registers/look_ahead.h"

namespace clew {

// Judges a register in the order of time, and writes as late as it can: a write
// takes effect when somebody must see its value, or at its own return if it has
// not been *free* until then. It is free once, since it was invoked, the register
// held its value or another write took effect: it can hide there. Without this,
// any set of open writes in any order would have to be kept in mind.
//
// Push calls in order of their events: open() at the invocation, close() at the
// return. A configuration is (value, open calls that took effect, free writes,
// unknown calls spent). docs/internals/checker.md says why nothing is lost. Where they are
// many, the thread pool of the budget shares the work; what is found does not depend on it.
template <unsigned Words>
class LazyRegister : public Search<LazyStep<Words>> {
 public:
  static constexpr std::uint32_t max_open = Words * 64;
  static constexpr std::size_t no_limit = static_cast<std::size_t>(-1);

  // `width`: at most so many configurations are kept; see complete(). `ordered`: the
  // order will be asked for, which takes memory for every write. It has those that took
  // effect to be seen.
  explicit LazyRegister(const Budget& budget, std::size_t width = no_limit, bool ordered = true)
      : Search<LazyStep<Words>>(budget, width, ordered) {
    this->begin(Config{});
  }

  // What is left where no known call is open.
  struct Snapshot {
    struct Unknown {
      RegisterAct act{};
      std::uint32_t count = 0;
    };
    struct Held {
      Atom value = nil_atom;
      std::vector<UsedUnknowns::Count> spent{};  // Of `unknown`.
    };
    std::vector<Unknown> unknown{};
    std::vector<Held> held{Held{}};
    bool complete = true;
  };
  LazyRegister(const Budget& budget, std::size_t width, const Snapshot& from, bool ordered);
  Snapshot save() const;

  // A call is invoked. At most max_open known calls may be open at a time. Returns
  // the slot that a known one is in until it is closed. `ret`: when it will return,
  // and `ahead`, all counted alike.
  std::uint32_t open(CallId id, const RegisterAct& act, Moment ret, const Ahead& ahead = {});
  void open_unknown(CallId id, const RegisterAct& act) {
    if (act.mutates()) calls_.open_unknown(id, act);
  }
  // More is known by now of what lies ahead.
  void look(std::uint32_t slot, const Ahead& ahead) {
    Ahead& known = calls_.slots[slot].ahead;
    known = {std::max(known.must, ahead.must), std::min(known.last, ahead.last)};
  }

  // The known call in `slot` returns. False: no configuration lets it take effect
  // in time or, if over() says so, the budget ran out.
  bool close(std::uint32_t slot);

  // Marks the values that are still held or named by anybody; `live` covers all.
  void mark_live(std::vector<std::uint8_t>& live) const {
    calls_.mark_named(live);
    for (const Config& config : now_) live[config.value] = 1;
  }
  // Marks the values that calls of unknown outcome may still write, and swap away.
  // Both grow as need be.
  void mark_unknown(std::vector<std::uint8_t>& written, std::vector<std::uint8_t>& swapped) const {
    calls_.mark_unknown(written, swapped);
  }

 private:
  using Config = LazyConfig<Words>;
  using Search<LazyStep<Words>>::calls_;
  using Search<LazyStep<Words>>::common_;
  using Search<LazyStep<Words>>::now_;
  using Search<LazyStep<Words>>::spent_;

  bool extend(std::uint32_t slot);
  void narrow();

  struct Ranked {
    std::uint32_t place = 0;  // Among those of the same value.
    int loss = 0;
    std::uint32_t at = 0;  // Into now_.
  };
  std::vector<Ranked> ranked_;
};

}  // namespace clew
