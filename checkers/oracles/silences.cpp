#include "checkers/oracles/silences.h"

namespace clew {

std::vector<Silence> silences(const History& history,
                              const std::function<bool(const std::string&)>& changes,
                              Nanos shortest) {
  std::vector<Silence> found;
  Silence open{.first = true};
  for (const Op& op : history.ops()) {
    if (op.process < 0 || !changes(op.f)) continue;
    open.to = op.time;
    if (op.kind != Kind::ok) continue;
    if (open.to - open.from >= shortest) found.push_back(open);
    open = {.from = op.time, .to = op.time};
  }
  if (open.to - open.from >= shortest) found.push_back(open);
  return found;
}

}  // namespace clew
