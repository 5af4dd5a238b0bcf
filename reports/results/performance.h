#pragma once

#include <memory>
#include <vector>

#include "checkers/scan.h"
#include "harness/history.h"
#include "reports/results/results.h"

namespace clew {

// Latencies and rates of the client operations of `history`. Latency is that
// of ok operations; percentiles are by nearest rank. Completions are counted
// in the bin in which they came; what never came back is in no bin.
//
// An outage is a time without an acknowledged change, and apart from that one without an
// answered read: who reads stale values all the while must not hide that nothing can be written.
// The load ends at `final_reads`: what is invoked from then on prolongs no outage.
Performance measure(const History& history, const std::vector<FaultRecord>& faults,
                    const std::vector<Verb>& verbs, Nanos final_reads = never);

// measure() as a scan, for a history that is too long to keep its latencies: percentiles are
// rounded up, by less than 1 %, and the last bin may reach beyond the end.
class PerformanceScan : public EventScan {
 public:
  virtual Performance result() const = 0;
};
std::unique_ptr<PerformanceScan> scan_performance(const std::vector<FaultRecord>& faults,
                                                  Nanos final_reads = never);

// Nearest rank: the smallest latency that at least `share` of all do not exceed; 0 of none.
// Those before `settled` are the smallest already; afterwards those up to the answer are.
Nanos percentile(std::vector<Nanos>& latencies, double share, std::size_t settled = 0);

// From the first invocation of a client to its last completion; {0, 0} without any.
struct Stretch {
  Nanos from{}, to{};
};
Stretch stretch(const History& history);

}  // namespace clew
