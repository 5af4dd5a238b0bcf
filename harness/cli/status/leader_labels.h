#pragma once

#include <cstdint>
#include <string>

#include "harness/fault_record.h"
#include "reports/wording.h"

namespace clew {

// Names each new leader for the progress log. A node may report the term of the last entry that it
// applied, as etcd does; printed, that would look like two leaders in one term.
class LeaderLabels {
 public:
  std::string of(const LeaderSpan& span) {
    if (!span.group.empty())
      return span.node + " (group " + plain(span.group, 40) +
             (span.term == 0 ? "" : ", term " + std::to_string(span.term)) + ")";
    if (span.term == 0) return span.node;
    if (!span.certain && span.term <= term_ && span.node != node_) return span.node;
    if (span.term > term_) {
      term_ = span.term;
      node_ = span.node;
    }
    return span.node + " (term " + std::to_string(span.term) + ")";
  }

 private:
  std::int64_t term_ = -1;  // The highest so far,
  std::string node_{};      // and who reported it first.
};

}  // namespace clew
