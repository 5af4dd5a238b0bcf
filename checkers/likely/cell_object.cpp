#include "checkers/likely/cell_object.h"

#include <algorithm>
#include <ranges>

#include "checkers/likely/pending_lists.h"

namespace clew {
namespace {

class CellObject final : public UndoableObject {
 public:
  CellObject(const CellCalls& calls, bool is_view)
      : calls_(calls),
        is_view_(is_view),
        facts_(calls.facts()),
        by_fact_(calls.accesses().size(), 3 * calls.facts()),
        by_cell_(calls.accesses().size(), calls.cells()),
        snapshots_(calls.size(), 1),
        call_of_(calls.accesses().size()),
        holds_(calls.cells()),
        covers_(calls.cells()),
        wanted_(calls.facts()) {
    for (Atom cell = 0; cell < calls.cells(); ++cell) holds_[cell] = calls.initial(cell);
    survey();
    plan();
    link();
  }

  const std::vector<PlannedCall>& calls() const override { return planned_; }

  bool apply(CallId id, const Horizon& horizon) override {
    if (!fits(id)) return false;
    unlink(id);
    if (calls_[id].writes && !is_promising(id, horizon)) {
      relink(id);
      return false;
    }
    for (const Access& access : calls_.accesses(id)) {
      if (access.use != Use::writes) continue;
      overwritten_.push_back({holds_[access.cell], covers_[access.cell]});
      store(access.cell, access.fact);
      const auto observes = [&](const Access& other) {
        return other.use != Use::writes && other.cell == access.cell;
      };
      if (std::ranges::none_of(calls_.accesses(id), observes))
        covers_[access.cell] = {id, horizon.now};
    }
    return true;
  }

  CallId cover_of(CallId id) const override {
    const auto accesses = calls_.accesses(id);
    if (accesses.empty() || calls_[id].inconsistent) return no_call;
    const Cover cover = covers_[accesses.front().cell];
    const auto is_covered = [&](const Access& access) {
      return access.use == Use::writes && covers_[access.cell].call == cover.call;
    };
    return cover.time > calls_[id].inv && std::ranges::all_of(accesses, is_covered) ? cover.call
                                                                                    : no_call;
  }

  bool hide(CallId id, const Horizon& horizon) override {
    const auto accesses = calls_.accesses(id);
    unlink(id);
    const auto is_dispensable = [&](const Access& access) {
      return holds_[access.cell] == access.fact ||
             can_do_without(access.cell, access.fact, horizon);
    };
    if (!std::ranges::all_of(accesses, is_dispensable)) {
      relink(id);
      return false;
    }
    for (const Access& access : accesses)
      overwritten_.push_back({holds_[access.cell], covers_[access.cell]});
    return true;
  }

  void undo(CallId id) override {
    for (const Access& access : std::views::reverse(calls_.accesses(id))) {
      if (access.use != Use::writes) continue;
      store(access.cell, overwritten_.back().first);
      covers_[access.cell] = overwritten_.back().second;
      overwritten_.pop_back();
    }
    relink(id);
  }

  void aim_at(std::span<const CallId> targets) override {
    for (const CellFact fact : wanted_facts_) wanted_[fact] = 0;
    wanted_facts_.clear();
    other_targets_.clear();
    for (std::uint32_t place = 0; place < targets.size(); ++place) {
      bool misses = false;
      for (const Access& access : calls_.accesses(targets[place])) {
        const bool holds = holds_[access.cell] == access.fact;
        misses |= access.use == Use::misses && holds;
        if (access.use != Use::sees || holds || wanted_[access.fact] != 0) continue;
        wanted_[access.fact] = place + 1;
        wanted_facts_.push_back(access.fact);
      }
      if (misses || calls_[targets[place]].snapshot != nullptr)
        other_targets_.emplace_back(place, targets[place]);
    }
  }

  std::size_t first_helped(CallId id) const override {
    std::size_t first = helps_none;
    for (const Access& access : calls_.accesses(id)) {
      if (access.use != Use::writes || holds_[access.cell] == access.fact) continue;
      if (wanted_[access.fact] != 0) first = std::min<std::size_t>(first, wanted_[access.fact] - 1);
      for (const auto& [place, target] : other_targets_)
        if (calls_[target].snapshot == nullptr || shows(target, access.cell, access.fact))
          first = std::min<std::size_t>(first, place);
    }
    return first;
  }

  // The number of cells that differ from what it saw.
  std::size_t distance(CallId id) const override {
    std::size_t count = 0;
    for (const Access& access : calls_.accesses(id))
      count += access.use == Use::sees && holds_[access.cell] != access.fact ? 1U : 0U;
    if (calls_[id].snapshot == nullptr) return count;
    for (const Atom cell : *calls_[id].snapshot)
      count += holds_[cell] == calls_.initial(cell) ? 2U : 0U;
    return count + filled_ - calls_[id].snapshot->size();
  }

  std::uint64_t state_hash() const override { return hash_; }

 private:
  using Access = CellCalls::Access;
  using Use = CellCalls::Use;
  using Role = PlannedCall::Role;

  struct FactUse {
    Position first_return = no_position;  // Of the known calls that see it,
    Position last_invocation = -1;        // and of the same.
    std::uint32_t sources = 0;            // Its writers, and the initial state.
    bool matters = false;                 // To some call, known or not.
  };

  // The last call that wrote a cell without looking at it, and Horizon::now when it was applied.
  struct Cover {
    CallId call = no_call;
    Position time = -1;
  };

  // The lists of by_fact_: readers by due time, and writers by invocation.
  static std::size_t readers(CellFact fact) { return 3 * std::size_t{fact}; }
  static std::size_t required_writers(CellFact fact) { return readers(fact) + 1; }
  static std::size_t optional_writers(CellFact fact) { return readers(fact) + 2; }

  // A sum, so that a snapshot that has an element twice matches no state.
  std::uint64_t hash_of(Atom cell, CellFact fact) const {
    return fact == calls_.initial(cell) ? 0 : hash_all({fact, cell});
  }
  void store(Atom cell, CellFact fact) {
    hash_ += hash_of(cell, fact) - hash_of(cell, holds_[cell]);
    filled_ += fact != calls_.initial(cell) ? 1U : 0U;
    filled_ -= holds_[cell] != calls_.initial(cell) ? 1U : 0U;
    holds_[cell] = fact;
  }
  bool shows(CallId snapshot, Atom cell, CellFact fact) const {
    return std::ranges::binary_search(*calls_[snapshot].snapshot, cell) ==
           (fact != calls_.initial(cell));
  }

  void survey() {
    const auto note_reader = [&](CellFact fact, const Interval& call) {
      FactUse& use = facts_[fact];
      use.matters = true;
      if (!call.known()) return;
      use.first_return = std::min(use.first_return, call.ret);
      use.last_invocation = call.inv;
    };
    for (CallId id = 0; id < calls_.size(); ++id) {
      for (std::uint32_t at = calls_[id].first; at < calls_[id].end; ++at) {
        const Access& access = calls_.accesses()[at];
        call_of_[at] = id;
        if (access.use == Use::sees) note_reader(access.fact, calls_[id]);
        if (access.use == Use::writes) ++facts_[access.fact].sources;
        has_misses_ |= access.use == Use::misses;
      }
      if (calls_[id].snapshot == nullptr) continue;
      snapshots_.append(0, id);
      snapshot_hashes_.resize(calls_.size());
      for (const Atom cell : *calls_[id].snapshot) {
        note_reader(calls_.presence(cell), calls_[id]);
        snapshot_hashes_[id] += hash_of(cell, calls_.presence(cell));
      }
    }
    for (const CellFact initial : holds_) {
      if (initial == no_fact) continue;
      ++facts_[initial].sources;
      facts_[initial].matters |= !snapshot_hashes_.empty();
    }
  }

  void plan() {
    planned_.reserve(calls_.size());
    for (CallId id = 0; id < calls_.size(); ++id) {
      const CellCalls::Entry& call = calls_[id];
      Position due = call.ret;
      std::size_t kind = 0;
      bool matters = has_misses_ || is_view_;
      for (const Access& access : calls_.accesses(id)) {
        kind = hash_all({kind, access.fact, static_cast<std::uint64_t>(access.use)});
        if (access.use != Use::writes) continue;
        const FactUse& use = facts_[access.fact];
        matters |= use.matters;
        if (use.sources == 1 && use.first_return > call.inv) due = std::min(due, use.first_return);
      }
      Role role = call.writes ? Role::required : Role::observer;
      if (due == no_position) role = matters ? Role::optional : Role::useless;
      planned_.push_back({call.inv, due, static_cast<std::uint32_t>(kind), role});
    }
  }

  void link() {
    for (const CallId id : by_due_time(planned_)) {
      for (std::uint32_t at = calls_[id].first; at < calls_[id].end; ++at) {
        const Access& access = calls_.accesses()[at];
        if (access.use == Use::sees) by_fact_.append(readers(access.fact), at);
        if (access.use == Use::writes) by_cell_.append(access.cell, at);
      }
    }
    for (std::uint32_t at = 0; at < call_of_.size(); ++at) {
      const Access& access = calls_.accesses()[at];
      if (access.use != Use::writes) continue;
      if (of(at).role == Role::required) by_fact_.append(required_writers(access.fact), at);
      if (of(at).role == Role::optional) by_fact_.append(optional_writers(access.fact), at);
    }
  }

  void unlink(CallId id) {
    for (std::uint32_t at = calls_[id].first; at < calls_[id].end; ++at) {
      by_fact_.remove(at);
      by_cell_.remove(at);
    }
    snapshots_.remove(id);
  }
  void relink(CallId id) {
    snapshots_.restore(id);
    for (std::uint32_t at = calls_[id].end; at-- > calls_[id].first;) {
      by_cell_.restore(at);
      by_fact_.restore(at);
    }
  }
  const PlannedCall& of(PendingLists::Item access) const { return planned_[call_of_[access]]; }

  bool fits(CallId id) const {
    const CellCalls::Entry& call = calls_[id];
    if (call.inconsistent) return false;
    if (call.snapshot != nullptr) return snapshot_hashes_[id] == hash_;
    bool must_miss = false, misses = false, changes = false;
    for (const Access& access : calls_.accesses(id)) {
      const bool differs = holds_[access.cell] != access.fact;
      if (access.use == Use::sees && differs) return false;
      must_miss |= access.use == Use::misses;
      misses |= access.use == Use::misses && differs;
      changes |= access.use == Use::writes && differs;
    }
    return must_miss == misses && (changes || is_view_ || planned_[id].role != Role::optional);
  }

  // Of a call that is no longer in the lists.
  bool is_promising(CallId id, const Horizon& horizon) const {
    return std::ranges::all_of(calls_.accesses(id), [&](const Access& access) {
      if (access.use != Use::writes || holds_[access.cell] == access.fact) return true;
      return can_do_without(access.cell, holds_[access.cell], horizon) &&
             !is_overwritten_too_soon(access, horizon);
    });
  }

  // Nobody needs the fact, or somebody can write it in time.
  bool can_do_without(Atom cell, CellFact fact, const Horizon& horizon) const {
    const Position needed = needed_before(cell, fact, horizon);
    return needed == no_position || can_be_written(fact, needed, horizon);
  }

  // When the first call that needs the fact is due.
  Position needed_before(Atom cell, CellFact fact, const Horizon& horizon) const {
    const auto reader = by_fact_.first(readers(fact));
    Position due = by_fact_.is_end(reader) ? no_position : of(reader).due;
    for (auto id = snapshots_.first(0); !snapshots_.is_end(id); id = snapshots_.next(id)) {
      if (calls_[id].ret < due && shows(id, cell, fact)) due = calls_[id].ret;
      if (calls_[id].inv > horizon.now) break;
    }
    return due;
  }

  bool can_be_written(CellFact fact, Position before, const Horizon& horizon) const {
    const auto is_in_time = [&](PendingLists::Item writer) {
      return !by_fact_.is_end(writer) && of(writer).inv < before;
    };
    for (auto at = by_fact_.first(required_writers(fact)); is_in_time(at); at = by_fact_.next(at))
      if (horizon.counts_on(of(at), before)) return true;
    return horizon.allows_spares && is_in_time(by_fact_.first(optional_writers(fact)));
  }

  // Another write is due before a reader of this value begins, and nobody can write it again.
  bool is_overwritten_too_soon(const Access& write, const Horizon& horizon) const {
    const auto other = by_cell_.first(write.cell);
    const FactUse& use = facts_[write.fact];
    if (by_cell_.is_end(other) || of(other).due > use.last_invocation) return false;
    if (use.sources == 1) return true;
    auto reader = by_fact_.first(readers(write.fact));
    while (!by_fact_.is_end(reader) && of(reader).inv < of(other).due)
      reader = by_fact_.next(reader);
    return !by_fact_.is_end(reader) && !can_be_written(write.fact, of(reader).due, horizon);
  }

  const CellCalls& calls_;
  const bool is_view_;
  std::vector<PlannedCall> planned_;
  std::vector<FactUse> facts_;
  bool has_misses_ = false;
  std::vector<std::uint64_t> snapshot_hashes_;  // By call; empty without snapshots.

  // Of the calls that are not applied.
  PendingLists by_fact_;         // Their accesses.
  PendingLists by_cell_;         // Their writes, if they must take effect, by due time.
  PendingLists snapshots_;       // By invocation.
  std::vector<CallId> call_of_;  // By access.

  std::vector<CellFact> holds_;  // By cell.
  std::vector<Cover> covers_;    // Likewise.
  std::vector<std::pair<CellFact, Cover>> overwritten_;
  std::uint64_t hash_ = 0;
  std::size_t filled_ = 0;  // Cells that are not nil.

  // See aim_at().
  std::vector<std::uint32_t> wanted_;  // By fact: the place of the first target that sees it, + 1.
  std::vector<CellFact> wanted_facts_;
  std::vector<std::pair<std::uint32_t, CallId>> other_targets_;  // Snapshots, and calls that miss.
};

}  // namespace

std::unique_ptr<UndoableObject> cell_object(const CellCalls& calls, bool is_view) {
  return std::make_unique<CellObject>(calls, is_view);
}

}  // namespace clew
