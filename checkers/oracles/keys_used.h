#pragma once

#include "harness/op.h"

namespace clew {

// Whether the keys of `op` are those of its steps.
inline bool has_keyed_steps(const Op& op) {
  return op.key.empty() && op.f == "txn" && op.value.is_list();
}

// The key of `op`. Of a transaction without one, the keys that its steps write, or read.
template <class Use>
void each_key_used_by(const Op& op, bool writes, const Use& use) {
  if (!has_keyed_steps(op)) return use(op.key);
  for (const Value& step : op.value.as_list())
    if (step.is_list() && step.as_list().size() == 3 && (step.as_list()[0] != Value("r")) == writes)
      use(to_json(step.as_list()[1]));
}

}  // namespace clew
