#pragma once

#include <string_view>
#include <vector>

#include "harness/history.h"

namespace clew {

// Where standbys refuse everything, no majority can confirm that a write is gone. The node that
// stays on as the only one to serve then speaks for the cluster.
class Primaries {
 public:
  struct Tenure {
    std::string_view node{};
    Nanos since{};       // The end of the one before. A rival may have served after that.
    Nanos alone_from{};  // From then on each other node failed whatever it was asked.
    Nanos to{};
  };

  // `history` must outlive it. `is_complete`: the run was not cut short.
  Primaries(const History& history, bool is_complete);

  // Null unless `node` speaks for the cluster at `time`.
  const Tenure* tenure_of(std::string_view node, Nanos time) const;

 private:
  std::vector<Tenure> tenures_;  // By time.
};

}  // namespace clew
