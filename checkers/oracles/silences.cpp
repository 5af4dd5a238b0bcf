#include "checkers/oracles/silences.h"

namespace clew {

void Silences::see(const ClientEvent& event) {
  if (!event.changes) return;
  open_.to = event.op.time;
  if (event.op.kind != Kind::ok) return;
  if (open_.to - open_.from >= shortest_) ended_.push_back(open_);
  open_ = {.from = open_.to, .to = open_.to};
}

std::vector<Silence> Silences::found() const {
  std::vector<Silence> all = ended_;
  if (open_.to - open_.from >= shortest_) all.push_back(open_);
  return all;
}

}  // namespace clew
