#include <clew/check.h>

#include <algorithm>
#include <initializer_list>
#include <ostream>

#include "checkers/library/message.h"
#include "checkers/library/nondeterministic_model.h"
#include "checkers/library/own_model.h"
#include "checkers/library/snapshot.h"
#include "checkers/models/models.h"
#include "harness/error.h"
#include "harness/util/excerpt.h"

namespace clew::api {
namespace {

// The built-in models ignore some arguments and results, because history files repeat values
// there. In a recording such a value was meant to be checked, so ignoring it could pass a bug.
void require_nothing_ignored(const Recorded& recorded, std::string_view model) {
  const Operation& op = recorded.operation;
  const Value& result = recorded.result;
  const auto is = [&](std::initializer_list<std::string_view> names) {
    return std::ranges::find(names, op.name) != names.end();
  };
  const auto reject = [&](const std::string& rule, const Value& value, const std::string& hint) {
    throw UsageError("in the model " + std::string(model) + ", '" + op.name + "' " + rule +
                     ", but " + excerpt(to_string(value)) + " was recorded; " + hint);
  };
  if (model == models::kv && op.key.is_nil())
    throw UsageError("the model kv needs keys; record with history.key(k).record(...)");
  if (is({"read", "get", "delete", "dequeue"}) && !op.argument.is_nil())
    reject("takes no argument", op.argument, "a key goes into history.key(k)");
  if (recorded.outcome != Kind::ok) return;

  const std::string hint = "change the result, or write your own model";
  if (is({"cas", "cas-version"})) {
    if (!result.is_bool()) reject("returns a bool", result, hint);
  } else if (result.is_nil()) {
    return;
  } else if (is({"write"}) && model == models::versioned_register) {
    if (!result.is_list() || result.as<Value::List>().size() != 2 || result[0] != op.argument)
      reject("returns nothing or {value, version}", result, hint);
  } else if (is({"write", "put", "append", "delete", "enqueue", "increment"}) ||
             (is({"add"}) && model == models::counter)) {
    reject("returns nothing", result, hint);
  } else if (is({"add", "remove", "release"}) ||
             (is({"acquire"}) && model != models::fenced_lock)) {
    if (!result.is_bool()) reject("returns nothing or a bool", result, hint);
  }
}

template <class Decide>
Result run_check(const History& history, Snapshot::Refusals refusals, const Limits& limits,
                 const Decide& decide) {
  try {
    const Snapshot snapshot(history, refusals);
    const std::chrono::milliseconds year = std::chrono::hours(24 * 365);  // Fits in nanoseconds.
    const clew::Verdict verdict = decide(snapshot, clew::Limits{.time = std::min(limits.time, year),
                                                                .memory_bytes = limits.memory_bytes,
                                                                .counterexamples = 1});
    if (verdict.outcome == Outcome::invalid)
      return {Verdict::not_linearizable, violation_message(verdict, snapshot.events())};
    if (verdict.outcome != Outcome::valid)
      return {Verdict::unknown, "The verdict is unknown. " + verdict.reason +
                                    " Record fewer operations or threads, use keys, or raise "
                                    "clew::Limits.\n"};
    snapshot.require_unchanged();
    return {Verdict::linearizable,
            "Linearizable: " + std::to_string(snapshot.operations().size()) + " operations.\n"};
  } catch (const std::exception& error) {
    return {Verdict::error, "Cannot check the history: " + std::string(error.what()) + "\n"};
  }
}

}  // namespace

Result check(const History& history, std::string_view model, const Limits& limits) {
  return run_check(history, Snapshot::Refusals::as_failures, limits,
                   [&](const Snapshot& snapshot, const clew::Limits& bounds) {
                     const ModelEntry& entry = model_by_name(model);
                     snapshot.require_known(entry.functions);
                     for (const Recorded& each : snapshot.operations())
                       require_nothing_ignored(each, model);
                     return entry.make(FailMeans::observed)->check(snapshot.events(), bounds, {});
                   });
}

Result detail::check(const History& history, const AnyModel& model, const Limits& limits) {
  return run_check(history, Snapshot::Refusals::as_results, limits,
                   [&](const Snapshot& snapshot, const clew::Limits& bounds) {
                     snapshot.require_known(model.operations());
                     return check_own_model(snapshot, model, bounds);
                   });
}

Result detail::check(const History& history, const AnyState::Ptr& model, const Limits& limits) {
  return run_check(history, Snapshot::Refusals::as_results, limits,
                   [&](const Snapshot& snapshot, const clew::Limits& bounds) {
                     snapshot.require_known(model->operations());
                     return check_custom_model(snapshot.events(), custom_state(snapshot, model),
                                               FailMeans::absent, bounds, {});
                   });
}

std::ostream& operator<<(std::ostream& out, Verdict verdict) {
  switch (verdict) {
    case Verdict::linearizable: return out << "linearizable";
    case Verdict::not_linearizable: return out << "not linearizable";
    case Verdict::unknown: return out << "unknown";
    case Verdict::error: break;
  }
  return out << "error";
}

}  // namespace clew::api
