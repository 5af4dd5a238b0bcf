#include "harness/analysis/operation_kinds.h"

#include "harness/io/ordered_events.h"
#include "harness/util/short_text.h"

namespace clew {

[[gnu::flatten]] void OperationKinds::add(const Op& op) {
  constexpr std::size_t most_kinds = 100;
  if (op.process < 0 || op.kind != Kind::invoke) return;
  const KeyKind kind = kind_of_key(op.key);
  for (const auto& [known_kind, known] : seen_)
    if (known_kind == kind && same_short_text(known.f, op.f)) return;
  if (seen_.size() == most_kinds) throw NotStreamable("no model has so many operations");
  seen_.emplace_back(kind, Op{.process = std::ssize(seen_), .f = op.f, .key = op.key});
}

History OperationKinds::history() const {
  std::vector<Op> ops;
  ops.reserve(seen_.size());
  for (const auto& [kind, op] : seen_) ops.push_back(op);
  return History(std::move(ops));
}

}  // namespace clew
