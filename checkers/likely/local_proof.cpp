#include "checkers/likely/local_proof.h"

#include <algorithm>
#include <map>
#include <ranges>

#include "checkers/engines/frontier.h"
#include "checkers/engines/wgl.h"
#include "checkers/models/multi_register.h"
#include "harness/util/check.h"

namespace clew {
namespace {

// Some calls, as transactions on one register for each cell.
class CallWindow {
 public:
  CallWindow(const CellCalls& calls, const Budget& budget) : calls_(calls), budget_(budget) {}

  // The known calls that are open within `radius` events of the place, and their sources.
  std::vector<CallId> choose(Position place, Position radius, std::size_t max_sources) {
    std::vector<CallId> near;
    for (CallId id = 0; id < calls_.size() && calls_[id].inv < place + radius; ++id)
      if (calls_[id].known() && calls_[id].ret > place - radius) near.push_back(id);
    index_writes(near);
    std::vector<CallId> chosen = near;
    for (const CallId id : near) {
      for (const Access& access : observations(id)) {
        std::vector<CallId> sources = sources_of(id, access);
        if (sources.size() > max_sources) continue;
        chosen.insert(chosen.end(), sources.begin(), sources.end());
        seen_[id].push_back({access, std::move(sources)});
      }
    }
    std::ranges::sort(chosen);
    chosen.erase(std::unique(chosen.begin(), chosen.end()), chosen.end());
    return chosen;
  }

  bool has_no_order(const std::vector<CallId>& chosen) const {
    return decide_by_frontier<MultiRegister>(relaxed(chosen), 0, budget_).answer == Answer::invalid;
  }

  // Leaves out what the proof does not need, and asks a second algorithm about the rest.
  std::vector<CallId> shrink(std::vector<CallId> chosen) const {
    constexpr std::uint64_t second_opinion_steps = 200'000;
    for (auto part = std::ssize(chosen) / 2; part > 0; part /= 2) {
      for (auto end = std::ssize(chosen); end > 0; end -= part) {
        std::vector<CallId> rest = chosen;
        rest.erase(rest.begin() + std::max<std::ptrdiff_t>(end - part, 0), rest.begin() + end);
        if (has_no_order(rest)) chosen = std::move(rest);
      }
    }
    const auto calls = relaxed(chosen);
    CLEW_CHECK(Wgl<MultiRegister>(calls, budget_, second_opinion_steps).decide().answer !=
               Answer::valid);
    std::ranges::iter_swap(chosen.begin(), std::ranges::max_element(chosen, {}, [&](CallId id) {
                             return kept_of(id, chosen).empty() ? -1 : calls_[id].ret;
                           }));
    return chosen;
  }

 private:
  using Access = CellCalls::Access;
  using Use = CellCalls::Use;
  struct Observation {
    Access access{};
    std::vector<CallId> sources{};  // Ascending.
  };

  // Of the cells that these calls name.
  void index_writes(const std::vector<CallId>& near) {
    for (const CallId id : near)
      for (const Access& access : calls_.accesses(id)) writes_[access.cell];
    for (CallId id = 0; id < calls_.size(); ++id)
      for (const Access& access : calls_.accesses(id))
        if (const auto cell = writes_.find(access.cell);
            cell != writes_.end() && access.use == Use::writes)
          cell->second.emplace_back(id, access.fact);
  }

  std::vector<Access> observations(CallId id) const {
    std::vector<Access> out;
    for (const Access& access : calls_.accesses(id))
      if (access.use == Use::sees) out.push_back(access);
    if (calls_[id].snapshot == nullptr) return out;
    for (const auto& [cell, writes] : writes_) {
      const bool is_present = std::ranges::binary_search(*calls_[id].snapshot, cell);
      out.push_back({is_present ? calls_.presence(cell) : calls_.initial(cell), cell});
    }
    return out;
  }

  // The writes of that value that began in time, unless another write lies wholly between.
  std::vector<CallId> sources_of(CallId id, const Access& seen) const {
    std::vector<CallId> out;
    Position overwritten = -1;
    for (const auto& [writer, fact] : std::views::reverse(writes_.at(seen.cell))) {
      if (writer == id || calls_[id].before(calls_[writer])) continue;
      if (fact == seen.fact && calls_[writer].ret > overwritten) out.push_back(writer);
      if (calls_[writer].before(calls_[id]))
        overwritten = std::max(overwritten, calls_[writer].inv);
    }
    std::ranges::reverse(out);
    return out;
  }

  std::vector<Access> kept_of(CallId id, const std::vector<CallId>& chosen) const {
    std::vector<Access> out;
    if (const auto seen = seen_.find(id); seen != seen_.end())
      for (const Observation& observation : seen->second)
        if (std::ranges::includes(chosen, observation.sources)) out.push_back(observation.access);
    return out;
  }

  std::vector<Call<MultiRegister>> relaxed(const std::vector<CallId>& chosen) const {
    std::vector<Call<MultiRegister>> out;
    for (const CallId id : chosen) {
      Call<MultiRegister> call{calls_[id]};
      const auto add = [&](const Access& access, bool writes) {
        const Atom value = access.fact == calls_.initial(access.cell) ? nil_atom : access.fact + 1;
        call.input.push_back({writes, !writes, access.cell, value});
        call.output.push_back(writes ? nil_atom : value);
      };
      for (const Access& access : kept_of(id, chosen)) add(access, false);
      for (const Access& access : calls_.accesses(id))
        if (access.use == Use::writes) add(access, true);
      if (!call.input.empty()) out.push_back(std::move(call));
    }
    compress(out);
    return out;
  }

  const CellCalls& calls_;
  const Budget& budget_;
  std::map<Atom, std::vector<std::pair<CallId, CellFact>>> writes_;  // By cell and invocation.
  std::map<CallId, std::vector<Observation>> seen_;
};

}  // namespace

LocalProof local_proof(const CellCalls& calls, const Budget& budget) {
  return [&calls, &budget](Position place, std::size_t effort) -> Finding {
    // Without threads, a limit on memory ends the search at the same point in every run.
    const Budget small{
        .deadline = budget.deadline,
        .memory_bytes = std::min(budget.memory_bytes, std::size_t{1} << (19 + effort)),
        .stop = budget.stop};
    CallWindow window(calls, small);
    const std::vector<CallId> chosen = window.choose(place, 8 << effort, std::size_t{4} << effort);
    if (!window.has_no_order(chosen)) return {};
    return {.answer = Answer::invalid, .suspects = window.shrink(chosen), .by = by_local_proof};
  };
}

}  // namespace clew
