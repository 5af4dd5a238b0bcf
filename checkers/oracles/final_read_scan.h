#pragma once

#include <string>
#include <unordered_map>

#include "checkers/oracles/dead_keys.h"
#include "checkers/oracles/final_reads.h"
#include "checkers/scan.h"

namespace clew {

// final_read_coverage() as a scan. It keeps the name of each key.
class FinalReadScan final : public EventScan {
 public:
  // The final reads do not begin before `earliest`.
  explicit FinalReadScan(Nanos earliest) : earliest_(earliest) {}

  void see(const ClientEvent& event) override;
  void see_unanswered(const ClientEvent& event) override { take(event); }
  FinalReadCoverage coverage(Nanos from) const;

 private:
  struct Use {
    Nanos first_write = Nanos::max(), last_read = Nanos::min();  // Their invocations.
  };

  void take(const ClientEvent& event);

  Nanos earliest_;
  std::unordered_map<std::string, Use> keys_;
  DeadKeyScan dead_keys_;
  bool reads_without_key_ = false;
};

}  // namespace clew
