#include "checkers/linearizability/partition.h"

#include <limits>
#include <string_view>
#include <unordered_map>

#include "harness/util/check.h"
#include "harness/util/short_text.h"

namespace clew {

std::vector<KeyEvents> partition(const History& history) {
  const auto ops = history.ops();
  CLEW_CHECK(ops.size() < std::numeric_limits<std::uint32_t>::max() / 2);
  std::vector<KeyEvents> keys;
  std::unordered_map<std::string_view, std::size_t> places;
  std::vector<std::uint32_t> call_of(ops.size());  // By completion.
  std::size_t last = 0;                            // Most histories have one key, or runs of one.
  for (std::size_t i = 0; i < ops.size(); ++i) {
    if (ops[i].process < 0) continue;
    if (keys.empty() || !same_short_text(keys[last].key, ops[i].key)) {
      const auto [it, fresh] = places.try_emplace(ops[i].key, keys.size());
      if (fresh) keys.push_back({ops[i].key, {}, {}, 0});
      last = it->second;
    }
    KeyEvents& key = keys[last];
    const bool invoke = ops[i].kind == Kind::invoke;
    if (invoke && !key.events.empty()) {
      const Op& before = ops[key.events.back()];
      key.tied |= before.kind != Kind::invoke && before.time == ops[i].time;
    }
    key.events.push_back(static_cast<std::uint32_t>(i));
    const std::uint32_t call = invoke ? key.call_count++ : call_of[i];
    key.calls.push_back(call);
    if (invoke && history.completion(i) != History::none) call_of[history.completion(i)] = call;
  }
  return keys;
}

KeyEvents invocations_first(const History& history, const KeyEvents& key) {
  const auto ops = history.ops();
  KeyEvents out = key;
  out.events.clear();
  out.calls.clear();
  for (std::size_t from = 0, to = 0; from < key.events.size(); from = to) {
    while (to < key.events.size() && ops[key.events[to]].time == ops[key.events[from]].time) ++to;
    for (const bool invoke : {true, false}) {
      for (std::size_t i = from; i < to; ++i) {
        if ((ops[key.events[i]].kind == Kind::invoke) != invoke) continue;
        out.events.push_back(key.events[i]);
        out.calls.push_back(key.calls[i]);
      }
    }
  }
  return out;
}

}  // namespace clew
