#include "checkers/directories/by_family.h"

#include <algorithm>
#include <array>
#include <set>

#include "checkers/certificate.h"
#include "checkers/linearizable.h"
#include "checkers/models/append_list.h"
#include "checkers/models/cas_register.h"
#include "checkers/models/counter.h"
#include "checkers/models/directory.h"
#include "harness/records/key_kinds.h"

namespace clew {
namespace {

constexpr std::size_t key_kinds = 4;

// The index of the checker for `op`; nothing if none needs it.
std::optional<std::size_t> checker_for(const Op& op) {
  const KeyKind kind = kind_of_key(op.key);
  if (op.process < 0 || (kind == KeyKind::directory && is_outside_model(op.f))) return std::nullopt;
  return static_cast<std::size_t>(kind);
}

class StreamByKeyName final : public Stream {
 public:
  explicit StreamByKeyName(std::vector<std::unique_ptr<Stream>> parts) : parts_(std::move(parts)) {}

  void feed(const Op& op) override {
    const auto part = checker_for(op);
    if (!part) return;
    parts_[*part]->feed(op);
    if (!violation_) violation_ = parts_[*part]->violation();
  }
  void finish() override {
    for (const auto& part : parts_) {
      part->finish();
      if (!violation_) violation_ = part->violation();
    }
  }
  void stop() override {
    for (const auto& part : parts_) part->stop();
  }
  Outcome outcome() const override {
    Outcome worst = Outcome::valid;
    for (const auto& part : parts_) worst = std::max(worst, part->outcome());
    return worst;
  }
  const std::optional<Violation>& violation() const override { return violation_; }
  std::uint64_t judged() const override {
    std::uint64_t sum = 0;
    for (const auto& part : parts_) sum += part->judged();
    return sum;
  }
  std::size_t bytes() const override {
    std::size_t sum = 0;
    for (const auto& part : parts_) sum += part->bytes();
    return sum;
  }

 private:
  std::vector<std::unique_ptr<Stream>> parts_;
  std::optional<Violation> violation_;
};

void merge_verdict(Verdict& whole, Verdict part, std::size_t most_counterexamples) {
  if (part.outcome > whole.outcome) {
    whole.outcome = part.outcome;
    whole.cause = part.cause;
    whole.reason = part.reason;
    whole.model = part.model;
    whole.audit = part.audit;
  } else if (part.outcome == Outcome::invalid && whole.audit) {
    whole.audit->whole = whole.audit->whole && part.audit && part.audit->whole;
  }
  if (part.outcome != Outcome::valid) whole.guarantees.clear();  // They speak of every key.
  whole.exact = whole.exact && part.exact;
  whole.check_time += part.check_time;
  whole.dropped_calls += part.dropped_calls;
  std::ranges::move(part.keys, std::back_inserter(whole.keys));
  for (Counterexample& each : part.counterexamples)
    if (whole.counterexamples.size() < most_counterexamples)
      whole.counterexamples.push_back(std::move(each));
}

class CheckerByKeyName final : public Checker {
 public:
  Verdict check(const History& history, const Limits& limits, std::stop_token stop) const override {
    const auto begin = Clock::now();
    std::array<std::vector<const Op*>, key_kinds> events;
    for (const Op& op : history.ops())
      if (const auto kind = checker_for(op)) events.at(*kind).push_back(&op);
    Verdict whole = events[0].size() == history.ops().size()
                        ? parts_[0]->check(history, limits, stop)
                        : parts_[0]->check(part_of(history, events[0]), limits, stop);
    Limits rest = limits;
    rest.proofs = false;
    for (std::size_t kind = 1; kind < key_kinds; ++kind) {
      if (events.at(kind).empty()) continue;
      const History part = part_of(history, events.at(kind));
      rest.time = std::max<Nanos>(limits.time - (Clock::now() - begin), Nanos(1));
      merge_verdict(whole, parts_[kind]->check(part, rest, stop), limits.counterexamples);
    }
    std::ranges::stable_sort(whole.keys, std::greater(), &KeyVerdict::outcome);
    if (whole.outcome == Outcome::valid) explain_valid(whole);
    if (limits.proofs) mark_uncovered(whole, history);
    return whole;
  }

  std::unique_ptr<Stream> stream() const override {
    std::vector<std::unique_ptr<Stream>> streams;
    streams.reserve(key_kinds);
    for (const auto& part : parts_) streams.push_back(part->stream());
    return std::make_unique<StreamByKeyName>(std::move(streams));
  }

 private:
  static History part_of(const History& history, const std::vector<const Op*>& events) {
    std::vector<Op> ops;
    ops.reserve(events.size());
    for (const Op* op : events) ops.push_back(*op);
    return {std::move(ops), history};
  }

  static void explain_valid(Verdict& verdict) {
    std::size_t calls = 0;
    for (const KeyVerdict& key : verdict.keys) calls += key.calls;
    if (calls == 0) return;
    verdict.reason =
        "Each key (" + std::to_string(verdict.keys.size()) +
        " registers, counters, lists and directories) has an order of its operations, " +
        std::to_string(calls) + " in all, that explains every response.";
  }

  static void mark_uncovered(Verdict& verdict, const History& history) {
    std::set<std::string> keys;
    for (const Op& op : history.ops())
      if (op.process >= 0 && kind_of_key(op.key) != KeyKind::plain) keys.insert(op.key);
    for (const std::string& key : keys)
      verdict.proofs.push_back({.key = key, .outcome = Outcome::unknown, .cause = not_covered});
  }

  // In the order of KeyKind.
  std::array<std::unique_ptr<Checker>, key_kinds> parts_{
      linearizable<CasRegister>(), linearizable<Counter>(), linearizable<AppendList>(),
      linearizable<Directory>()};
};

}  // namespace

std::unique_ptr<Checker> linearizable_by_key_name() { return std::make_unique<CheckerByKeyName>(); }

bool has_named_keys(const History& history) {
  bool named = false, registers = false;
  for (const Op& op : history.ops()) {
    if (op.process < 0) continue;
    const bool of_register =
        std::ranges::find(CasRegister::functions, op.f) != CasRegister::functions.end();
    const bool plain = kind_of_key(op.key) == KeyKind::plain;
    if (plain && !of_register) return false;
    registers = registers || plain;
    named = named || (!plain && !of_register);
  }
  return named && registers;
}

}  // namespace clew
