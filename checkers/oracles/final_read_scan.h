#pragma once

#include <string>
#include <unordered_map>

#include "checkers/oracles/final_reads.h"
#include "checkers/scan.h"

namespace clew {

// final_read_coverage() as a scan. It keeps the name of each key.
class FinalReadScan final : public EventScan {
 public:
  explicit FinalReadScan(Nanos from) : from_(from) {}

  void see(const ClientEvent& event) override;
  void see_unanswered(const ClientEvent& event) override { take(event); }
  FinalReadCoverage coverage() const;

 private:
  struct Use {
    bool written = false, read = false;
  };

  void take(const ClientEvent& event);

  Nanos from_;
  std::unordered_map<std::string, Use> keys_;
  bool reads_without_key_ = false;
};

}  // namespace clew
