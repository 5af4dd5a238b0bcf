#pragma once

namespace clew {

// Of a Workload whose load takes any key that Context::groups demands, and not only its own.
class ReachesGroups {
 public:
  virtual ~ReachesGroups() = default;
};

}  // namespace clew
