#include "checkers/conditions/sources.h"

#include <algorithm>

#include "checkers/engines/events.h"

namespace clew {
namespace {

// Reads the events in order of time, and checks each call at its invocation.
class SourceSweep {
 public:
  explicit SourceSweep(const CellCalls& calls)
      : calls_(calls),
        cells_(calls.cells()),
        writers_(calls.facts()),
        next_writer_(calls.accesses().size(), no_call) {
    for (CallId id = calls.size(); id-- > 0;)
      for (std::uint32_t at = calls[id].first; at < calls[id].end; ++at)
        if (const Access& access = calls.accesses()[at]; access.use == Use::writes)
          next_writer_[at] = std::exchange(writers_[access.fact].next, id);
  }

  std::optional<Refutation> run() {
    for (const std::uint32_t event : events_of(calls_.calls())) {
      const CallId id = event / 2;
      if (event % 2 != 0) {
        complete(id);
        continue;
      }
      if (auto found = check(id)) return found;
      invoke(id);
    }
    return std::nullopt;
  }

 private:
  using Access = CellCalls::Access;
  using Use = CellCalls::Use;
  using Rule = Refutation::Rule;
  static constexpr std::uint32_t unlisted = static_cast<std::uint32_t>(-1);

  // Of the completed calls that wrote a cell, or saw it, the one that began last. The cell held
  // `fact` at some time after `inv`.
  struct Barrier {
    Position inv = -1;
    CallId call = no_call;
    CellFact fact = no_fact;
  };
  struct Cell {
    Barrier written{}, seen{};
    std::uint32_t place = unlisted;  // In filled_.
    CallId listed_by = no_call;      // The last snapshot that has it.
  };
  struct Writers {
    Position ret = -1;  // The latest return of those that have begun,
    CallId last = no_call;
    CallId next = no_call;  // and the first that has not.
    std::uint32_t begun = 0;
    // The first writer counts as returned with `seen_by`, which saw it before another had begun.
    CallId spent = no_call, seen_by = no_call;
  };

  // What shows that no write that has begun can be the source; null if one can.
  const Barrier* barrier_to(Atom cell, CellFact fact) const {
    for (const Barrier* barrier : {&cells_[cell].written, &cells_[cell].seen})
      if (barrier->fact != fact && barrier->inv > writers_[fact].ret) return barrier;
    return nullptr;
  }

  CallId some_writer(CellFact fact) const {
    return writers_[fact].last != no_call ? writers_[fact].last : writers_[fact].next;
  }

  std::optional<Refutation> check(CallId id, Atom cell, CellFact fact) const {
    const Writers& writers = writers_[fact];
    if (writers.next != no_call && calls_[writers.next].inv < calls_[id].ret) return std::nullopt;
    if (writers.last == no_call && fact != calls_.initial(cell))
      return Refutation{Rule::never_written, id, no_call, writers.next};
    const Barrier* barrier = barrier_to(cell, fact);
    if (barrier == nullptr) return std::nullopt;
    Refutation found{Rule::overwritten, id, barrier->call,
                     some_writer(writers.last != no_call ? fact : barrier->fact)};
    // The witness is needed only if the writer's own return is too late.
    if (writers.spent != no_call && calls_[writers.spent].ret > barrier->inv) {
      found.others = {writers.seen_by};
      if (writers.spent != writers.last) found.others.push_back(writers.spent);
    }
    return found;
  }

  std::optional<Refutation> check(CallId id) {
    const CellCalls::Entry& call = calls_[id];
    if (!call.known()) return std::nullopt;
    if (call.inconsistent) return Refutation{Rule::inconsistent, id};
    for (const Access& access : calls_.accesses(id))
      if (access.use == Use::sees)
        if (auto found = check(id, access.cell, access.fact)) return found;
    return call.snapshot != nullptr ? check_snapshot(id) : std::nullopt;
  }

  std::optional<Refutation> check_snapshot(CallId id) {
    for (const Atom cell : *calls_[id].snapshot) {
      if (std::exchange(cells_[cell].listed_by, id) == id)
        return Refutation{Rule::inconsistent, id, no_call, some_writer(calls_.presence(cell))};
      if (auto found = check(id, cell, calls_.presence(cell))) return found;
    }
    for (const Atom cell : filled_)
      if (cells_[cell].listed_by != id)
        if (auto found = check(id, cell, calls_.initial(cell))) return found;
    return std::nullopt;
  }

  void invoke(CallId id) {
    for (std::uint32_t at = calls_[id].first; at < calls_[id].end; ++at) {
      const Access& access = calls_.accesses()[at];
      if (access.use != Use::writes) continue;
      Writers& writers = writers_[access.fact];
      writers.next = next_writer_[at];
      ++writers.begun;
      if (calls_[id].ret > writers.ret) writers.ret = calls_[id].ret, writers.last = id;
      relist(access.cell);
    }
  }

  void complete(CallId id) {
    const auto raise = [&](Barrier Cell::*which, Atom cell, CellFact fact) {
      Barrier& barrier = cells_[cell].*which;
      if (barrier.inv < calls_[id].inv) barrier = {calls_[id].inv, id, fact};
      if (which == &Cell::seen && fact != calls_.initial(cell)) note_effect(writers_[fact], id);
      relist(cell);
    };
    for (const Access& access : calls_.accesses(id))
      if (access.use != Use::misses)
        raise(access.use == Use::writes ? &Cell::written : &Cell::seen, access.cell, access.fact);
    if (calls_[id].snapshot == nullptr) return;
    for (const Atom cell : *calls_[id].snapshot) raise(&Cell::seen, cell, calls_.presence(cell));
  }

  // A call that saw a value with only one writer so far shows that this one has taken effect. It
  // cannot do so again, even if it timed out.
  void note_effect(Writers& writers, CallId seen_by) const {
    if (writers.begun != 1 || writers.ret <= calls_[seen_by].ret) return;
    writers.ret = calls_[seen_by].ret;
    writers.spent = writers.last;
    writers.seen_by = seen_by;
  }

  void relist(Atom cell) {
    std::uint32_t& place = cells_[cell].place;
    const bool is_filled = barrier_to(cell, calls_.initial(cell)) != nullptr;
    if (is_filled == (place != unlisted)) return;
    if (is_filled) {
      place = static_cast<std::uint32_t>(filled_.size());
      filled_.push_back(cell);
      return;
    }
    filled_[place] = filled_.back();
    cells_[filled_.back()].place = place;
    filled_.pop_back();
    place = unlisted;
  }

  const CellCalls& calls_;
  std::vector<Cell> cells_;
  std::vector<Writers> writers_;     // By fact.
  std::vector<CallId> next_writer_;  // By access: the next call that writes the same fact.
  std::vector<Atom> filled_;         // The cells that cannot be nil now.
};

}  // namespace

std::optional<Refutation> find_missing_source(const CellCalls& calls) {
  return SourceSweep(calls).run();
}

}  // namespace clew
