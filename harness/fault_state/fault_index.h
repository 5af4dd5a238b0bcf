#pragma once

#include <algorithm>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// The faults that may have done something, proven or not, by time. A long run has tens of
// thousands.
class FaultIndex {
 public:
  FaultIndex(const std::vector<FaultRecord>& faults, bool (*wanted)(const FaultRecord&)) {
    for (const FaultRecord& fault : faults)
      if (begin_of(fault) != never && wanted(fault))
        entries_.push_back({begin_of(fault), fault.healed, &fault});
    std::ranges::stable_sort(entries_, {}, &Entry::begin);
    for (std::size_t i = 1; i < entries_.size(); ++i)
      entries_[i].all_healed = std::max(entries_[i].all_healed, entries_[i - 1].all_healed);
  }

  // Those that had begun by `until` and were not yet healed at `since`.
  std::vector<const FaultRecord*> in_force(Nanos since, Nanos until) const {
    std::vector<const FaultRecord*> found;
    for (auto it = after(until); it != entries_.begin() && (--it)->all_healed > since;)
      if (it->fault->healed > since) found.push_back(it->fault);
    return found;
  }

  // When `fault` had been healed.
  bool others_in_force(const FaultRecord& fault) const {
    return std::ranges::any_of(in_force(fault.healed, fault.healed),
                               [&](const FaultRecord* other) { return other->id != fault.id; });
  }

  // When the next one began after `fault` had been healed; `never`: none did.
  Nanos next_begin(const FaultRecord& fault) const {
    const auto next = after(fault.healed);
    return next == entries_.end() ? never : next->begin;
  }

 private:
  struct Entry {
    Nanos begin{};
    Nanos all_healed{};  // This one and those before it.
    const FaultRecord* fault = nullptr;
  };

  // `never` of one that was left out.
  static Nanos begin_of(const FaultRecord& fault) {
    return fault.applied == never && fault.healing == never ? never
                                                            : std::min(fault.due, fault.applied);
  }

  std::vector<Entry>::const_iterator after(Nanos time) const {
    return std::ranges::upper_bound(entries_, time, {}, &Entry::begin);
  }

  std::vector<Entry> entries_;
};

}  // namespace clew
