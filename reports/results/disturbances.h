#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "checkers/scan.h"
#include "harness/history.h"
#include "reports/results/outage_scan.h"
#include "reports/results/results.h"

namespace clew {

// What the faults of a run did to its clients, operation by operation.

struct Disturbance {
  std::string id{};  // Of the fault.
  Tally ops{};       // Completions while it was in force; refused ones are no failures.
  std::uint64_t refused = 0;
  Nanos first_trouble = never;  // From `applied` to the first fail or info, while in force.
  Nanos first_ok = never;       // From `applied` to the first ok, however late.
  Nanos full_rate = never;      // From `healed` until 90 % of the quiet rate was reached.
};

struct Disturbances {
  Nanos outage_limit{};               // Stretches longer than this are outages.
  std::vector<Outage> outages{};      // Of writes; of reads in a run that has no write.
  std::vector<Disturbance> faults{};  // Those that took effect, in the order of the results.
  double quiet_rate =
      0;  // Median of ok completions a second in the load, outside of all faults; 0: not measured.
};

// After it, clients send only a few requests. `never` if that is not known.
Nanos end_of_load(const Results& results);
Nanos time_for_load(
    const Results& results);  // The time limit, and what experiments took beyond it.

Disturbances measure_disturbances(const History& history, const Results& results);

class DisturbanceScan : public EventScan {
 public:
  virtual Disturbances result() const = 0;
};
// `end`, about the time of the last completion, sets the resolution. `results` must outlive the
// scan.
std::unique_ptr<DisturbanceScan> scan_disturbances(const Results& results, Nanos end);

}  // namespace clew
