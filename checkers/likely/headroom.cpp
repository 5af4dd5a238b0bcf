#include "checkers/likely/headroom.h"

#include <utility>

#include "checkers/engines/events.h"

namespace clew {

Headroom::Headroom(std::vector<TallyCall> calls)
    : calls_(std::move(calls)), finders_(calls_.size(), 1), additions_(calls_.size(), 1) {
  if (!only_grows(calls_)) return;
  for (const std::uint32_t event : events_of(calls_)) {
    const CallId id = event / 2;
    if (event % 2 == 0 && calls_[id].found) finders_.append(0, id);
    if (event % 2 != 0 && calls_[id].adds > 0) additions_.append(0, id);
  }
}

bool Headroom::allows(CallId id) const {
  constexpr std::size_t max_checked = 64;
  const TallyCall& call = calls_[id];
  if (call.adds == 0) return true;
  WideCount least = number_ + call.adds;
  auto addition = additions_.first(0);
  std::size_t left = max_checked;
  for (auto finder = finders_.first(0);
       !finders_.is_end(finder) && !call.before(calls_[finder]) && left-- > 0;
       finder = finders_.next(finder)) {
    for (; !additions_.is_end(addition) && calls_[addition].before(calls_[finder]);
         addition = additions_.next(addition))
      least += calls_[addition].adds;
    if (finder != id && *calls_[finder].found < least) return false;
  }
  return true;
}

void Headroom::apply(CallId id) {
  finders_.remove(id);
  additions_.remove(id);
  number_ += calls_[id].adds;
}

void Headroom::undo(CallId id) {
  number_ -= calls_[id].adds;
  additions_.restore(id);
  finders_.restore(id);
}

}  // namespace clew
