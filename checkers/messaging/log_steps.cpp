#include "checkers/messaging/log_steps.h"

#include <algorithm>

#include "harness/error.h"

namespace clew::messaging {
namespace {

bool is_step(const Value& step, std::string_view name, std::size_t size) {
  if (!step.is_list() || step.as_list().size() != size) return false;
  return step.as_list()[0].is_text() && step.as_list()[0].as_text() == name;
}

}  // namespace

bool is_send_step(const Value& step) { return is_step(step, "send", 3); }

bool is_poll_step(const Value& step) {
  return is_step(step, "poll", 1) || is_step(step, "poll", 2);
}

bool has_log_steps(const Op& op) {
  if (!op.key.empty() || !op.value.is_list() || op.value.as_list().empty()) return false;
  const Value& first = op.value.as_list().front();
  return (is_send_step(first) || is_poll_step(first)) &&
         (op.f == "txn" || op.f == "send" || op.f == "poll");
}

bool implies_log(const Op& op) { return op.process >= 0 && (op.f == "poll" || has_log_steps(op)); }

std::string key_name(const Value& key) {
  return key.is_text() ? key.as_text() : canonical_json(key);
}

History only_steps_of(const History& history, const std::string& key) {
  std::vector<Op> ops(history.ops().begin(), history.ops().end());
  bool found = false;
  for (Op& op : ops) {
    if (!has_log_steps(op)) continue;
    Value::List steps = op.value.as_list();
    std::erase_if(steps, [&](const Value& it) {
      return is_send_step(it) && key_name(it.as_list()[1]) != key;
    });
    for (Value& step : steps) {
      found |= is_send_step(step);
      if (!is_poll_step(step) || !step.as_list().back().is_object()) continue;
      const Value* records = step.as_list().back().find(key);
      found |= records != nullptr;
      step = Value::List{"poll", Value::object({{key, records != nullptr ? *records : Value()}})};
    }
    op.value = std::move(steps);
  }
  if (!found) throw UsageError("--key: no operation has the key '" + key + "'");
  return {std::move(ops), history};
}

}  // namespace clew::messaging
