#include "checkers/explain/session_search.h"

#include <algorithm>
#include <bit>

#include "checkers/engines/hash_index.h"

namespace clew {
namespace {

// The positions of all sessions and the value, packed into words, and which of these were visited.
class SessionStates {
 public:
  explicit SessionStates(const std::vector<std::vector<CallId>>& sessions) {
    unsigned used = value_bits;
    for (const auto& session : sessions) {
      const auto bits = static_cast<unsigned>(std::bit_width(session.size()));
      if (used + bits > 64) {
        now_.push_back(0);
        used = 0;
      }
      places_.emplace_back(now_.size() - 1, std::uint64_t{1} << used % 64);
      used += bits;
    }
  }

  void advance(std::size_t session) { now_[places_[session].first] += places_[session].second; }
  void retreat(std::size_t session) { now_[places_[session].first] -= places_[session].second; }

  // False if it was visited before.
  bool visit(Atom value) {
    now_[0] = now_[0] >> value_bits << value_bits | value;
    std::uint64_t hash = 0;
    for (const std::uint64_t word : now_)
      hash = std::rotl((hash ^ word) * 0x9e3779b97f4a7c15ULL, 29);
    const auto is_this = [&](std::uint32_t number) {
      return std::equal(now_.begin(), now_.end(), &visited_[(number - 1) * now_.size()]);
    };
    if (index_.find(hash, is_this) != 0) return false;
    visited_.insert(visited_.end(), now_.begin(), now_.end());
    index_.add(hash, static_cast<std::uint32_t>(visited_.size() / now_.size()));
    return true;
  }
  std::size_t bytes() const { return visited_.capacity() * sizeof(std::uint64_t) + index_.bytes(); }

 private:
  static constexpr unsigned value_bits = 8 * sizeof(Atom);

  std::vector<std::pair<std::size_t, std::uint64_t>> places_;  // By session: its word and unit.
  std::vector<std::uint64_t> now_{0}, visited_;
  HashIndex index_;
};

// Which write is tried first. Either has rare cases that take a thousand times as long.
enum class Preference : std::uint8_t { earliest, awaited };

class SessionSearch {
 public:
  SessionSearch(const std::vector<SessionCall>& calls,
                const std::vector<std::vector<CallId>>& sessions, Preference preference)
      : calls_(calls),
        sessions_(sessions),
        preference_(preference),
        done_(sessions.size()),
        states_(sessions) {
    Atom largest = nil_atom;
    for (const SessionCall& call : calls) largest = std::max({largest, call.from, call.to});
    stock_.resize(std::size_t{largest} + 1);
    for (const SessionCall& call : calls) count(call, 1);
    for (std::size_t s = 0; s < sessions.size(); ++s) heads_.push_back(head(s));
  }

  SessionOrder run(const Budget& budget, std::uint64_t max_steps) {
    take_observations();
    open_frame();
    for (std::uint64_t steps = 1; known_left_ > 0; ++steps) {
      if (path_.empty()) return {Outcome::invalid};
      if (steps > max_steps) return {Outcome::unknown, {}, cause_code::step_limit};
      if (const char* over = steps % 256 == 0 ? budget.over(bytes()) : nullptr)
        return {Outcome::unknown, {}, over};
      step();
    }
    SessionOrder found;
    for (const auto& [session, call] : taken_) found.order.push_back(call);
    return found;
  }

 private:
  // What is left to do with a value.
  struct Stock {
    int writers = 0;    // Calls that may write it.
    int observers = 0;  // Known calls that saw it.
    int swaps = 0;      // Those of them that replaced it, so that each needs a write of its own.
    int waiting = 0;    // Sessions whose next call needs it. Only within open_frame().
  };
  struct Frame {
    std::size_t taken = 0, first_choice = 0;
    Atom value = nil_atom;
  };
  struct Choice {
    std::pair<int, Position> rank{};  // Near the order of invocation there is often one that works.
    std::size_t session = 0;
  };

  std::size_t bytes() const { return states_.bytes() + choices_.capacity() * sizeof(Choice); }

  const SessionCall* head(std::size_t session) const {
    const auto& own = sessions_[session];
    return done_[session] < own.size() ? &calls_[own[done_[session]]] : nullptr;
  }
  bool fits(const SessionCall& call) const {
    return call.act == Act::write || (call.act == Act::refused) != (call.from == value_);
  }

  void count(const SessionCall& call, int by) {
    if (call.mutates()) stock_[call.to].writers += by;
    if (!call.known()) return;
    known_left_ += by;
    if (call.observes()) stock_[call.from].observers += by;
    if (call.act == Act::cas && call.to != call.from) stock_[call.from].swaps += by;
  }

  void take(std::size_t session) {
    const SessionCall& call = *heads_[session];
    taken_.emplace_back(session, sessions_[session][done_[session]++]);
    heads_[session] = head(session);
    states_.advance(session);
    count(call, -1);
    if (call.mutates()) value_ = call.to;
  }

  void go_back_to(const Frame& frame) {
    for (; taken_.size() > frame.taken; taken_.pop_back()) {
      const auto [session, call] = taken_.back();
      --done_[session];
      heads_[session] = &calls_[call];
      states_.retreat(session);
      count(calls_[call], 1);
    }
    value_ = frame.value;
  }

  // What changes nothing is taken as soon as it fits: that stands in nobody's way.
  void take_observations() {
    for (std::size_t s = 0; s < heads_.size(); ++s)
      while (heads_[s] != nullptr && !heads_[s]->mutates() && fits(*heads_[s])) take(s);
  }

  bool is_out_of_stock(Atom value) const {
    const Stock& stock = stock_[value];
    return std::max(stock.swaps, std::min(stock.observers, 1)) >
           stock.writers + (value == value_ ? 1 : 0);
  }

  void step() {
    const Frame& frame = path_.back();
    if (choices_.size() == frame.first_choice) return path_.pop_back();
    go_back_to(frame);
    take(choices_.back().session);
    choices_.pop_back();
    const Atom written = value_;
    if (is_out_of_stock(frame.value) || is_out_of_stock(written)) return;
    take_observations();
    if (states_.visit(value_)) open_frame();
  }

  // An unknown call can be left out unless the next call needs it, and equal ones are
  // interchangeable.
  bool is_worth_trying(const SessionCall& call, bool refusal_waits) const {
    if (call.known()) return true;
    if (call.to == value_ || (!refusal_waits && stock_[call.to].waiting == 0)) return false;
    return std::none_of(choices_.begin() + static_cast<std::ptrdiff_t>(path_.back().first_choice),
                        choices_.end(), [&](const Choice& choice) {
                          const SessionCall& other = *heads_[choice.session];
                          return !other.known() && other.act == call.act && other.to == call.to;
                        });
  }

  int rank_of(const SessionCall& call) const {
    if (!call.known()) return 3;
    if (preference_ == Preference::earliest || call.act == Act::cas) return 0;
    return stock_[call.to].waiting > 0 ? 1 : 2;
  }

  void open_frame() {
    path_.push_back({taken_.size(), choices_.size(), value_});
    bool refusal_waits = false;
    for (const SessionCall* call : heads_) {
      if (call == nullptr) continue;
      refusal_waits |= call->act == Act::refused;
      if (call->observes()) ++stock_[call->from].waiting;
    }
    for (std::size_t s = 0; s < heads_.size(); ++s) {
      const SessionCall* call = heads_[s];
      if (call != nullptr && call->mutates() && fits(*call) &&
          is_worth_trying(*call, refusal_waits))
        choices_.push_back({{rank_of(*call), call->inv}, s});
    }
    for (const SessionCall* call : heads_)
      if (call != nullptr) stock_[call->from].waiting = 0;
    std::sort(choices_.begin() + static_cast<std::ptrdiff_t>(path_.back().first_choice),
              choices_.end(), [](const Choice& a, const Choice& b) { return a.rank > b.rank; });
  }

  const std::vector<SessionCall>& calls_;
  const std::vector<std::vector<CallId>>& sessions_;
  const Preference preference_;
  std::vector<std::uint32_t> done_;                    // Calls taken of each session.
  std::vector<const SessionCall*> heads_;              // The next call of each; null at its end.
  std::vector<std::pair<std::size_t, CallId>> taken_;  // In order, with their sessions.
  std::vector<Stock> stock_;                           // By value.
  std::int64_t known_left_ = 0;
  Atom value_ = nil_atom;
  SessionStates states_;
  std::vector<Frame> path_;
  std::vector<Choice> choices_;  // Of all frames; the next to try is the last.
};

}  // namespace

SessionOrder search_session_order(const std::vector<SessionCall>& calls,
                                  const std::vector<std::vector<CallId>>& sessions,
                                  const Budget& budget, std::uint64_t max_steps) {
  const std::uint64_t few_steps = std::min<std::uint64_t>(4 * calls.size(), max_steps / 16);
  for (const auto& [preference, steps] :
       {std::pair{Preference::earliest, few_steps}, {Preference::awaited, 4 * few_steps}}) {
    SessionOrder found = SessionSearch(calls, sessions, preference).run(budget, steps);
    if (found.cause != cause_code::step_limit) return found;
  }
  return SessionSearch(calls, sessions, Preference::earliest).run(budget, max_steps);
}

}  // namespace clew
