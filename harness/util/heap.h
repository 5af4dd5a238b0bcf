#pragma once

namespace clew {

// Returns free memory to the system. Threads that have ended leave theirs where no other uses it.
void trim_heap();

// While it exists, a large block goes back to the system when it is freed. Otherwise each client
// thread would keep room for the largest value that it ever sent.
class LeanHeap {
 public:
  LeanHeap();
  LeanHeap(const LeanHeap&) = delete;
  LeanHeap& operator=(const LeanHeap&) = delete;
  ~LeanHeap();
};

}  // namespace clew
