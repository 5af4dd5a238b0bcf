#pragma once

#include "reports/results/performance.h"

namespace clew {

// measure() of a history without faults, as a scan. It keeps the latency of every operation.
std::unique_ptr<PerformanceScan> scan_exact_performance();

}  // namespace clew
