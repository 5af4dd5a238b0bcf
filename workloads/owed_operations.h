#pragma once

namespace clew {

// Of a Generator whose operations come in pairs, such as an acquire and its release. Neither the
// rate nor the end of the load holds back the second one: the lock would expire in its holder's
// hands, and the history would blame the system.
class OwesOperations {
 public:
  virtual ~OwesOperations() = default;
  virtual bool owes_next(int worker) const = 0;
};

}  // namespace clew
