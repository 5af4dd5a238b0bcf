#pragma once

#include <vector>

#include "checkers/scan.h"

namespace clew {

// A time in which no change was acknowledged.
struct Silence {
  Nanos from{}, to{};  // From the beginning or one that was, to the next or to the last try.
  bool first = false;  // None was before it: the cluster need not be the reason.
};

// Finds those of `shortest` and more.
class Silences final : public EventScan {
 public:
  explicit Silences(Nanos shortest) : shortest_(shortest) {}

  void see(const ClientEvent& event) override;
  std::vector<Silence> found() const;  // In order.

 private:
  Nanos shortest_;
  std::vector<Silence> ended_;
  Silence open_{.first = true};
};

}  // namespace clew
