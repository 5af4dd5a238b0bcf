#include "harness/sim/kernel/shared_memory.h"

#include <sys/shm.h>

#include <algorithm>
#include <cerrno>

namespace clew::sim {

int SharedMemory::get(const Segment& wanted, std::size_t size, int flags) {
  if (wanted.key != IPC_PRIVATE) {
    const auto known =
        std::ranges::find(segments_, wanted.key, [](const auto& it) { return it.second.key; });
    if (known != segments_.end()) {
      if ((flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0) return -EEXIST;
      shmid_ds status{};
      if (::shmctl(known->first, IPC_STAT, &status) != 0) return -errno;
      return size > status.shm_segsz ? -EINVAL : known->first;
    }
    if ((flags & IPC_CREAT) == 0) return -ENOENT;
  }
  if ((flags & SHM_HUGETLB) != 0) return -ENOMEM;  // The machine has reserved no huge pages.
  const int id = ::shmget(IPC_PRIVATE, size, flags);
  if (id < 0) return -errno;
  segments_[id] = wanted;
  return id;
}

const SharedMemory::Segment* SharedMemory::find(int id) const {
  const auto found = segments_.find(id);
  return found == segments_.end() ? nullptr : &found->second;
}

int SharedMemory::remove(int id) {
  if (::shmctl(id, IPC_RMID, nullptr) != 0) return -errno;
  segments_.at(id).key = IPC_PRIVATE;
  if (shmid_ds status{}; ::shmctl(id, IPC_STAT, &status) != 0) segments_.erase(id);
  return 0;
}

void SharedMemory::remove_all() {
  for (const auto& [id, segment] : segments_) ::shmctl(id, IPC_RMID, nullptr);
  segments_.clear();
}

}  // namespace clew::sim
