#include "checkers/eventual_set.h"

#include <algorithm>
#include <string>
#include <vector>

#include "checkers/check_budget.h"
#include "checkers/explain/explain.h"
#include "checkers/linearizability/partition.h"
#include "checkers/values.h"
#include "harness/error.h"
#include "harness/util/excerpt.h"

namespace clew {
namespace {

class EventualSetCheck {
 public:
  EventualSetCheck(const History& history, const Limits& limits)
      : history_(history), limits_(limits) {}

  Verdict run(const Budget& budget) {
    for (const KeyEvents& key : partition(history_)) {
      if (ends_early(budget, verdict_)) return std::move(verdict_);
      check(key);
    }
    if (verdict_.outcome == Outcome::valid && stayed_ == 0) {
      verdict_.outcome = Outcome::unknown;
      verdict_.cause = {cause_code::vacuous, "vacuous: no read shows that an element has stayed"};
    }
    verdict_.reason = summary();
    return std::move(verdict_);
  }

 private:
  static constexpr std::size_t none = History::none;
  // Operations are positions of invocations in the history, and reads are counted from 1.
  struct Element {
    std::size_t first_add = none, known_by = none;
    std::size_t last_present = 0, last_absent = 0;
  };

  const Op& invocation(std::size_t at) const { return history_.ops()[at]; }
  const Op& completion(std::size_t at) const { return history_.ops()[history_.completion(at)]; }
  Kind outcome(std::size_t at) const {
    return history_.completion(at) == none ? Kind::info : completion(at).kind;
  }
  Element& element_of(const Value& value) {
    const Atom atom = values_.intern(value);
    if (atom >= elements_.size()) elements_.resize(std::size_t{atom} + 1);
    return elements_[atom];
  }
  void make_known(Element& element, std::size_t by) const {
    if (element.known_by == none || completion(by).time < completion(element.known_by).time)
      element.known_by = by;
  }

  void check(const KeyEvents& key) {
    values_ = Values();
    calls_ = key.call_count;
    elements_.clear();
    std::vector<std::size_t> reads;
    for (const std::uint32_t at : key.events) {
      const Op& op = invocation(at);
      if (op.kind != Kind::invoke) continue;
      if (op.f != "add" && op.f != "read")
        throw UsageError("event " + std::to_string(op.index) +
                         ": an eventual set has only add and read, not '" + excerpt(op.f) +
                         "'; use --expect stale-reads");
      if (op.f == "read" && outcome(at) == Kind::ok) reads.push_back(at);
      if (op.f == "read" || outcome(at) == Kind::fail) continue;
      Element& element = element_of(op.value);
      element.first_add = std::min<std::size_t>(element.first_add, at);
      if (outcome(at) == Kind::ok) make_known(element, at);
    }
    for (std::size_t number = 1; number <= reads.size(); ++number) see(reads[number - 1], number);
    for (Atom atom = 0; atom < elements_.size(); ++atom) conclude(atom, reads);
  }

  void see(std::size_t read, std::size_t number) {
    const Value& all = completion(read).value;
    if (all.is_nil()) return;
    if (!all.is_list())
      throw UsageError("event " + std::to_string(completion(read).index) +
                       ": a read of a set must return a list of its elements");
    for (const Value& value : all.as_list()) {
      Element& element = element_of(value);
      if (element.last_present == number)
        report(read, none, {"duplicate-element", 0, "Duplicate element", "twice"}, value);
      if (element.first_add == none || completion(read).time < invocation(element.first_add).time)
        report(read, none, {"never-added", 0, "Element out of nowhere", "that nobody added"},
               value);
      if (element.last_present + 1 < number) element.last_absent = number - 1;
      element.last_present = number;
      make_known(element, read);
    }
  }

  void conclude(Atom atom, const std::vector<std::size_t>& reads) {
    const Element& element = elements_[atom];
    if (element.known_by == none) return;
    const Nanos known = completion(element.known_by).time;
    if (!reads.empty() && element.last_present == reads.size()) {
      ++stayed_;
      const Nanos absent =
          element.last_absent == 0 ? known : invocation(reads[element.last_absent - 1]).time;
      if (absent > known) stale_for_.push_back(absent - known);
    } else if (reads.empty() || invocation(reads.back()).time <= known) {
      ++unread_;
    } else {
      ++lost_;
      report(reads.back(), element.known_by, {"lost-element", 0, "Lost element", ""},
             values_.value(atom));
    }
  }

  // One counterexample for each anomaly of a key. `earlier` shows that the element was there.
  void report(std::size_t read, std::size_t earlier, const Anomaly& anomaly, const Value& element) {
    verdict_.outcome = Outcome::invalid;
    const std::string &key = invocation(read).key, text = excerpt(to_text(element));
    auto& all = verdict_.counterexamples;
    if (all.size() >= limits_.counterexamples || std::ranges::any_of(all, [&](const auto& known) {
          return known.key == key && known.anomaly == anomaly.name;
        }))
      return;
    Counterexample shown{
        .key = key, .anomaly = anomaly.name, .minimal = true, .calls_in_key = calls_};
    const std::string saw =
        earlier == none ? "with " + text + " " + anomaly.did : "without " + text;
    if (earlier != none) {
      const bool adds = invocation(earlier).f == "add";
      shown.calls.push_back(shown_call(history_, static_cast<std::uint32_t>(earlier),
                                       (adds ? "add " : "read with ") + text, true));
    }
    shown.calls.push_back(
        shown_call(history_, static_cast<std::uint32_t>(read), "read " + saw, true));
    shown.blocked.push_back({shown.calls.size() - 1, "it read the set " + saw});
    shown.sentence = anomaly.title + (key.empty() ? "" : " on key " + key) + ": " +
                     client_name(shown.calls.back()) + " read the set " + saw + " at " +
                     format_duration(invocation(read).time) +
                     (earlier == none ? "." : ", and no later read has it.");
    all.push_back(std::move(shown));
  }

  std::string summary() {
    std::string out = "Elements: " + std::to_string(stayed_ + lost_ + unread_) + " in all, " +
                      std::to_string(lost_) + " lost, " + std::to_string(unread_) +
                      " not read back, " + std::to_string(stale_for_.size()) + " stale";
    if (stale_for_.empty()) return out + ".";
    std::ranges::sort(stale_for_);
    const auto quantile = [&](std::size_t percent) {
      return format_duration(stale_for_[(stale_for_.size() * percent + 99) / 100 - 1]);
    };
    return out + " for " + quantile(50) + " as a median, " + quantile(99) +
           " at the 99th percentile and " + quantile(100) + " at most.";
  }

  const History& history_;
  const Limits& limits_;
  Verdict verdict_{.checker = "eventual-set", .model = "set"};
  std::size_t stayed_ = 0, lost_ = 0, unread_ = 0;
  std::vector<Nanos> stale_for_;
  // Of one key.
  std::size_t calls_ = 0;
  Values values_;
  std::vector<Element> elements_;
};

class EventualSet final : public Checker {
 public:
  Verdict check(const History& history, const Limits& limits, std::stop_token stop) const override {
    const auto begin = Clock::now();
    Verdict verdict = EventualSetCheck(history, limits).run(budget_from(limits, std::move(stop)));
    verdict.check_time = Clock::now() - begin;
    return verdict;
  }
};

}  // namespace

std::unique_ptr<Checker> eventual_set() { return std::make_unique<EventualSet>(); }

}  // namespace clew
