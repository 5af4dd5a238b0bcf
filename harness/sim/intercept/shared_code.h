#pragma once

#include <cstddef>
#include <optional>

#include "harness/sim/intercept/interceptor.h"

namespace clew::sim {

// Memory that the supervisor and all guests can write and execute: a page of code, then one of
// data.
class SharedCode {
 public:
  static constexpr std::size_t page_size = 4096;

  SharedCode();
  ~SharedCode();
  SharedCode(const SharedCode&) = delete;
  SharedCode& operator=(const SharedCode&) = delete;

  char* code() const { return memory_; }
  char* data() const { return memory_ + page_size; }

  // Maps it into a stopped guest, within reach of a jump of five bytes from `neighbour`.
  std::optional<Address> attach_near(Tid thread, Address neighbour) const;

 private:
  int segment_ = -1;  // System V memory, which a guest can map without a descriptor.
  char* memory_ = nullptr;
};

}  // namespace clew::sim
