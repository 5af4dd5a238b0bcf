#pragma once

#include <algorithm>
#include <memory>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

#include "checkers/conditions/refute.h"
#include "checkers/engines/frontier.h"
#include "checkers/engines/wgl.h"
#include "checkers/explain/budgeted_calls.h"
#include "checkers/explain/counter_excerpt.h"
#include "checkers/explain/diagnosis.h"
#include "checkers/explain/explain.h"
#include "checkers/explain/key_parts.h"
#include "checkers/explain/long_core.h"
#include "checkers/likely/decide_by_search.h"
#include "checkers/linearizability/call_collector.h"
#include "checkers/linearizability/judgement.h"
#include "checkers/linearizability/long_keys.h"
#include "checkers/linearizability/normalise.h"
#include "checkers/linearizability/partition.h"
#include "checkers/linearizability/program_order.h"
#include "checkers/linearizability/stream_judge.h"
#include "checkers/linearizable.h"
#include "checkers/registers/repeated_values.h"
#include "checkers/registers/zones.h"
#include "harness/error.h"

// The whole checker, as a template over the model. It takes seconds to compile: only who has a
// model that is not in models/ includes this; all others need no more than linearizable.h.

namespace clew {

// Judges one key: asks the engines in turn, then doubts their answer.
template <Model M>
class KeyJudge final : public ProvenViolation {
 public:
  KeyJudge(const History& history, const KeyEvents& key, const LinearizableOptions& options,
           const Budget& budget)
      : history_(history), events_(key), options_(options), budget_(budget) {}

  // Once. If the outcome is invalid, and not options.brief, this is the violation then.
  KeyJudgement judge() {
    return judge(normalise<M>(history_, events_, options_.fail_means, options_.initial));
  }
  KeyJudgement judge(KeyCalls<M> calls) {
    key_ = std::move(calls);
    KeyVerdict& verdict = out_.verdict;
    verdict.key = events_.key;
    verdict.calls = key_.calls.size();
    verdict.unknown_calls = key_.unknown;
    verdict.max_concurrency = key_.max_concurrency;
    out_.dropped = key_.dropped;
    if (const char* over = budget_.over(0)) {
      give_up(over, 0);
      return std::move(out_);
    }
    if constexpr (KnowsRegister<M>) register_ = register_calls<M>(key_.calls);
    const auto begin = Clock::now();
    const Finding finding = decide(key_.calls, verdict.engine, budget_);
    engine_ = verdict.engine;
    verdict.configurations = finding.configurations;
    switch (finding.answer) {
      case Answer::valid:
        if (!explains<M>(key_.calls, finding.order) ||
            (events_.tied && !keeps_program_order<M>(history_, key_.calls, finding.order)))
          disagree("found an order that the model rejects");
        out_.loose =
            events_.tied && !explains<M>(as_recorded<M>(history_, key_.calls), finding.order);
        verdict.outcome = Outcome::valid;
        out_.order = operations(finding.order);
        break;
      case Answer::invalid:
        verdict.outcome = Outcome::invalid;
        if (!options_.brief) prove(finding, Clock::now() - begin);
        break;
      case Answer::unknown: give_up(finding.cause, finding.reached); break;
      case Answer::not_applicable: give_up("no-engine-applies", 0); break;
    }
    return std::move(out_);
  }

  const std::string& key() const override { return events_.key; }
  std::size_t size() const override { return core_.calls.size(); }
  Nanos seen() const override {
    Nanos last{};
    for (const CallId id : core_.calls)
      if (key_.calls[id].known())
        last = std::max(last, history_.ops()[history_.completion(key_.calls[id].op)].time);
    return last;
  }
  std::vector<std::uint32_t> proof() const override {
    std::vector<CallId> whole = core_.calls;
    if constexpr (!KnowsRegister<M>) whole = parts_->whole(std::move(whole));
    const bool is_searchable = confirmed_ && whole.size() <= few_calls;
    return operations(refutation_ && !is_searchable ? refutation_->calls() : whole);
  }

  // What two engines agreed on is kept until they agree on less.
  void shrink(const Budget& budget) override {
    if (core_.minimal || (!KnowsRegister<M> && refutation_ && is_long())) return;
    const Core found = shrinker_->shrink(
        core_.calls, has_no_order(budget),
        [&](const std::vector<CallId>& /*left*/) { return budget.over(0) != nullptr; });
    if (found.calls.size() == core_.calls.size()) {
      core_.minimal = found.minimal;
      return;
    }
    const Budget brief = at_most({.memory_bytes = budget.memory_bytes}, min_confirming);
    const bool agreed = found.calls.size() <= few_calls &&
                        doubt(found.calls, few_steps, brief).answer == Answer::invalid;
    if (agreed || !confirmed_) core_ = found;
    confirmed_ |= agreed;
  }

  [[gnu::cold]] Counterexample tell(const Budget& budget) override {
    show_program_order(budget);
    Counterexample out = tell_core(budget);
    out.calls_in_key = key_.calls.size();
    if (!confirmed_ && !refutation_)
      out.let_then.emplace_back("A second search reached its limit before it could confirm this.");
    return out;
  }

 private:
  bool is_long() const { return core_.calls.size() > few_calls; }

  [[gnu::cold]] Counterexample tell_core(const Budget& budget) {
    const bool has_excerpt =
        std::same_as<M, Counter> && refutation_ && refutation_->earlier == no_call;
    if (is_long() && refutation_ && !has_excerpt) return tell_refutation(budget);
    const std::vector<Call<M>> calls = alone(core_.calls);
    std::optional<Anomaly> anomaly = name_anomaly(calls, budget);
    if (anomaly && !(calls[anomaly->call].output == key_.calls[core_.calls[anomaly->call]].output))
      anomaly->did += " (others left out)";
    if constexpr (std::same_as<M, Counter>)
      if (const auto few = excerpt_of(calls, anomaly, history_, budget);
          few && few->calls.size() <= few_calls)
        return tell_excerpt(*few, std::move(anomaly), budget);
    if (is_long()) return tell_end_of_core(std::move(anomaly));
    CoreEvidence evidence = evidence_of(core_.calls, calls);
    evidence.anomaly = std::move(anomaly);
    if constexpr (KnowsRegister<M>) {
      evidence.all = &register_;
      for (const CallId id : core_.calls) evidence.core.push_back(register_[id]);
      evidence.aborted = aborted_writes();
    }
    return in_words(evidence, calls, M::initial(), budget);
  }

  // `calls` are those of `ids`, perhaps with shortened responses.
  [[gnu::cold]] CoreEvidence evidence_of(const std::vector<CallId>& ids,
                                         const std::vector<Call<M>>& calls) const {
    CoreEvidence evidence{.key = events_.key, .ids = ids, .values = &key_.values};
    for (std::size_t i = 0; i < calls.size(); ++i) {
      std::string text = M::show(calls[i].input, calls[i].answer(), key_.values);
      if (!(calls[i].output == key_.calls[ids[i]].output)) text += " (others left out)";
      evidence.spans.push_back(key_.calls[ids[i]]);
      evidence.shown.push_back(
          shown_call(history_, calls[i].op, std::move(text), calls[i].known()));
    }
    return evidence;
  }

  [[gnu::cold]] std::optional<Anomaly> name_anomaly(const std::vector<Call<M>>& calls,
                                                    const Budget& budget) const try {
    const BudgetedCalls some(calls, budget), all(key_.calls, budget);
    if constexpr (requires { M::anomaly(some, all, key_.values); })
      return M::anomaly(some, all, key_.values);
    return std::nullopt;
  } catch (const BudgetSpent&) { return std::nullopt; }

  [[gnu::cold]] Counterexample tell_refutation(const Budget& budget) const {
    const auto& [rule, culprit, earlier, writer, others] = *refutation_;
    const std::vector<CallId> ids = refutation_->calls();
    const std::vector<Call<M>> calls = only(key_.calls, ids);
    CoreEvidence evidence = evidence_of(ids, calls);
    // Two versions or tokens that conflict need no context, so the model can name them.
    const bool is_pair =
        rule == Refutation::Rule::regressed || rule == Refutation::Rule::duplicated;
    if (is_pair && !std::same_as<M, Counter>) evidence.anomaly = name_anomaly(calls, budget);
    if (!evidence.anomaly) {
      const auto place = [&](CallId id) {
        return static_cast<std::size_t>(std::ranges::find(ids, id) - ids.begin());
      };
      const Call<M>& call = key_.calls[culprit];
      evidence.anomaly = anomaly_of(rule, evidence.shown[place(culprit)].text,
                                    earlier == no_call ? "" : evidence.shown[place(earlier)].text,
                                    is_pure<M>(call.input, call.answer()));
      evidence.anomaly->call = place(culprit);
    }
    return abridged(evidence, core_.calls.size());
  }

  // The calls up to that of the anomaly, or else to where the search ended.
  [[gnu::cold]] Counterexample tell_end_of_core(std::optional<Anomaly> anomaly) const {
    constexpr std::ptrdiff_t shown = 16;
    const std::vector<CallId>& core = core_.calls;
    auto end = anomaly ? core.begin() + static_cast<std::ptrdiff_t>(anomaly->call) + 1
                       : std::ranges::upper_bound(core, last_suspect_);
    end = std::max(end, core.begin() + 1);
    const std::vector<CallId> ids(end - std::min(shown, end - core.begin()), end);
    CoreEvidence evidence = evidence_of(ids, only(key_.calls, ids));
    if (anomaly) anomaly->call = ids.size() - 1;
    evidence.anomaly = std::move(anomaly);
    return abridged(evidence, core.size());
  }

  [[gnu::cold]] Counterexample in_words(const CoreEvidence& evidence,
                                        const std::vector<Call<M>>& calls,
                                        const typename M::State& start,
                                        const Budget& budget) const {
    Counterexample out;
    describe(out, evidence);
    LongestOrder<M>(calls, budget, start).fill(out, key_.values);
    for (const Blocked& blocked : out.blocked)
      out.let_then.push_back(call_name(blocked.call) + " has no place: " + blocked.reason + ".");
    out.minimal = core_.minimal;
    return out;
  }

  // The anomaly stays that of the core, and so does the proof.
  [[gnu::cold]] Counterexample tell_excerpt(
      const CounterExcerpt& few, std::optional<Anomaly> anomaly,
      const Budget& budget) const requires std::same_as<M, Counter> {
    CoreEvidence evidence{.key = events_.key, .anomaly = std::move(anomaly)};
    for (const Call<M>& call : few.calls) {
      if (call.input.answers && evidence.anomaly) evidence.anomaly->call = evidence.spans.size();
      evidence.spans.push_back(call);
      evidence.shown.push_back(shown_call(
          history_, call.op, M::show(call.input, call.answer(), key_.values), call.known()));
    }
    Counterexample out = in_words(evidence, few.calls, few.start, budget);
    const std::string omitted = "The omitted operations bring the count to " +
                                std::string(few.bound) + M::show(few.start, key_.values) + ".";
    out.let_then.insert(out.let_then.begin() + std::ssize(few.calls), omitted);
    if (!evidence.anomaly) out.sentence += " " + omitted;
    // Reports blame the last blocked call, and an addition only waits for a wrong response.
    std::erase_if(out.blocked,
                  [&](const Blocked& each) { return !few.calls[each.call].input.answers; });
    out.minimal = few.minimal;
    return out;
  }

  // `engine`: which one answered.
  Finding decide(const std::vector<Call<M>>& calls, std::string& engine,
                 const Budget& budget) const {
    const auto decide = [&](const std::vector<Call<M>>& some, std::string& by) {
      return decide_intervals(some, by, budget);
    };
    if (!events_.tied) return decide(calls, engine);
    return decide_in_program_order<M>(history_, calls, key_.values.size(), budget, engine, decide);
  }

  // By the first engine that applies.
  Finding decide_intervals(const std::vector<Call<M>>& calls, std::string& engine,
                           const Budget& budget) const {
    Finding finding;
    const auto decided_by = [&](const char* name, Finding found) {
      finding = std::move(found);
      engine = finding.by != nullptr ? finding.by : name;
      return finding.answer != Answer::not_applicable;
    };
    if (options_.engine == Engine::frontier) {
      decided_by("frontier", decide_by_frontier<M>(calls, key_.values.size(), budget));
      return finding;
    }
    if constexpr (KnowsRegister<M>) {
      std::vector<RegisterCall> some;
      if (&calls != &key_.calls) some = register_calls<M>(calls);
      const std::vector<RegisterCall>& acts = &calls == &key_.calls ? register_ : some;
      if (decided_by("zones", decide_by_zones(acts, key_.values.size())) ||
          decided_by("", decide_repeated_values(acts, budget)))
        return finding;
    } else {
      if constexpr (requires { M::decide(calls, budget); })
        if (decided_by("polynomial", M::decide(calls, budget))) return finding;
      if (const auto found = refute<M>(calls); found && decided_by("", finding_of(*found)))
        return finding;
    }
    decided_by("", decide_by_search<M>(calls, key_.values.size(), budget));
    return finding;
  }

  HasNoOrder has_no_order(const Budget& budget) {
    return [this, &budget](const std::vector<CallId>& chosen) {
      std::string engine;
      const Answer answer = decide(alone(chosen), engine, budget).answer;
      hit_limit_ |= answer == Answer::unknown;
      return answer == Answer::invalid;
    };
  }

  // The engine says that there is no order, after `took`. This finds calls that show it, and asks
  // another algorithm about them. If that disagrees, it throws; if it is slow, the verdict stands.
  void prove(Finding finding, Nanos took) {
    const bool may_be_long = !KnowsRegister<M> && key_.calls.size() > few_calls;
    if (options_.engine == Engine::best && (engine_ == by_conditions || may_be_long))
      refutation_ = refute<M>(key_.calls);
    if (!refutation_ && engine_ == by_local_proof)
      refutation_ = {.rule = Refutation::Rule::no_order,
                     .culprit = finding.suspects.front(),
                     .others = finding.suspects};
    if (refutation_) {
      finding = finding_of(*refutation_);
      if (!KnowsRegister<M>) finding.dead = refutation_->end(key_.calls);
    }
    if (!finding.suspects.empty()) last_suspect_ = std::ranges::max(finding.suspects);
    choose_from(finding);
    try {
      confirm(finding, at_most(budget_, std::max(min_confirming, 4 * took)));
    } catch (const BudgetSpent&) { hit_limit_ = true; }
  }

  void confirm(const Finding& finding, const Budget& budget) {
    const HasNoOrder is_invalid = has_no_order(budget);
    // In place of many calls, a refutation is shown.
    const auto will_do = [&](const std::vector<CallId>& some) {
      return (refutation_ && some.size() > few_calls) || is_invalid(some);
    };
    std::vector<CallId> found = shrinker_->find(finding, will_do, budget);
    if (found.empty()) {
      if (!hit_limit_) disagree("found a violation that has no part to show it");
      return;
    }
    core_.calls = std::move(found);
    // A few calls are soon proved. Of many, less has to do first, which may take half of the time.
    std::size_t tried = 2 * few_calls;
    const auto try_to_prove = [&](const std::vector<CallId>& left) {
      if (confirmed_ || left.size() > tried / 2) return confirmed_;
      tried = left.size();
      return confirmed_ = doubt(left, few_steps, budget).answer == Answer::invalid;
    };
    if (try_to_prove(core_.calls) || refutation_) return;
    const Budget half = at_most(budget, (budget.deadline - Clock::now()) / 2);
    core_ =
        shrinker_->shrink(core_.calls, has_no_order(half), [&](const std::vector<CallId>& left) {
          return half.over(0) != nullptr || try_to_prove(left);
        });
    if (!confirmed_) confirmed_ = search_again(budget).answer == Answer::invalid;
  }

  // Begins with all calls that the finding condemns.
  void choose_from(const Finding& finding) {
    std::size_t count = key_.calls.size();
    if constexpr (KnowsRegister<M>) {
      shrinker_ = std::make_unique<Sources>(register_);
    } else {
      // Up to the first moment after it died at which nothing was open: what came
      // later cannot have given these calls their answers.
      count = 0;
      for (Position end = finding.dead; count < key_.calls.size(); ++count) {
        const Call<M>& call = key_.calls[count];
        if (call.inv > end) break;
        if (call.known()) end = std::max(end, call.ret);
      }
      parts_.emplace(key_.calls, count);
      shrinker_ = std::make_unique<Parts>(parts_->parts());
    }
    core_.calls.resize(count);
    std::iota(core_.calls.begin(), core_.calls.end(), CallId{0});
  }

  // The chosen calls by themselves, with what is left of their answers.
  std::vector<Call<M>> alone(const std::vector<CallId>& chosen) const {
    if constexpr (KnowsRegister<M>) return only(key_.calls, chosen);
    return parts_->alone(chosen);
  }

  // What a plain search says, which shares no idea with the engines. Throws if it finds an order.
  Finding doubt(const std::vector<CallId>& chosen, std::uint64_t steps,
                const Budget& budget) const {
    const std::vector<Call<M>> calls = alone(chosen);
    std::vector<CallId> last;
    if (events_.tied) last = last_of_process<M>(history_, calls);
    return checked(calls, Wgl<M>(calls, budget, steps, std::move(last)).decide());
  }
  Finding checked(const std::vector<Call<M>>& calls, Finding second) const {
    if (second.answer != Answer::valid) return second;
    const bool real = explains<M>(calls, second.order);
    disagree(real ? "found no order where there is one" : "has a second opinion that errs");
  }

  Finding search_again(const Budget& budget) const {
    const bool searched = engine_ == "frontier";
    const Finding second = doubt(core_.calls, searched ? max_steps : few_steps, budget);
    if (second.answer != Answer::unknown || searched) return second;
    const std::vector<Call<M>> calls = alone(core_.calls);
    return checked(calls, events_.tied
                              ? decide_in_order<M>(history_, calls, key_.values.size(), budget)
                              : decide_by_frontier<M>(calls, key_.values.size(), budget));
  }

  std::vector<std::uint32_t> operations(const std::vector<CallId>& calls) const {
    std::vector<std::uint32_t> out;
    out.reserve(calls.size());
    for (const CallId id : calls) out.push_back(key_.calls[id].op);
    return out;
  }

  [[noreturn]] void disagree(const std::string& what) const {
    throw HarnessError("the engine " + engine_ + " " + what + " (key '" + events_.key +
                       "', model " + std::string(M::name) +
                       "); please report this with the history");
  }

  void give_up(const std::string& code, Position reached) {
    out_.verdict.outcome = Outcome::unknown;
    out_.verdict.cause = Cause::from_code(code);
    out_.reached = static_cast<std::size_t>(reached);
    for (const Call<M>& call : key_.calls) out_.events += call.known() ? 2U : 1U;
  }

  // What has no order as it was recorded is told by its intervals: where only program order
  // condemns the core, these must show it.
  void show_program_order(const Budget& budget) {
    std::string engine;
    if (!events_.tied || (refutation_ && is_long()) ||
        decide_intervals(alone(core_.calls), engine, budget).answer == Answer::invalid)
      return;
    key_.calls = as_recorded<M>(history_, std::move(key_.calls));
    if constexpr (KnowsRegister<M>) register_ = register_calls<M>(key_.calls);
  }

  std::vector<std::pair<Atom, std::int64_t>> aborted_writes() {
    std::vector<std::pair<Atom, std::int64_t>> out;
    for (const std::uint32_t at : events_.events) {
      const Op& op = history_.ops()[at];
      const std::size_t end = history_.completion(at);
      if (op.kind != Kind::invoke || end == History::none) continue;
      const Op& completion = history_.ops()[end];
      if (completion.kind != Kind::fail) continue;
      const auto input = M::parse_input(op, key_.values);
      if (!input) continue;
      const RegisterAct act = M::as_register(*input, nullptr);
      if (act.mutates()) out.emplace_back(act.to, completion.index);
    }
    return out;
  }

  // Of the plain search, if nobody else can confirm a violation; or if somebody can. And how many
  // calls are worth a try.
  static constexpr std::uint64_t max_steps = 2'000'000, few_steps = 50'000;
  static constexpr std::size_t few_calls = 512;
  static constexpr Nanos min_confirming = std::chrono::seconds(2);

  const History& history_;
  const KeyEvents& events_;
  const LinearizableOptions& options_;
  const Budget& budget_;
  KeyCalls<M> key_;
  std::vector<RegisterCall> register_;
  std::string engine_;
  KeyJudgement out_;
  // Of a key that has no order.
  std::optional<KeyParts<M>> parts_;
  std::unique_ptr<Shrinker> shrinker_;
  Core core_;
  std::optional<Refutation> refutation_;
  CallId last_suspect_ = no_call;
  bool confirmed_ = false;  // A second algorithm has found no order of the core.
  bool hit_limit_ = false;  // In deciding some part of the calls.
};

template <Model M>
KeyJudgement judge_key(const History& history, const KeyEvents& key,
                       const LinearizableOptions& options, const Budget& budget) {
  auto judge = std::make_shared<KeyJudge<M>>(history, key, options, budget);
  KeyJudgement out = judge->judge();
  if (out.verdict.outcome == Outcome::invalid && !options.brief) out.violation = std::move(judge);
  return out;
}

// The checker: is each key's history linearizable with respect to the model M?
template <Model M>
class Linearizable final : public Checker, public ChecksLongKeys {
 public:
  explicit Linearizable(LinearizableOptions options) : options_(std::move(options)) {}

  Verdict check(const History& history, const Limits& limits, std::stop_token stop) const override {
    Limits half = limits;  // Of the time to explain, where there is more to say than what is wrong.
    if constexpr (KnowsRegister<M>) half.explaining /= 2;
    Verdict verdict =
        judge_keys(M::name, history, half, stop, [&](const KeyEvents& key, const Budget& budget) {
          return judge_key<M>(history, key, options_, budget);
        });
    if constexpr (KnowsRegister<M>) diagnose(verdict, history, half, std::move(stop));
    return verdict;
  }

  std::optional<Verdict> check_events(const EventSource& source, const Limits& limits,
                                      std::stop_token stop) const override try {
    auto collected = collect_calls<M>(source, options_.fail_means, options_.initial);
    std::vector<KeyEvents> keys;
    for (const auto& [key, calls] : collected) {
      if (calls.tied() || limits.proofs) return std::nullopt;
      keys.push_back({.key = key});
    }
    LinearizableOptions brief = options_;
    brief.brief = true;
    const History none;  // Only ties, proofs and explanations look at events.
    Verdict verdict = judge_keys(M::name, none, keys, limits, std::move(stop),
                                 [&](const KeyEvents& key, const Budget& budget) {
                                   return KeyJudge<M>(none, key, brief, budget)
                                       .judge(std::move(collected.at(key.key)).take());
                                 });
    if (verdict.outcome == Outcome::invalid) return std::nullopt;
    return verdict;
  } catch (const std::exception&) { return std::nullopt; }

  std::unique_ptr<Stream> stream() const override {
    if (!options_.initial.is_nil()) return nullptr;
    return stream_judge<M>(options_.fail_means);
  }

 private:
  void diagnose(Verdict& verdict, const History& history, const Limits& limits,
                std::stop_token stop) const requires KnowsRegister<M> {
    const auto read = [&](const KeyEvents& key) {
      return diagnosed_key<M>(history, key, options_.fail_means, options_.initial);
    };
    LinearizableOptions brief = options_;
    brief.brief = true;
    const auto rejudge = [&](const History& changed, const Budget& budget) {
      const auto keys = partition(changed);
      KeyJudgement again = judge_key<M>(changed, keys.front(), brief, budget);
      return Rejudged{again.verdict.outcome, again.verdict.cause, std::move(again.order)};
    };
    add_diagnosis(verdict, history, limits, std::move(stop), read, rejudge);
  }

  LinearizableOptions options_;
};

template <Model M>
std::unique_ptr<Checker> linearizable(LinearizableOptions options) {
  return std::make_unique<Linearizable<M>>(std::move(options));
}

}  // namespace clew
