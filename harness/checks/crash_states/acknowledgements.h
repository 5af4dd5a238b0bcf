#pragma once

#include <algorithm>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "harness/clock.h"

namespace clew {

// When each node acknowledged a client's write, to within a second. Thread-safe.
class Acknowledgements {
 public:
  void see(const std::string& node, Nanos time) {
    const std::lock_guard lock(mutex_);
    std::vector<Span>& spans = spans_[node];
    if (spans.empty() || time - spans.back().first > std::chrono::seconds(1))
      spans.push_back({time, time});
    spans.back().last = time;
  }

  // True in doubt.
  bool any_between(const std::string& node, Nanos from, Nanos to) const {
    const std::lock_guard lock(mutex_);
    const auto spans = spans_.find(node);
    return spans != spans_.end() && std::ranges::any_of(spans->second, [&](const Span& span) {
             return span.first <= to && span.last >= from;
           });
  }

 private:
  struct Span {
    Nanos first{}, last{};
  };

  mutable std::mutex mutex_;
  std::map<std::string, std::vector<Span>> spans_;
};

}  // namespace clew
