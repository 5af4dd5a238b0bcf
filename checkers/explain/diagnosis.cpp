#include "checkers/explain/diagnosis.h"

#include <algorithm>
#include <exception>
#include <unordered_map>

#include "checkers/linearizability/partition.h"

namespace clew {
namespace {

constexpr std::size_t most_memory = std::size_t{256} << 20;
constexpr std::size_t most_audited = 50;  // Keys.
constexpr std::size_t few_events = 256;  // Of a key: its beginning is not worth a check of its own.

// The strongest promise that a key keeps.
std::string strongest(const std::vector<Guarantee>& guarantees) {
  if (guarantees.front().outcome == Outcome::valid) return guarantees.front().name;
  std::string out;
  for (const Guarantee& guarantee : guarantees)
    if (guarantee.outcome == Outcome::valid) out += (out.empty() ? "" : ", ") + guarantee.name;
  return out.empty() ? "none" : out;
}

// Over all keys the gravest counts, and the first that shows it.
void merge(std::vector<Guarantee>& all, std::vector<Guarantee> one, const std::string& key) {
  for (Guarantee& guarantee : one)
    if (guarantee.outcome != Outcome::valid) guarantee.key = key;
  if (all.empty()) {
    all = std::move(one);
    return;
  }
  for (std::size_t i = 0; i < all.size(); ++i)
    if (one[i].outcome > all[i].outcome) all[i] = std::move(one[i]);
}

class Remarks {
 public:
  Remarks(Verdict& verdict, const History& history, const Limits& limits, std::stop_token stop)
      : verdict_(verdict), history_(history) {
    // Beyond a year nothing would be left of a sum.
    end_ = Clock::now() + std::min<Nanos>(limits.explaining, std::chrono::hours(24 * 365));
    budget_.memory_bytes = std::min(limits.memory_bytes, most_memory);
    budget_.stop = std::move(stop);
  }

  void read(const std::vector<KeyEvents>& parts,
            const std::function<DiagnosedKey(const KeyEvents&)>& read) {
    std::unordered_map<std::string_view, const KeyEvents*> places;
    for (const KeyEvents& part : parts) places.emplace(part.key, &part);
    budget_.deadline = end_ - left(end_) / 2;  // Half for the weaker models.
    StalenessCount staleness;
    // In the order of the verdict: the gravest first.
    for (KeyVerdict& verdict : verdict_.keys) {
      DiagnosedKey key = read(*places.at(verdict.key));
      staleness.add(key.timed);
      if (verdict.outcome == Outcome::valid) continue;  // So it keeps all weaker promises.
      auto guarantees = judge_weaker(key.calls, key.values, budget_);
      verdict.still_holds = strongest(guarantees);
      merge(verdict_.guarantees, std::move(guarantees), verdict.key);
      if (verdict.outcome != Outcome::invalid) continue;
      ++invalid_;
      if (!key.failures.empty())
        suspects_.push_back({key.events, std::move(key.failures), std::move(key.changes)});
    }
    verdict_.staleness = staleness.take();
  }

  void judge_again(const Rejudge& rejudge) {
    const std::size_t left_out = suspects_.size() - std::min(suspects_.size(), most_audited);
    suspects_.resize(suspects_.size() - left_out);
    budget_.deadline = end_;
    verdict_.audit = audit(history_, suspects_, invalid_, guarded(rejudge), budget_);
    if (left_out == 0) return;
    verdict_.audit->undecided += left_out;
    verdict_.audit->keys += left_out;
    if (verdict_.audit->cause.empty()) verdict_.audit->cause = "too many keys";
  }

 private:
  // The last return in the key's counterexample.
  Nanos shown(const std::string& key) const {
    Nanos last = Nanos::min();
    for (const Counterexample& example : verdict_.counterexamples)
      for (const ShownCall& call : example.calls)
        if (example.key == key && call.returned != Nanos::max())
          last = std::max(last, call.returned);
    return last == Nanos::min() ? Nanos::max() : last;
  }

  // What makes no sense up to where the counterexample ends makes none as a whole, and is
  // judged sooner. An error in here is none of the verdict's.
  Rejudge guarded(const Rejudge& rejudge) const {
    return [this, &rejudge](const History& history, const Budget& budget) -> Rejudged {
      try {
        const auto ops = history.ops();
        if (ops.size() <= few_events) return rejudge(history, budget);
        const Nanos end = shown(ops.front().key);
        std::vector<Op> early;
        for (std::size_t i = 0; i < ops.size() && ops[i].time <= end; ++i) early.push_back(ops[i]);
        if (!early.empty() && early.size() < ops.size()) {
          const Rejudged first = rejudge(History(std::move(early)), budget);
          if (first.outcome == Outcome::invalid) return first;
        }
        return rejudge(history, budget);
      } catch (const std::exception& e) {
        return {Outcome::unknown, std::string("internal error: ") + e.what()};
      }
    };
  }

  Verdict& verdict_;
  const History& history_;
  Deadline end_{};
  Budget budget_{};
  std::size_t invalid_ = 0;
  std::vector<SuspectKey> suspects_;
};

}  // namespace

void add_diagnosis(Verdict& verdict, const History& history, const Limits& limits,
                   std::stop_token stop, const std::function<DiagnosedKey(const KeyEvents&)>& read,
                   const Rejudge& rejudge) {
  if (verdict.outcome != Outcome::invalid || limits.explaining == Nanos(0)) return;
  try {
    const std::vector<KeyEvents> parts = partition(history);
    Remarks remarks(verdict, history, limits, std::move(stop));
    remarks.read(parts, read);
    remarks.judge_again(rejudge);
  } catch (const std::bad_alloc&) {
    verdict.guarantees.clear();  // They may not cover all keys. The violation stands.
  }
}

}  // namespace clew
