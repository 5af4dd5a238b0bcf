#include "checkers/models/initial_value.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "checkers/explain/explain.h"
#include "checkers/formats/edn.h"
#include "checkers/setup_process.h"
#include "harness/error.h"
#include "harness/util/excerpt.h"

namespace clew {
namespace {

constexpr std::array<std::string_view, 6> models_with_initial{
    "cas-register", "register", "versioned-register", "multi-register", "kv", "counter"};

bool takes_initial(std::string_view model) {
  return std::find(models_with_initial.begin(), models_with_initial.end(), model) !=
         models_with_initial.end();
}

// To kv a missing key is the empty string that appends build on, so the initial value cannot take
// nil's place as it does in a register. A put before all other operations sets it.
class PutFirst final : public Checker {
 public:
  PutFirst(std::unique_ptr<Checker> kv, Value initial)
      : kv_(std::move(kv)), initial_(std::move(initial)) {}

  Verdict check(const History& history, const Limits& limits, std::stop_token stop) const override {
    if (history.empty()) return kv_->check(history, limits, std::move(stop));
    std::vector<Op> ops = puts(history);
    ops.insert(ops.end(), history.ops().begin(), history.ops().end());
    Verdict verdict = kv_->check(History(std::move(ops), history), limits, std::move(stop));
    for (Counterexample& shown : verdict.counterexamples)
      for (std::size_t i = 0; i < shown.calls.size(); ++i) {
        const ShownCall& call = shown.calls[i];
        if (call.process != setup_process) continue;
        shown.let_then.at(i) = "Let " + call_name(i) + " = '" + call.text + "', the initial value.";
        std::erase_if(shown.let_then, [&](const std::string& line) {
          return line.starts_with(call_name(i) + " returned ");
        });
      }
    return verdict;
  }

 private:
  std::vector<Op> puts(const History& history) const {
    std::vector<Op> out;
    std::set<std::pair<std::string, std::string>> seen;
    for (const Op& op : history.ops()) {
      if (op.process < 0 || op.kind != Kind::invoke) continue;
      const std::size_t items = op.value.is_list() ? op.value.as_list().size() : 0;
      const bool key_in_value = op.key.empty() && items > 0 && (op.f != "cas" || items == 3);
      if (!seen.emplace(op.key, key_in_value ? canonical_json(op.value.as_list()[0]) : "").second)
        continue;
      Op put{.process = setup_process, .f = "put", .key = op.key, .value = initial_};
      if (key_in_value) put.value = Value::List{op.value.as_list()[0], initial_};
      out.push_back(put);
      put.kind = Kind::ok;
      out.push_back(std::move(put));
    }
    Nanos time = history.ops().front().time;
    for (auto op = out.rbegin(); op != out.rend(); ++op) op->time = --time;
    return out;
  }

  std::unique_ptr<Checker> kv_;
  Value initial_;
};

// What an ok operation found, whether or not it is the initial value.
std::vector<Value> values_found(const Op& invocation, const Op& ok, std::string_view model) {
  const Value::List none;
  const Value::List& asked = invocation.value.is_list() ? invocation.value.as_list() : none;
  const Value::List& items = ok.value.is_list() ? ok.value.as_list() : none;
  if (ok.f == "cas" && asked.size() >= 2) return {asked[asked.size() - 2]};
  if (ok.f == "read" || ok.f == "get") {
    if (model == "kv" && !asked.empty() && items.size() == 2) return {items[1]};
    if (model != "versioned-register") return {ok.value};
    if (const Value* value = ok.value.find("value")) return {*value};
    return {items.size() == 2 ? items[0] : ok.value};
  }
  std::vector<Value> found;
  for (const Value& part : ok.f == "txn" ? items : none)
    if (part.is_list() && part.as_list().size() == 3 &&
        (part.as_list()[0] == Value("r") || part.as_list()[0] == Value("read")))
      found.push_back(part.as_list()[2]);
  return found;
}

// The strings that clients of kv put or append. A value that ends with one says nothing about the
// initial value. Trying it is also slow: strings can then be made in two ways, which takes a
// search.
class WrittenTexts {
 public:
  explicit WrittenTexts(const History& history) {
    for (const Op& op : history.ops()) {
      if (op.kind != Kind::invoke || (op.f != "put" && op.f != "append")) continue;
      const bool has_key = op.value.is_list() && op.value.as_list().size() == 2;
      const Value& value = has_key ? op.value.as_list()[1] : op.value;
      if (!value.is_text() || value.as_text().empty()) continue;
      since_.try_emplace(value.as_text(), op.time);
      lengths_.insert(value.as_text().size());
    }
  }

  bool explain(const Value& value, Nanos seen) const {
    if (!value.is_text()) return false;
    const std::string_view text = value.as_text();
    return std::any_of(lengths_.begin(), lengths_.upper_bound(text.size()),
                       [&](std::size_t length) {
                         const auto found = since_.find(text.substr(text.size() - length));
                         return found != since_.end() && found->second <= seen;
                       });
  }

 private:
  std::map<std::string_view, Nanos> since_;
  std::set<std::size_t> lengths_;
};

// The first few values that the history's operations found, and 0 wherever it was found.
std::vector<Value> initial_candidates(const History& history, std::string_view model) {
  constexpr std::size_t most = 4;
  const WrittenTexts written(history);
  std::vector<Value> candidates;
  const auto ops = history.ops();
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const std::size_t end = history.completion(i);
    if (end == History::none || ops[end].kind != Kind::ok) continue;
    for (Value& value : values_found(ops[i], ops[end], model)) {
      if (value.is_nil() || (model == "counter" && !value.is_int())) continue;
      if (model == "kv" && value == Value("")) continue;  // That is its nil.
      if (std::find(candidates.begin(), candidates.end(), value) != candidates.end()) continue;
      if (value == Value(0)) {
        candidates.insert(candidates.begin(), std::move(value));
      } else if (candidates.size() < most && !written.explain(value, ops[end].time)) {
        candidates.push_back(std::move(value));
      }
    }
  }
  return candidates;
}

// Whether a write had replaced a register's initial value before the counterexample began.
bool follows_a_write(const Counterexample& shown, const History& history) {
  Nanos begin = Nanos::max();
  for (const ShownCall& call : shown.calls)
    if (call.returned != Nanos::max()) begin = std::min(begin, call.invoked);
  return std::ranges::any_of(history.ops(), [&](const Op& op) {
    return op.kind == Kind::ok && op.time < begin && op.f == "write" && op.key == shown.key &&
           op.process >= 0;
  });
}

}  // namespace

Value parse_initial(const std::string& text) {
  if (text.empty()) return text;
  try {
    return parse_json(text);
  } catch (const UsageError&) {  // Then it may be EDN.
    if (std::string_view rest; const auto form = form_in(text, rest))
      if (rest.empty()) return to_value(*form);
  }
  throw UsageError("--initial: '" + excerpt(text) +
                   "' is not one value in JSON or EDN; write 0, nil, '[1 2]' or '\"a string\"'");
}

std::unique_ptr<Checker> linearizable_from(const ModelEntry& model, FailMeans fail_means,
                                           const Value& initial) {
  if (initial.is_nil()) return model.make(fail_means);
  if (model.name == "multi-register-0")
    throw UsageError("--initial: multi-register-0 always starts at 0; use --model multi-register");
  if (!takes_initial(model.name))
    throw UsageError("--initial: applies to registers, kv and counter, not to " +
                     std::string(model.name) +
                     "; begin the history with the operations that set it up");
  if (model.name == "counter" && !initial.is_int())
    throw UsageError("--initial: a counter starts at an integer, not " + excerpt(to_text(initial)));
  if (model.name == "kv") return std::make_unique<PutFirst>(model.make(fail_means), initial);
  return model.make_from(fail_means, initial);
}

std::optional<InitialGuess> guess_initial(const History& history, const Verdict& verdict,
                                          FailMeans fail_means, Limits limits,
                                          const std::stop_token& stop) {
  if (verdict.counterexamples.empty() || !takes_initial(verdict.model)) return std::nullopt;
  if ((verdict.model == "cas-register" || verdict.model == "register") &&
      follows_a_write(verdict.counterexamples.front(), history))
    return std::nullopt;
  const Deadline end = Clock::now() + std::min<Nanos>(limits.explaining, std::chrono::hours(24));
  if (Clock::now() >= end) return std::nullopt;
  limits.explaining = {};
  const std::size_t all_memory = limits.memory_bytes;
  const auto valid = [&](const History& part, const Value& initial, std::size_t memory) {
    limits.memory_bytes = std::min(memory, all_memory);
    limits.time = end - Clock::now();
    const auto checker = linearizable_from(model_by_name(verdict.model), fail_means, initial);
    return limits.time > Nanos(0) &&
           check_safely(*checker, part, limits, stop).outcome == Outcome::valid;
  };
  std::optional<History> one_key;
  if (verdict.keys.size() > 1) {
    std::vector<Op> ops;
    for (const Op& op : history.ops())
      if (op.key == verdict.counterexamples.front().key) ops.push_back(op);
    one_key.emplace(std::move(ops), history);
  }
  const History& suspect = one_key ? *one_key : history;
  // A narrow search finds the order under a right guess. Refuting a wrong one may take a vast one.
  const std::size_t narrow = (std::size_t{8} << 20) + 1024 * suspect.ops().size();
  for (const Value& candidate : initial_candidates(suspect, verdict.model)) {
    if (!valid(suspect, candidate, narrow)) continue;
    if (!one_key || valid(history, candidate, all_memory)) return InitialGuess{candidate, true};
    // Of many keys, one may well begin with a wrong value. 0 is too common for that.
    if (candidate == Value(0)) return InitialGuess{candidate, false};
  }
  return std::nullopt;
}

}  // namespace clew
