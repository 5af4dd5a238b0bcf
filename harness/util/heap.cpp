#include "harness/util/heap.h"

#include <malloc.h>

namespace clew {
namespace {

// Blocks from this size on get pages of their own. The checker reuses blocks of megabytes.
constexpr int lean_threshold = 128 << 10, later_threshold = 4 << 20;

}  // namespace

void trim_heap() { ::malloc_trim(0); }

LeanHeap::LeanHeap() { ::mallopt(M_MMAP_THRESHOLD, lean_threshold); }

LeanHeap::~LeanHeap() {
  trim_heap();
  ::mallopt(M_MMAP_THRESHOLD, later_threshold);
  ::mallopt(M_TRIM_THRESHOLD, 2 * later_threshold);
}

}  // namespace clew
