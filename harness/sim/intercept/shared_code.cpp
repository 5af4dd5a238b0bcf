#include "harness/sim/intercept/shared_code.h"

#include <sys/shm.h>
#include <sys/syscall.h>

#include <cerrno>

#include "harness/error.h"
#include "harness/sim/intercept/tracee.h"

namespace clew::sim {

SharedCode::SharedCode() : segment_(::shmget(IPC_PRIVATE, 2 * page_size, IPC_CREAT | 0700)) {
  void* const memory = segment_ < 0 ? nullptr : ::shmat(segment_, nullptr, 0);
  if (segment_ < 0 || reinterpret_cast<std::intptr_t>(memory) == -1)
    throw EnvironmentError(errno_text("shmget()", errno));
  ::shmctl(segment_, IPC_RMID, nullptr);  // It lives on until its last user is gone.
  memory_ = static_cast<char*>(memory);
}

SharedCode::~SharedCode() { ::shmdt(memory_); }

// Above a program is where its heap grows, so below comes first. Libraries are mapped downwards
// from the vDSO, and go around it.
std::optional<Address> SharedCode::attach_near(Tid thread, Address neighbour) const {
  constexpr Address nearest = Address{1} << 20U, farthest = Address{1} << 30U;
  neighbour -= neighbour % page_size;
  for (const bool below : {true, false})
    for (Address distance = nearest; distance <= farthest; distance *= 2) {
      const Address at = below ? neighbour - distance : neighbour + distance;
      if (below && distance >= neighbour) break;
      if (tracee::inject(thread, SYS_shmat, {static_cast<Address>(segment_), at, SHM_EXEC}) ==
          static_cast<long>(at))
        return at;
    }
  return std::nullopt;
}

}  // namespace clew::sim
