#pragma once

namespace clew {

// Marks a system whose leader only coordinates, such as TiDB's PD. Reads through that leader say
// nothing about a replica on its node.
class LeaderHoldsNoData {
 public:
  virtual ~LeaderHoldsNoData() = default;
};

}  // namespace clew
