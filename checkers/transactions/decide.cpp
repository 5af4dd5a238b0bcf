#include "checkers/transactions/decide.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <tuple>

#include "checkers/transactions/cycles.h"
#include "checkers/transactions/version_search.h"
#include "harness/util/excerpt.h"

namespace clew::txn {
namespace {

// The strongest base first. Within one, a failure of the first or a pass of the second settles all.
std::vector<Level> survey_order() {
  std::vector<Level> levels;
  for (int base = static_cast<int>(Base::serializable); base >= 0; --base)
    for (const Order order : {Order::any, Order::realtime, Order::session})
      levels.push_back({static_cast<Base>(base), order});
  return levels;
}

class Decider {
 public:
  Decider(const TxnHistory& history, Level wanted, const ReadLimits& limits)
      : history_(history), wanted_(wanted), limits_(limits), facts_(infer(history, false)) {
    for (const Finding& finding : facts_.findings) add(finding);
  }

  void survey() {
    test(Level{}, cheap_work());
    // An anomaly of single reads does not spare the search for cycles, which have other names.
    for (const Level level : survey_order())
      if (level != Level{} && !holds(level) &&
          (!fails(level) || (wanted_.implies(level) && level.order == Order::any)))
        test(level, cheap_work());
    if (!holds(wanted_) && !fails(wanted_) && gave_up_)
      test(wanted_, std::numeric_limits<std::size_t>::max());
  }

  std::size_t cheap_work() const { return 100'000 + 200 * history_.steps.size(); }

  void test(Level level, std::size_t most_work) {
    if (tests_++ > 0) limits_.check();
    const Facts& facts = facts_for(level.base);
    const Graph graph(history_, facts, level);
    // Appends that nobody read fit a serial order anywhere.
    const bool choices = !facts.contests.empty() && !fails(level) &&
                         (level.base == Base::snapshot_isolation ||
                          (level.base == Base::serializable && !history_.lists()));
    std::vector<Id> order = graph.sorted(choices);
    if (order.size() < graph.size()) {
      failed_.push_back(level);
      if (!wanted_.implies(level)) return;
      for (Finding& finding : short_cycles(history_, graph)) add(std::move(finding));
      return;
    }
    if (fails(level)) return;
    if (choices) {
      SearchResult found =
          search_version_orders(history_, facts, graph, std::move(order), most_work, limits_);
      gave_up_ = gave_up_ || found.outcome == Outcome::unknown;
      if (found.outcome == Outcome::invalid)
        add(finding_of(history_, std::move(found.cases), level.base));
      if (found.outcome != Outcome::valid) return;
      order = std::move(found.order);
    }
    if (facts.written_twice != none || facts.forked) return;
    if (level.implies(wanted_) && !holds(wanted_)) keep_order(graph, facts, order);
    passed_.push_back(level);
  }

  Decision conclude(const Cause& limit) {
    Decision decision{.not_refuted = strongest_not_refuted()};
    if (!findings_.empty()) {
      decision.outcome = Outcome::invalid;
      decision.findings = take_findings();
    } else if (holds(wanted_)) {
      decision.outcome = Outcome::valid;
      decision.order = std::move(order_);
    } else {
      decision.cause = limit.empty() ? why_undecided() : limit;
    }
    return decision;
  }

  // Of two names for one thing only the plainer one is kept.
  std::vector<Finding> take_findings() {
    std::vector<Finding> kept;
    std::stable_sort(findings_.begin(), findings_.end(), [](const Finding& a, const Finding& b) {
      return std::tuple(a.level.base, a.level.order) < std::tuple(b.level.base, b.level.order);
    });
    const bool other_names =
        std::any_of(findings_.begin(), findings_.end(),
                    [](const Finding& each) { return each.level.base > Base::read_atomic; });
    for (Finding& finding : findings_) {
      const bool known = std::any_of(kept.begin(), kept.end(), [&](const Finding& each) {
        return finding.name.starts_with(each.name + "-");
      });
      if (!known && !(other_names && finding.name.starts_with("fractured-read")))
        kept.push_back(std::move(finding));
    }
    return kept;
  }

 private:
  bool holds(Level level) const {
    return std::any_of(passed_.begin(), passed_.end(), [&](Level l) { return l.implies(level); });
  }
  bool fails(Level level) const {
    return std::any_of(failed_.begin(), failed_.end(), [&](Level l) { return level.implies(l); });
  }

  void add(Finding finding) {
    failed_.push_back(finding.level);
    if (wanted_.implies(finding.level)) keep_best(findings_, std::move(finding));
  }

  const Facts& facts_for(Base base) {
    if (base == Base::read_atomic && !std::exchange(has_atomic_, true))
      infer_atomic_visibility(history_, facts_);
    if (base != Base::read_uncommitted) return facts_;
    if (!dirty_facts_) dirty_facts_ = infer(history_, true);
    return *dirty_facts_;
  }

  void keep_order(const Graph& graph, const Facts& facts, const std::vector<Id>& nodes) {
    for (const Id node : nodes)
      if (const Id txn = graph.txn(node); txn != none && facts.committed[txn] != 0)
        order_.push_back(txn);
  }

  std::vector<Level> strongest_not_refuted() const {
    std::vector<Level> left = survey_order(), strongest;
    std::erase_if(left, [&](Level level) { return fails(level); });
    for (const Level level : left)
      if (std::none_of(left.begin(), left.end(),
                       [&](Level other) { return other != level && other.implies(level); }))
        strongest.push_back(level);
    return strongest;
  }

  Cause why_undecided() const {
    if (facts_.written_twice != none) {
      const MicroOp& write = history_.steps[facts_.written_twice];
      const bool initial = std::ranges::count(history_.writes_of_initial, facts_.written_twice) > 0;
      return {"value-written-twice",
              "op " + std::to_string(history_.txns[write.txn].index) + " writes " +
                  excerpt(history_.json(history_.elements[write.item].value), 40) + " to key " +
                  excerpt(history_.json(history_.keys[write.key].name), 40) +
                  (initial ? ", the initial value" : " a second time") +
                  ", so reads do not show whose write they saw; " +
                  (initial ? "if the history sets up its keys, leave --initial out; else " : "") +
                  "write each value once" +
                  (history_.lists() ? "" : ", or use --model multi-register")};
    }
    if (facts_.forked)
      return {"incompatible-order",
              "reads of a list disagree, so the order of writes is not known"};
    return Cause::from_code(cause_code::step_limit);
  }

  const TxnHistory& history_;
  Level wanted_;
  const ReadLimits& limits_;
  Facts facts_;
  std::optional<Facts> dirty_facts_{};
  bool has_atomic_ = false, gave_up_ = false;
  int tests_ = 0;
  std::vector<Level> passed_{}, failed_{};
  std::vector<Finding> findings_{};
  std::vector<Id> order_{};
};

}  // namespace

Decision decide(const TxnHistory& history, Level level, const ReadLimits& limits) {
  Decider decider(history, level, limits);
  try {
    decider.survey();
  } catch (const LimitReached& limit) { return decider.conclude(limit.cause()); }
  return decider.conclude({});
}

std::vector<Finding> refute(const TxnHistory& history, Level level, const ReadLimits& limits) {
  Decider decider(history, level, limits);
  try {
    decider.test(level, decider.cheap_work());
  } catch (const LimitReached&) {}  // What was found until then stands.
  return decider.take_findings();
}

}  // namespace clew::txn
