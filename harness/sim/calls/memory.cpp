// Memory is the real kernel's. Only shared maps of the files on a NodeDisk concern the simulator.

#include <sys/mman.h>
#include <sys/syscall.h>

#include "harness/sim/intercept/memory_map.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/plain_view.h"

namespace clew::sim {
namespace {

NodeDisk* disk_with_maps(const Call& call) {
  NodeDisk* disk = call.kernel.node(call.process.node).disk.get();
  return disk != nullptr && disk->has_maps() && !call.process.is_harness ? disk : nullptr;
}

bool is_shared_on(const NodeDisk& disk, const Mapping& mapping) {
  return mapping.is_shared && device_of(mapping.device, mapping.path) == disk.device();
}

// Empty if the file has no name left, and so nothing that a power loss could take.
Fd open_mapped_file(NodeDisk& disk, const Mapping& mapping) {
  Fd file(::open(mapping.path.c_str(), O_RDWR | O_CLOEXEC));
  return file ? std::move(file) : disk.model().open_by_inode(mapping.inode);
}

// The filter stops only those with MAP_SHARED.
Answer sys_mmap(Call& call, Address /*address*/, std::size_t /*size*/, int access, int flags,
                int fd) {
  const RealFile* file = (flags & MAP_ANONYMOUS) != 0 ? nullptr : real_file(call, fd);
  if (file == nullptr || file->disk == nullptr) return pass_on;
  if ((access & PROT_WRITE) != 0) {
    file->disk->watch_map(file->shared.get());
  } else {
    file->disk->note_read_only_map();
  }
  return pass_on;
}

// The filter stops only those with PROT_WRITE.
Answer sys_mprotect(Call& call, Address address, std::size_t size) {
  NodeDisk* disk = disk_with_maps(call);
  if (disk == nullptr) return pass_on;
  for (const Mapping& mapping : memory_map(call.thread.id))
    if (is_shared_on(*disk, mapping) && mapping.begin < address + size && address < mapping.end)
      if (const Fd file = open_mapped_file(*disk, mapping)) disk->watch_map(file.get());
  return pass_on;
}

// As on Linux, it is an fdatasync of one range for each map in turn, and MS_ASYNC does nothing.
// Call::progress counts the bytes that are done. The real call then checks the arguments.
Answer sys_msync(Call& call, Address address, std::size_t size, int flags) {
  constexpr Address page_size = 4096;
  NodeDisk* disk = disk_with_maps(call);
  if (disk == nullptr || (flags & ~MS_INVALIDATE) != MS_SYNC || address % page_size != 0)
    return pass_on;
  for (const Mapping& mapping : memory_map(call.thread.id)) {
    const Address from = std::max(address + call.progress, mapping.begin);
    const Address to = std::min(address + size, mapping.end);
    if (from >= to || !is_shared_on(*disk, mapping)) continue;
    const Fd file = open_mapped_file(*disk, mapping);
    if (!file) continue;
    const auto in_file = [&](Address at) {
      return static_cast<off_t>(mapping.offset + at - mapping.begin);
    };
    const Answer synced = disk->sync(call, file.get(), true, {in_file(from), in_file(to)});
    if (synced.kind == Answer::Kind::wait || synced.is_error()) return synced;
    call.progress = to - address;
  }
  disk->end_sync(call.thread.id);
  return pass_on;
}

}  // namespace

void add_memory_calls(CallTable& table) {
  table.emulate<sys_mmap>(SYS_mmap, Scope::local);
  table.emulate<sys_mprotect>(SYS_mprotect, Scope::local);
  table.emulate<sys_msync>(SYS_msync, Scope::local);
  // Nothing is ever swapped out.
  table.ignore({SYS_mlock, SYS_mlock2, SYS_munlock, SYS_mlockall, SYS_munlockall});
  // A machine with one memory node and no protection keys, where programs do without them.
  table.refuse_quietly<ENOSYS>({SYS_get_mempolicy, SYS_set_mempolicy, SYS_mbind, SYS_migrate_pages,
                                SYS_move_pages, SYS_pkey_alloc, SYS_pkey_free, SYS_pkey_mprotect});
  table.refuse<ENOSYS>({SYS_userfaultfd, SYS_remap_file_pages, SYS_process_vm_readv,
                        SYS_process_vm_writev, SYS_process_madvise});
  // The model sees what these do to a file when it next compares it.
  table.leave_native({SYS_munmap, SYS_madvise, SYS_mremap});
  table.leave_native({SYS_brk, SYS_mincore, SYS_membarrier});
}

}  // namespace clew::sim
