#include "checkers/watch_writes.h"

#include <algorithm>
#include <iterator>
#include <limits>

namespace clew {

WatchedWrites::WatchedWrites(const History& history) {
  const auto ops = history.ops();
  for (std::size_t i = 0; i < ops.size(); ++i) {
    if (ops[i].process < 0 || ops[i].kind != Kind::invoke || ops[i].f != "write") continue;
    const std::size_t end = history.completion(i);
    Write write{
        .at = i, .invocation = &ops[i], .response = end == History::none ? nullptr : &ops[end]};
    if (write.acknowledged()) write.revision = write.response->revision;
    keys_.insert(ops[i].key);
    by_key_and_json_.emplace(std::pair(std::string_view(ops[i].key), to_json(ops[i].value)),
                             writes_.size());
    writes_.push_back(write);
  }
}

std::string WatchedWrites::key_of(const std::string& event_key) const {
  std::string_view rest = event_key;
  while (!keys_.contains(rest)) {
    const std::size_t separator = rest.find_first_of("/-");
    if (separator == std::string_view::npos) return event_key;
    rest.remove_prefix(separator + 1);
  }
  return std::string(rest);
}

std::vector<WatchedWrites::Write*> WatchedWrites::sources(const std::string& key,
                                                          const Value& value, Nanos time) {
  std::vector<Write*> found;
  for (auto [it, end] = by_key_and_json_.equal_range({key, to_json(value)}); it != end; ++it)
    if (Write& write = writes_[it->second]; !write.failed() && write.invocation->time <= time)
      found.push_back(&write);
  return found;
}

std::vector<WatchedWrites::Bounded> WatchedWrites::bounded() const {
  std::map<Nanos, std::int64_t> highest_acknowledged_by, lowest_invoked_from;
  for (const Write& write : writes_) {
    if (write.revision == 0) continue;
    auto& lowest =
        lowest_invoked_from.try_emplace(write.invocation->time, write.revision).first->second;
    lowest = std::min(lowest, write.revision);
    if (!write.acknowledged()) continue;
    auto& highest = highest_acknowledged_by[write.response->time];
    highest = std::max(highest, write.revision);
  }
  std::int64_t bound = 0;
  for (auto& [time, revision] : highest_acknowledged_by)
    revision = bound = std::max(bound, revision);
  bound = std::numeric_limits<std::int64_t>::max();
  for (auto it = lowest_invoked_from.rbegin(); it != lowest_invoked_from.rend(); ++it)
    it->second = bound = std::min(bound, it->second);

  std::vector<Bounded> found;
  for (const Write& write : writes_) {
    // A delete of an absent key makes no event.
    if (!write.acknowledged() || write.revision != 0 || write.delivered ||
        write.invocation->value.is_nil())
      continue;
    const auto earlier = highest_acknowledged_by.lower_bound(write.invocation->time);
    const auto later = lowest_invoked_from.upper_bound(write.response->time);
    if (earlier != highest_acknowledged_by.begin() && later != lowest_invoked_from.end())
      found.push_back({&write, std::prev(earlier)->second, later->second});
  }
  return found;
}

}  // namespace clew
