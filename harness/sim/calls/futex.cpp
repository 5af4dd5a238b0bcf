#include <linux/futex.h>
#include <sys/syscall.h>

#include "harness/sim/intercept/memory_map.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/util/check.h"

namespace clew::sim {
namespace {

FutexKey futex_key(const Call& call, Address word, int operation) {
  if (word % sizeof(std::uint32_t) != 0) throw CallError{EINVAL};
  if ((operation & FUTEX_PRIVATE_FLAG) == 0 && !call.process.is_harness)
    if (const auto mapping = mapping_at(call.thread.id, word); mapping && mapping->is_shared)
      return {-static_cast<std::int64_t>(mapping->device), mapping->inode,
              mapping->offset + word - mapping->begin};
  return {call.process.id, 0, word};
}

// The word and the timeout in one read, for this is the most frequent call.
Answer begin_futex_wait(Call& call, Address word, int operation, std::uint32_t expected,
                        Address timeout, std::uint32_t bits) {
  struct [[gnu::packed]] {
    std::uint32_t value;
    timespec time;
  } found{};
  Buffers places = one_buffer(word, sizeof found.value);
  if (timeout != 0) places.push_back(one_buffer(timeout, sizeof found.time).front());
  call.gather(places, 0, size_of(places)).copy(reinterpret_cast<char*>(&found), sizeof found);
  if (timeout != 0) {
    Nanos span = span_of(timespec(found.time));
    if ((operation & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET)
      span -= call.kernel.read_clock(
          call.process, (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC);
    call.time_out_after(call.kernel.with_slack(call.process, span));
  }
  const FutexKey key = futex_key(call, word, operation);
  if (found.value != expected) return -EAGAIN;
  // The real kernel walks the robust list of a thread that dies, but knows none of our waiters.
  if ((operation & FUTEX_PRIVATE_FLAG) == 0 && (expected & FUTEX_WAITERS) != 0)
    call.note_unmodelled("the death of a robust mutex's owner");
  CLEW_CHECK(!call.is_woken);
  call.kernel.futexes.add(call.thread, key, bits);
  return 0;
}

Answer futex_wait(Call& call, Address word, int operation, std::uint32_t expected, Address timeout,
                  std::uint32_t bits) {
  if (bits == 0) return -EINVAL;
  if (call.is_first_attempt)
    if (const Answer begun = begin_futex_wait(call, word, operation, expected, timeout, bits);
        begun.is_error())
      return begun;
  if (call.is_woken) return 0;
  const Answer answer = call.wait(-ETIMEDOUT, OnSignal::restart);
  if (answer.is_error()) call.kernel.futexes.cancel(call.thread);
  return answer;
}

Answer sys_futex(Call& call, Address word, int operation, std::uint32_t value, Address timeout,
                 Address other_word, std::uint32_t third) {
  Futexes& futexes = call.kernel.futexes;
  const int most = static_cast<int>(value);
  switch (const int command = operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT: return futex_wait(call, word, operation, value, timeout, Futexes::any_bit);
    case FUTEX_WAIT_BITSET: return futex_wait(call, word, operation, value, timeout, third);
    case FUTEX_WAKE: return futexes.wake(futex_key(call, word, operation), std::max(most, 1));
    case FUTEX_WAKE_BITSET:
      if (third == 0) return -EINVAL;
      return futexes.wake(futex_key(call, word, operation), std::max(most, 1), third);
    case FUTEX_CMP_REQUEUE:
      if (call.get<std::uint32_t>(word) != third) return -EAGAIN;
      [[fallthrough]];
    case FUTEX_REQUEUE: {
      const FutexKey key = futex_key(call, word, operation);
      const int woken = futexes.wake(key, most);
      return woken + futexes.requeue(key, futex_key(call, other_word, operation),
                                     static_cast<int>(timeout));
    }
    default: throw Unsupported("calls futex with the operation " + std::to_string(command));
  }
}

}  // namespace

void add_futex_calls(CallTable& table) {
  table.emulate<sys_futex>(SYS_futex);
  table.leave_native({SYS_set_robust_list, SYS_get_robust_list});
}

}  // namespace clew::sim
