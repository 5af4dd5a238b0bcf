#include "harness/analysis/primaries.h"

#include <algorithm>
#include <map>
#include <set>

namespace clew {

Primaries::Primaries(const History& history, bool is_complete) {
  constexpr Nanos no_accident = std::chrono::seconds(1);
  const auto ops = history.ops();
  std::map<std::string_view, Nanos> last_write;  // Has every node that was asked.
  for (const Op& op : ops)
    if (op.process >= 0 && op.kind == Kind::invoke) last_write.emplace(op.node, Nanos::min());
  if (last_write.size() < 2) return;

  Tenure run{.since = Nanos::min()};  // Responses of one node, and of no other in between.
  std::set<std::string_view> failing;
  const auto end_run = [&](bool is_last) {
    if (failing.size() + 1 < last_write.size() || last_write[run.node] <= run.since ||
        (run.to - run.alone_from < no_accident && !is_last))
      return;
    tenures_.push_back(run);
    run.since = run.to;
  };
  std::map<std::int64_t, const Op*> requests;  // By process.
  bool has_served = false;
  for (const Op& op : ops) {
    if (op.process < 0) continue;
    const Op*& request = requests[op.process];
    if (op.kind == Kind::invoke) request = &op;
    if (op.kind == Kind::invoke || request == nullptr) continue;
    const std::string_view node = request->node;
    if (op.kind != Kind::ok && op.error != compare_failed) {
      if (has_served && node != run.node) failing.insert(node);
      continue;
    }
    if (!has_served || node != run.node) {
      if (has_served) end_run(false);
      run = {.node = node, .since = run.since, .alone_from = op.time};
      failing.clear();
    }
    has_served = true;
    run.to = op.time;
    if (op.kind == Kind::ok && request->f != "read") last_write[node] = op.time;
  }
  if (has_served) end_run(is_complete);
}

const Primaries::Tenure* Primaries::tenure_of(std::string_view node, Nanos time) const {
  const auto found = std::ranges::lower_bound(tenures_, time, {}, &Tenure::to);
  return found != tenures_.end() && found->node == node ? &*found : nullptr;
}

}  // namespace clew
