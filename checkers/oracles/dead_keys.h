#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/oracles/final_reads.h"
#include "checkers/scan.h"

namespace clew {

// Finds the keys whose final reads failed for `stall_limit` at every node that served other keys.
// It keeps only the keys whose latest read failed.
class DeadKeyScan final : public EventScan {
 public:
  void see(const ClientEvent& event) override;
  // `from`: when the final reads began. The first to fail comes first.
  std::vector<DeadKey> found(Nanos from) const;

 private:
  using TimeByNode = std::map<std::string, Nanos>;
  struct Failures {
    Nanos first{};  // All times are those of invocations.
    TimeByNode last{};
    std::string error{};
  };

  // Those that served another key after a read of this one had failed at `due` or later. None if
  // a node that served then was not tried.
  std::vector<std::string> nodes_without(const Failures& key, Nanos due) const;

  std::unordered_map<std::string, Failures> failing_;  // By key.
  TimeByNode last_success_;
};

}  // namespace clew
