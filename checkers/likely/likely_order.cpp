#include "checkers/likely/likely_order.h"

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/likely/local_search.h"

namespace clew {
namespace {

// The search gives up after so many steps for each call, in all and at one place. They are
// multiplied by the duration of a call, since the exhaustive search that follows grows faster.
constexpr std::uint64_t least_steps = 20'000, steps_in_all = 100, steps_when_stuck = 20;
// It grows with each optional call too.
constexpr std::uint64_t max_steps_for_optional = 20'000'000;
constexpr Position max_duration = 64;
constexpr std::size_t effort_before_starting_over = 3;
constexpr std::size_t max_proofs = 6;  // At one place.

class LikelyOrder {
 public:
  LikelyOrder(UndoableObject& object, const Budget& budget, const LocalProof& prove)
      : prefix_(object), search_(prefix_, budget, max_steps(steps_in_all)), prove_(prove) {}

  Finding run() {
    while (!search_.extend(prefix_.end(), 0, 1) && gets_past_dead_end()) {}
    finding_.configurations = search_.steps();
    if (search_.furthest() < prefix_.end()) {
      finding_.reached = stuck_time();
    } else {
      finding_.answer = Answer::valid;
      finding_.order = prefix_.linearization();
      finding_.by = "likely-order";
    }
    return std::move(finding_);
  }

 private:
  using Edit = LocalSearch::Edit;
  using Role = PlannedCall::Role;

  std::uint64_t max_steps(std::uint64_t factor) const {
    const std::uint64_t calls = prefix_.object().calls().size();
    const std::uint64_t for_optional = factor * calls * prefix_.optional_calls();
    return std::min(least_steps, calls * calls * calls) +
           std::min(for_optional, max_steps_for_optional) +
           factor * calls * static_cast<std::uint64_t>(std::min(prefix_.duration(), max_duration));
  }
  Position stuck_time() const { return prefix_.time_at(search_.furthest()); }

  bool gets_past_dead_end() {
    const LocalSearch::Rank stuck = search_.furthest();
    const std::uint64_t begin = search_.steps(), most = max_steps(steps_when_stuck);
    const auto goes_on = [&] { return !search_.is_over() && search_.steps() - begin < most; };
    // A proof reads all calls, and should cost only a part of what the search does.
    const std::uint64_t first_proof = std::min(most / 4, 50'000 + std::uint64_t{prefix_.end()});
    std::size_t proofs = 0;
    for (std::size_t effort = 0, round = 1; goes_on() && effort < 16; ++effort) {
      const std::uint64_t searched_from = search_.steps();
      for (; round < std::size_t{2} << effort && goes_on(); ++round)
        if (search_.extend(stuck + 1, round, round + 1)) return true;
      const std::uint64_t edits_end = search_.steps() + 2 * (search_.steps() - searched_from);
      for (const Edit& edit : edits(std::size_t{2} << effort))
        if (goes_on() && search_.steps() < edits_end &&
            search_.try_edit(edit, edit.is_ban ? 1 + effort / 2 : 1))
          return true;
      while (prove_ && search_.steps() - begin >= first_proof << proofs && proofs < max_proofs) {
        finding_ = prove_(stuck_time(), proofs++);
        if (finding_.answer == Answer::invalid) return false;
      }
      if (effort == effort_before_starting_over && has_run_out_ && search_.start_over())
        return true;
    }
    return false;
  }

  // At most `count` of each sort, the most promising first.
  std::vector<Edit> edits(std::size_t count) {
    search_.seek(search_.best().size());
    std::vector<CallId> open;
    for (const Role role : {Role::observer, Role::required})
      prefix_.each_open(role, [&](CallId id) { open.push_back(id); });
    std::erase_if(
        open, [&](CallId id) { return prefix_.call(id).due - prefix_.window() > stuck_time(); });
    std::vector<Edit> bans = find_bans(open, count);
    std::erase_if(open, [&](CallId id) {
      return stuck_time() - prefix_.call(id).inv < prefix_.window() / 2 ||
             prefix_.call(id).due - stuck_time() > prefix_.window() / 4;
    });
    std::vector<Edit> all = find_pins(open, count);
    all.insert(all.end(), bans.begin(), bans.end());
    return all;
  }

  // The latest uses of spares. A recent one may be one too many. An older one may be missing here,
  // unless it has an unused twin.
  std::vector<Edit> find_bans(const std::vector<CallId>& open, std::size_t count) {
    has_run_out_ = false;
    std::vector<CallId> unused;
    prefix_.list_optional(prefix_.object().calls().size(), unused);
    prefix_.object().aim_at(open);
    const auto& best = search_.best();
    std::vector<Edit> out;
    std::set<std::uint32_t> used_up;  // Kinds.
    for (std::size_t step = best.size(); step-- > 0 && best.size() - step < 4096 * count &&
                                         prefix_.can_return_to(best[step].from);) {
      const CallId id = best[step].move.call;
      const PlannedCall& call = prefix_.call(id);
      const auto is_twin = [&](CallId other) { return prefix_.call(other).kind == call.kind; };
      if (!search_.used_spare(step) || call.due <= stuck_time()) continue;
      const Position age = stuck_time() - prefix_.time_at(best[step].from.rank);
      const bool helps = prefix_.object().first_helped(id) != UndoableObject::helps_none;
      const bool is_last = std::ranges::none_of(unused, is_twin);
      if (is_last && call.role == Role::optional)
        has_run_out_ |= !used_up.insert(call.kind).second && helps;
      if (out.size() < count && (age < 2 * prefix_.window() || (is_last && (helps || count > 8))))
        out.push_back({step, id, true});
    }
    return out;
  }

  // The places at which the object came closest to the responses of slow calls that are due here.
  std::vector<Edit> find_pins(const std::vector<CallId>& slow, std::size_t count) {
    const auto& best = search_.best();
    const auto stride = static_cast<std::size_t>(prefix_.duration()) / 4 + 1;
    std::vector<std::pair<std::size_t, Edit>> places;  // With their distances.
    for (const CallId id : slow) {
      std::size_t seen = 0;
      for (std::size_t step = best.size();
           step-- > 0 && prefix_.time_at(best[step].from.rank) > prefix_.call(id).inv &&
           prefix_.can_return_to(best[step].from);) {
        search_.seek(step);
        const std::pair place(prefix_.object().distance(id), Edit{step, id});
        if (seen++ % stride == 0) places.push_back(place);
        if (place.first < places.back().first) places.back() = place;
      }
    }
    std::ranges::stable_sort(places, {}, [](const auto& place) { return place.first; });
    std::vector<Edit> out;
    for (std::size_t i = 0; i < std::min(count, places.size()); ++i)
      out.push_back(places[i].second);
    return out;
  }

  OrderPrefix prefix_;
  LocalSearch search_;
  const LocalProof& prove_;
  Finding finding_;
  bool has_run_out_ = false;  // Of some kind of optional calls, which has had several.
};

}  // namespace

Finding find_likely_order(UndoableObject& object, const Budget& budget, const LocalProof& prove) {
  return LikelyOrder(object, budget, prove).run();
}

}  // namespace clew
