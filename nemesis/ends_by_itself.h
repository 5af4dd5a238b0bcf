#pragma once

namespace clew {

// Optional interface of a Fault that has a task. It is healed as soon as its evidence shows that
// the task is done, so `lasts` is only a deadline.
class EndsByItself {
 public:
  virtual ~EndsByItself() = default;
  virtual bool ends_by_itself() const = 0;  // After inject().
};

}  // namespace clew
