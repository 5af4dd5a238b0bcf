// System V shared memory. Attaching and detaching are the real kernel's.

#include <sys/shm.h>
#include <sys/syscall.h>

#include "harness/sim/folders.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

Answer sys_shmget(Call& call, key_t key, std::size_t size, int flags) {
  const Process& process = call.process;
  return call.kernel.node(process.node)
      .shared_memory.get(
          {key, process.credentials.user.effective, process.credentials.group.effective, process.id,
           call.kernel.read_clock(process, CLOCK_REALTIME)},
          size, flags);
}

Answer sys_shmctl(Call& call, int id, int command, Address to) {
  if (command != IPC_RMID && command != IPC_STAT && command != SHM_LOCK && command != SHM_UNLOCK)
    return call.refuse("the shmctl command " + std::to_string(command), EINVAL);
  SharedMemory& memory = call.kernel.node(call.process.node).shared_memory;
  const SharedMemory::Segment* segment = memory.find(id);
  shmid_ds status{};
  if (segment == nullptr || ::shmctl(id, IPC_STAT, &status) != 0) return -EINVAL;
  if (command == IPC_RMID) return memory.remove(id);
  if (command != IPC_STAT) return 0;  // Nothing is ever swapped out.
  status.shm_perm.__key = segment->key;
  status.shm_perm.uid = status.shm_perm.cuid = segment->user;
  status.shm_perm.gid = status.shm_perm.cgid = segment->group;
  status.shm_cpid = segment->creator;
  for (auto* time : {&status.shm_atime, &status.shm_dtime, &status.shm_ctime})
    if (*time != 0) *time = to_timespec(segment->created).tv_sec;
  call.put(to, status);
  return 0;
}

}  // namespace

void add_shared_memory_calls(CallTable& table) {
  table.leave_native({SYS_shmdt});
  // The host's segments would outlive the run.
  if (!has_namespaces()) return table.refuse<ENOSYS>({SYS_shmget, SYS_shmctl});
  table.emulate<sys_shmget>(SYS_shmget);
  table.emulate<sys_shmctl>(SYS_shmctl);
}

}  // namespace clew::sim
