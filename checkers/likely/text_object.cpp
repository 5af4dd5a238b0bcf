#include "checkers/likely/text_object.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "checkers/likely/pending_lists.h"
#include "checkers/likely/text_trie.h"

namespace clew {
namespace {

class TextObject final : public UndoableObject {
 public:
  explicit TextObject(std::vector<TextCall> calls)
      : calls_(std::move(calls)), nodes_(calls_.size(), unseen), pending_(calls_.size(), 2) {
    for (CallId id = 0; id < calls_.size(); ++id) {
      const TextCall& call = calls_[id];
      const std::size_t kind = hash_all(
          {std::hash<std::string_view>{}(call.value), static_cast<std::uint64_t>(call.verb)});
      planned_.push_back(planned_call(call, call.verb == Verb::get, kind));
      if (call.verb == Verb::get) nodes_[id] = seen_.insert(call.value);
      if (call.verb != Verb::append && call.known())
        pending_.append(call.verb == Verb::get ? gets : puts, id);
      has_optional_puts_ |= call.verb == Verb::put && !call.known();
    }
    seen_.finish();
    for (CallId id = 0; id < calls_.size(); ++id)
      if (calls_[id].verb == Verb::put) nodes_[id] = seen_.append(0, calls_[id].value);
  }

  const std::vector<PlannedCall>& calls() const override { return planned_; }

  bool apply(CallId id, const Horizon& horizon) override {
    const TextCall& call = calls_[id];
    State next = states_.back();
    if (call.verb == Verb::get) {
      if (next.text != nodes_[id]) return false;
      push(id, next);
      return true;
    }
    next.text = text_after(id);
    if (!call.known() && next.text == states_.back().text && call.verb == Verb::append)
      return false;
    if (call.verb == Verb::put) next = {next.text, id, horizon.now};
    push(id, next);
    if (!is_wanted(next.text, horizon)) states_.back().text = unseen;
    // A write that nobody sees can wait until it is due.
    const bool can_wait = states_.back().text == unseen && call.ret > horizon.now;
    return keep_if(!can_wait && is_promising(horizon), id);
  }

  CallId cover_of(CallId id) const override {
    return states_.back().put_at > calls_[id].inv ? states_.back().put : no_call;
  }
  bool hide(CallId id, const Horizon& horizon) override {
    push(id, states_.back());
    return keep_if(calls_[id].verb == Verb::append || is_promising(horizon), id);
  }

  void undo(CallId id) override {
    states_.pop_back();
    pending_.restore(id);
  }
  std::uint64_t state_hash() const override { return states_.back().text; }

  void aim_at(std::span<const CallId> targets) override { targets_ = targets; }
  std::size_t first_helped(CallId id) const override {
    const Node text = text_after(id);
    if (text == unseen) return helps_none;
    for (std::size_t at = 0; at < targets_.size(); ++at) {
      // An append is better used than hidden, so another that leads up to it helps it.
      const Verb target = calls_[targets_[at]].verb;
      if (target == Verb::append && calls_[id].verb == Verb::append) return at;
      if (target != Verb::get || !seen_.is_prefix(text, nodes_[targets_[at]])) continue;
      // A put does not help a get whose text has begun already.
      if (calls_[id].verb == Verb::append ||
          !seen_.is_prefix(states_.back().text, nodes_[targets_[at]]))
        return at;
    }
    // A get may yet begin.
    return seen_.is_prefix(text, states_.back().text) ? helps_none : targets_.size();
  }
  std::size_t distance(CallId id) const override {
    const Node text = states_.back().text;
    if (calls_[id].verb != Verb::get) return 0;
    return calls_[id].value.size() - (seen_.is_prefix(text, nodes_[id]) ? seen_.length(text) : 0);
  }

 private:
  using Node = TextTrie::Node;
  using Verb = TextCall::Verb;
  static constexpr Node unseen = TextTrie::absent;
  static constexpr std::size_t max_checked = 64;  // Calls, in each look ahead.
  enum List : std::uint8_t { gets, puts };

  struct State {
    Node text = 0;
    CallId put = no_call;  // The last one,
    Position put_at = -1;  // and Horizon::now when it was applied.
  };

  Node text_after(CallId write) const {
    if (calls_[write].verb == Verb::put) return nodes_[write];
    return seen_.append(states_.back().text, calls_[write].value);
  }
  void push(CallId id, State state) {
    states_.push_back(state);
    pending_.remove(id);
  }
  bool keep_if(bool keeps, CallId id) {
    if (!keeps) undo(id);
    return keeps;
  }

  // Whether `test` holds of a pending call that began before `end`, or there are too many to tell.
  template <class Test>
  bool may_have(List list, const Position& end, const Test& test) const {
    std::size_t left = max_checked;
    for (auto id = pending_.first(list); !pending_.is_end(id) && calls_[id].inv < end;
         id = pending_.next(id))
      if (left-- == 0 || test(id)) return true;
    return false;
  }

  // Whether a get may see a text that begins with this one, before the next put replaces it.
  bool is_wanted(Node text, const Horizon& horizon) const {
    if (text == unseen) return false;
    Position replaced = no_position;
    may_have(puts, replaced, [&](CallId put) {
      if (calls_[put].inv > horizon.now) replaced = std::min(replaced, calls_[put].ret);
      return false;
    });
    return may_have(gets, replaced, [&](CallId get) { return seen_.is_prefix(text, nodes_[get]); });
  }

  // Each of the next gets sees the present text with more appended, or that of a put that is still
  // to come.
  bool is_promising(const Horizon& horizon) const {
    if (horizon.allows_spares && has_optional_puts_) return true;
    std::size_t checked = 0;
    bool is_doomed = false;
    const Position end = horizon.now + horizon.window / 8;
    may_have(gets, end, [&](CallId get) {
      is_doomed = !seen_.is_prefix(states_.back().text, nodes_[get]) &&
                  !may_have(puts, calls_[get].ret, [&](CallId put) {
                    return seen_.is_prefix(nodes_[put], nodes_[get]) &&
                           horizon.counts_on(planned_[put], calls_[get].ret);
                  });
      return is_doomed || ++checked == max_checked;
    });
    return !is_doomed;
  }

  const std::vector<TextCall> calls_;
  std::vector<PlannedCall> planned_;
  TextTrie seen_;
  std::vector<Node> nodes_;  // By call: what a get saw, or a put wrote.
  bool has_optional_puts_ = false;
  PendingLists pending_;  // Known calls, by invocation.
  std::vector<State> states_ = std::vector<State>(1);
  std::span<const CallId> targets_;
};

}  // namespace

std::unique_ptr<UndoableObject> text_object(std::vector<TextCall> calls) {
  const auto is_plain = [&](const TextCall& call) {
    return call.text && call.verb != TextCall::Verb::other && call.key == calls.front().key;
  };
  if (!std::ranges::all_of(calls, is_plain)) return nullptr;
  return std::make_unique<TextObject>(std::move(calls));
}

}  // namespace clew
