#include "checkers/scan.h"

#include <algorithm>
#include <unordered_map>

#include "harness/util/short_text.h"

namespace clew {

Scans::Scans(const std::vector<Verb>& verbs, std::vector<EventScan*> scans)
    : scans_(std::move(scans)) {
  for (const Verb& verb : verbs) {
    auto known = std::ranges::find(verbs_, verb.name, &Verb::name);
    if (known == verbs_.end()) known = verbs_.insert(known, verb);
    known->changes |= verb.changes;
    known->shows |= verb.shows;
  }
}

ClientEvent Scans::event_of(const Op& op, const Op& invocation) const {
  for (const Verb& verb : verbs_)
    if (same_short_text(verb.name, op.f)) return {op, invocation, verb.changes, verb.shows};
  return {op, invocation, changes_ && changes_(op.f)};
}

void Scans::see(const Op& op, const Op& invocation) {
  const ClientEvent event = event_of(op, invocation);
  for (EventScan* scan : scans_) scan->see(event);
}

void Scans::see_unanswered(const Op& invocation) {
  const ClientEvent event = event_of(invocation, invocation);
  for (EventScan* scan : scans_) scan->see_unanswered(event);
}

void Scans::see_all(const History& history) {
  std::unordered_map<std::int64_t, const Op*> open;  // By process.
  for (const Op& op : history.ops()) {
    if (op.process < 0) continue;
    const Op*& invocation = open[op.process];
    if (op.kind == Kind::invoke) invocation = &op;
    see(op, *invocation);
    if (op.kind != Kind::invoke) invocation = nullptr;
  }
  for (const auto& [process, invocation] : open)
    if (invocation != nullptr) see_unanswered(*invocation);
}

void IntervalSweep::add(Nanos from, Nanos to) {
  begins_.emplace_back(from, ends_.size());
  ends_.push_back(to);
}

const std::vector<std::size_t>& IntervalSweep::at(Nanos now) {
  if (!std::exchange(sorted_, true)) std::ranges::sort(begins_, std::greater());
  for (; !begins_.empty() && begins_.back().first <= now; begins_.pop_back())
    open_.push_back(begins_.back().second);
  std::erase_if(open_, [&](std::size_t interval) { return ends_[interval] < now; });
  return open_;
}

}  // namespace clew
