#pragma once

#include <utility>
#include <vector>

#include "harness/history.h"
#include "harness/records/key_kinds.h"

namespace clew {

// One invocation for each function and kind of key: all that the choice of a workload depends on.
class OperationKinds {
 public:
  void add(const Op& op);  // Throws NotStreamable if there are too many.
  History history() const;

 private:
  std::vector<std::pair<KeyKind, Op>> seen_;
};

}  // namespace clew
