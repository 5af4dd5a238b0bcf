#include "harness/sim/kernel/stalls.h"

#include "harness/sim/intercept/call_names.h"
#include "harness/util/check.h"

namespace clew::sim {

std::string Stalls::victim(const std::string& owner) const {
  const auto found = stalls_.find(owner);
  if (found == stalls_.end() || found->second.thread == 0) return {};
  return "thread " + std::to_string(found->second.thread) + ", at " + call_name(found->second.call);
}

void Stalls::release(const std::string& owner) {
  const auto stall = stalls_.extract(owner);
  Thread* thread = stall ? scheduler_.find(stall.mapped().thread) : nullptr;
  if (thread == nullptr) return;
  thread->is_stalled = false;
  scheduler_.update(*thread);
}

bool Stalls::take(Thread& thread) {
  if (thread.process->is_harness) return false;
  for (auto& [owner, stall] : stalls_) {
    if (stall.thread != 0 || stall.node != thread.process->node || stall.skip-- > 0) continue;
    CLEW_CHECK(!thread.is_stalled);
    stall.thread = thread.id;
    stall.call = thread.call->raw.number;
    thread.is_stalled = true;
    scheduler_.update(thread);
    return true;
  }
  return false;
}

}  // namespace clew::sim
