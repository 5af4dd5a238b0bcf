#include "checkers/explain/audit.h"

#include <algorithm>
#include <map>
#include <unordered_map>
#include <unordered_set>

namespace clew {
namespace {

using Kinds = std::map<std::pair<std::string, std::string>, std::vector<FailedChange>>;

constexpr std::size_t most_judged = 300;  // Histories, of each key.
constexpr std::size_t most_listed = 20;

class KeyAudit {
 public:
  KeyAudit(const History& history, const SuspectKey& suspect, const Rejudge& rejudge,
           const Budget& budget)
      : history_(history), suspect_(suspect), rejudge_(rejudge), budget_(budget) {}

  // Whether the key rests on its failures: unknown, or which ones in needed().
  Rejudged decide() {
    Rejudged first = judge(suspect_.failures);
    if (first.outcome != Outcome::valid) return first;
    std::vector<std::vector<FailedChange>> groups;
    for (auto& [kind, failures] : by_kind(suspect_.failures)) groups.push_back(failures);
    sufficient_ = used_by(first.order, suspect_.failures);
    drop_groups(groups);
    thin_out();
    return first;
  }

  const std::vector<FailedChange>& needed() const { return sufficient_; }
  // Why there may be an idle one among these; empty: there is none.
  const std::string& cause() const { return cause_; }

  Kinds by_kind(const std::vector<FailedChange>& failures) const {
    Kinds kinds;
    for (const FailedChange& failure : failures) {
      const Op& end = history_.ops()[failure.ended];
      kinds[{history_.ops()[failure.invoked].f, end.error}].push_back(failure);
    }
    return kinds;
  }

 private:
  Rejudged judge(const std::vector<FailedChange>& unknown) const {
    if (const char* over = budget_.over(0)) return {Outcome::unknown, Cause::from_code(over)};
    return rejudge_(reclassified(history_, *suspect_.key, unknown), budget_);
  }

  // If so, `sufficient_` is now a part of them.
  bool enough(const std::vector<FailedChange>& unknown) {
    const auto is_unknown = [&](const FailedChange& failure) {
      return std::ranges::find(unknown, failure.invoked, &FailedChange::invoked) != unknown.end();
    };
    if (sufficient_.size() <= most_judged && std::ranges::all_of(sufficient_, is_unknown))
      return true;
    const Rejudged end =
        ++judged_ > most_judged ? Rejudged{Outcome::unknown, "step limit"} : judge(unknown);
    if (end.outcome == Outcome::unknown && cause_.empty()) cause_ = end.cause;
    if (end.outcome == Outcome::valid) sufficient_ = used_by(end.order, unknown);
    return end.outcome == Outcome::valid;
  }

  // Those of `unknown` that an order needs: they take effect in it, or could not have been refused.
  // Each call takes effect as early as the order allows. This spares most searches.
  std::vector<FailedChange> used_by(const std::vector<std::uint32_t>& order,
                                    std::vector<FailedChange> unknown) const {
    if (order.empty() || suspect_.key->tied) return unknown;
    struct Held {
      std::uint32_t from = 0;  // Just after this event.
      Atom value = nil_atom;
    };
    std::vector<Held> states{{}};
    std::unordered_set<std::uint32_t> took_effect;
    std::uint32_t now = 0;
    for (const std::uint32_t position : order) {
      const std::uint32_t invoked = suspect_.key->events.at(position);
      now = std::max(now, invoked);
      const auto change = suspect_.changes.find(invoked);
      if (change == suspect_.changes.end()) continue;
      const RegisterAct& act = change->second;
      if (act.act == Act::cas && act.from != states.back().value) continue;
      states.push_back({now, act.to});
      took_effect.insert(invoked);
    }
    std::erase_if(unknown, [&](const FailedChange& failure) {
      if (took_effect.contains(failure.invoked)) return false;
      if (!failure.refused) return true;
      auto state = std::ranges::lower_bound(states.begin() + 1, states.end(), failure.invoked, {},
                                            &Held::from);
      for (--state; state != states.end() && state->from < failure.ended; ++state)
        if (state->value != *failure.refused) return true;
      return false;
    });
    return unknown;
  }

  // Leaves out ever smaller stretches of the failures, at last single ones.
  void thin_out() {
    for (std::size_t size = sufficient_.size() / 2; size > 0; size /= 2) {
      for (std::size_t begin = 0; begin < sufficient_.size() && judged_ <= most_judged;) {
        const auto first = sufficient_.begin() + static_cast<std::ptrdiff_t>(begin);
        const std::size_t end = std::min(begin + size, sufficient_.size());
        std::vector<FailedChange> rest(sufficient_.begin(), first);
        rest.insert(rest.end(), sufficient_.begin() + static_cast<std::ptrdiff_t>(end),
                    sufficient_.end());
        // Without any it is invalid, as is known.
        if (rest.empty() || !enough(rest)) begin = end;
      }
    }
  }

  // Drops each group that the rest can do without. The more is unknown the more
  // is explained, so one pass leaves none that is idle, unless time runs out.
  void drop_groups(const std::vector<std::vector<FailedChange>>& groups) {
    std::vector<std::uint8_t> keep(groups.size(), 1);
    const auto kept = [&] {
      std::vector<FailedChange> out;
      for (std::size_t i = 0; i < groups.size(); ++i)
        if (keep[i]) out.insert(out.end(), groups[i].begin(), groups[i].end());
      return out;
    };
    for (std::size_t i = 0; groups.size() > 1 && i < groups.size(); ++i) {
      keep[i] = 0;
      if (!enough(kept())) keep[i] = 1;
    }
  }

  const History& history_;
  const SuspectKey& suspect_;
  const Rejudge& rejudge_;
  const Budget& budget_;
  std::vector<FailedChange> sufficient_;  // With these as unknown, the key is valid.
  std::size_t judged_ = 0;
  std::string cause_;
};

void add(std::vector<Classification>& needed, const History& history, const Kinds& kinds) {
  for (const auto& entry : kinds) {
    auto it = std::find_if(needed.begin(), needed.end(), [&](const Classification& known) {
      return known.f == entry.first.first && known.error == entry.first.second;
    });
    if (it == needed.end())
      it =
          needed.insert(needed.end(), Classification{entry.first.first, entry.first.second, 0, {}});
    it->calls += entry.second.size();
    for (const FailedChange& failure : entry.second)
      if (it->ops.size() < most_listed) it->ops.push_back(history.ops()[failure.invoked].index);
  }
}

}  // namespace

History reclassified(const History& history, const KeyEvents& key,
                     const std::vector<FailedChange>& unknown) {
  std::unordered_set<std::uint32_t> changed;
  for (const FailedChange& failure : unknown) changed.insert(failure.ended);
  // Who goes on after what is unknown now does so under another number.
  std::int64_t fresh = 0;
  std::unordered_map<std::int64_t, std::int64_t> processes;
  std::vector<Op> ops;
  ops.reserve(key.events.size());
  for (const std::uint32_t at : key.events) {
    Op& op = ops.emplace_back(history.ops()[at]);
    const auto process = processes.try_emplace(op.process, fresh).first;
    fresh += process->second == fresh;
    op.process = process->second;
    if (changed.contains(at)) {
      op.kind = Kind::info;
      processes.erase(process);
    }
  }
  return History(std::move(ops));
}

std::optional<Audit> audit(const History& history, const std::vector<SuspectKey>& keys,
                           std::size_t invalid, const Rejudge& rejudge, const Budget& budget) {
  if (keys.empty()) return std::nullopt;
  Audit out;
  for (const SuspectKey& suspect : keys) {
    KeyAudit one(history, suspect, rejudge, budget);
    const Rejudged end = one.decide();
    ++out.keys;
    if (end.outcome == Outcome::unknown) {
      ++out.undecided;
      if (out.cause.empty()) out.cause = end.cause;
    } else if (end.outcome == Outcome::valid) {
      ++out.resting;
      if (out.cause.empty()) out.cause = one.cause();
      add(out.needed, history, one.by_kind(one.needed()));
    }
  }
  out.whole = out.resting == invalid;
  std::stable_sort(
      out.needed.begin(), out.needed.end(),
      [](const Classification& a, const Classification& b) { return a.calls > b.calls; });
  return out;
}

}  // namespace clew
