#pragma once

#include <utility>
#include <vector>

#include "checkers/engines/engine.h"
#include "checkers/engines/hash_index.h"

namespace clew {

// Wing and Gong's search with Lowe's memory of (calls taken, state): slow and
// plain. It shares no idea with the frontier but the model, so it is the second
// opinion on every `invalid`.
template <Model M>
class Wgl {
 public:
  // `last`: the known call that each one must follow, or no_call; empty: nobody must.
  Wgl(const std::vector<Call<M>>& calls, const Budget& budget, std::uint64_t max_steps,
      std::vector<CallId> last = {})
      : calls_(calls), budget_(budget), max_steps_(max_steps), last_(std::move(last)) {}

  Finding decide() {
    link();
    Finding finding;
    std::size_t left = 0;
    for (const Call<M>& call : calls_) left += call.known();
    auto state = M::initial();
    std::vector<std::uint64_t> taken((calls_.size() + 63) / 64, 0);
    std::size_t at = next_[head()];
    while (left > 0) {
      if ((++finding.configurations & 255) == 0 || finding.configurations > max_steps_) {
        const char* over = budget_.over(bytes_);
        if (finding.configurations > max_steps_) over = cause_code::step_limit;
        if (over) {
          finding.answer = Answer::unknown;
          finding.cause = over;
          return finding;
        }
      }
      const bool entry = at < calls_.size();
      if (entry && step(static_cast<CallId>(at), state, taken)) {
        left -= calls_[at].known();
        at = next_[head()];
        continue;
      }
      if (entry) {
        at = next_[at];
        continue;
      }
      if (path_.empty()) {  // A call returned that no order could take.
        finding.answer = Answer::invalid;
        return finding;
      }
      const auto [last, before] = std::move(path_.back());
      path_.pop_back();
      state = before;
      taken[last / 64] ^= std::uint64_t{1} << (last % 64);
      unlift(last);
      left += calls_[last].known();
      at = next_[last];
    }
    finding.answer = Answer::valid;
    for (const auto& [id, before] : path_) finding.order.push_back(id);
    return finding;
  }

 private:
  // Entries of the list: n calls, then their n returns, then the head.
  std::size_t head() const { return 2 * calls_.size(); }

  void link() {
    const std::size_t n = calls_.size();
    std::vector<std::pair<Position, std::size_t>> events;
    for (std::size_t i = 0; i < n; ++i) {
      events.emplace_back(calls_[i].inv, i);
      if (calls_[i].known()) events.emplace_back(calls_[i].ret, n + i);
    }
    std::sort(events.begin(), events.end());
    known_.assign((n + 63) / 64, 0);
    for (std::size_t i = 0; i < n; ++i)
      known_[i / 64] |= std::uint64_t{calls_[i].known()} << (i % 64);
    next_.assign(2 * n + 1, head());
    previous_.assign(2 * n + 1, head());
    std::size_t last = head();
    for (const auto& [position, entry] : events) {
      next_[last] = entry;
      previous_[entry] = last;
      last = entry;
    }
    next_[last] = head();
    previous_[head()] = last;
  }

  bool step(CallId id, typename M::State& state, std::vector<std::uint64_t>& taken) {
    if (!last_.empty() && last_[id] != no_call &&
        (taken[last_[id] / 64] >> (last_[id] % 64) & 1) == 0)
      return false;
    auto next = state;
    const auto output = M::apply(next, calls_[id].input);
    if (calls_[id].known() ? !same_answer<M>(output, calls_[id].output) : next == state)
      return false;  // An unknown call that changes nothing need not have happened.
    taken[id / 64] ^= std::uint64_t{1} << (id % 64);
    if (!remember(taken, next)) {
      taken[id / 64] ^= std::uint64_t{1} << (id % 64);
      return false;
    }
    path_.emplace_back(id, std::move(state));
    state = std::move(next);
    lift(id);
    return true;
  }

  // False: it has been here before, with no more unknown calls used up. Whatever follows now
  // could have followed then.
  bool remember(const std::vector<std::uint64_t>& taken, const typename M::State& state) {
    std::size_t hash = M::hash(state);
    for (std::size_t i = 0; i < taken.size(); ++i) hash = hash_all({hash, taken[i] & known_[i]});
    const std::uint32_t first = first_seen_.find(hash, [](std::uint32_t) { return true; });
    for (std::uint32_t n = first; n != 0; n = seen_[n - 1].next)
      if (covers(&seen_taken_[(n - 1) * taken.size()], taken) && seen_[n - 1].state == state)
        return false;
    const auto number = static_cast<std::uint32_t>(seen_.size() + 1);
    if (first == 0) first_seen_.add(hash, number);
    seen_.push_back({state, first == 0 ? 0 : std::exchange(seen_[first - 1].next, number)});
    seen_taken_.insert(seen_taken_.end(), taken.begin(), taken.end());
    bytes_ += 2 * (taken.size() * 8 + sizeof(state)) + heap_bytes(state) + 64;  // Vectors double.
    return true;
  }

  // The same known calls taken, and no unknown one that is not in `taken`.
  bool covers(const std::uint64_t* before, const std::vector<std::uint64_t>& taken) const {
    std::uint64_t differ = 0;
    for (std::size_t i = 0; i < taken.size(); ++i)
      differ |= (before[i] & ~taken[i]) | ((before[i] ^ taken[i]) & known_[i]);
    return differ == 0;
  }

  void unlink(std::size_t entry) {
    next_[previous_[entry]] = next_[entry];
    previous_[next_[entry]] = previous_[entry];
  }
  void relink(std::size_t entry) {
    next_[previous_[entry]] = entry;
    previous_[next_[entry]] = entry;
  }
  void lift(CallId id) {
    unlink(id);
    if (calls_[id].known()) unlink(calls_.size() + id);
  }
  void unlift(CallId id) {
    if (calls_[id].known()) relink(calls_.size() + id);
    relink(id);
  }

  const std::vector<Call<M>>& calls_;
  const Budget& budget_;
  const std::uint64_t max_steps_;
  const std::vector<CallId> last_;
  std::vector<std::uint64_t> known_;  // A bit for each call of known outcome.
  std::vector<std::size_t> next_, previous_;
  std::vector<std::pair<CallId, typename M::State>> path_;
  struct Seen {
    typename M::State state;
    std::uint32_t next = 0;  // Another with the same hash, counted from 1.
  };
  std::vector<Seen> seen_;
  std::vector<std::uint64_t> seen_taken_;  // The `taken` of each, one after the other.
  HashIndex first_seen_;
  std::size_t bytes_ = 0;
};

}  // namespace clew
