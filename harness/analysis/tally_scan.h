#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checkers/scan.h"
#include "harness/analysis/stored_data_scan.h"
#include "reports/results/results.h"

namespace clew {

// Counts operations by outcome, function, node and error.
class TallyScan final : public EventScan {
 public:
  void see(const ClientEvent& event) override;
  void see_unanswered(const ClientEvent& event) override;

  // Sets `ops`, `by_function`, `by_node`, `errors`, `duration`, and what only a scan can
  // tell of `vacuous`.
  void fill(Results& results) const;

 private:
  // Names are few as a rule, and the first ones are found without a map.
  class Tallies {
   public:
    Tally& of(const std::string& name);
    const std::map<std::string, Tally>& all() const { return tallies_; }

   private:
    std::map<std::string, Tally> tallies_;  // By the name as it is shown.
    std::vector<std::pair<std::string, Tally*>> recent_;
  };

  void add(const Op& invocation, Kind outcome);

  Tally ops_;
  Tallies by_function_, by_node_;
  std::map<std::string, std::uint64_t> errors_;
  StoredDataScan stored_;
  Nanos first_ = never, last_{};
};

}  // namespace clew
