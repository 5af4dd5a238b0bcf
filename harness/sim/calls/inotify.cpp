// Watching files for changes.

#include "harness/sim/kernel/inotify.h"

#include <sys/syscall.h>

#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

Answer sys_inotify_init1(Call& call, int flags) {
  if ((flags & ~(IN_NONBLOCK | IN_CLOEXEC)) != 0) return -EINVAL;
  return add_descriptor(call, std::make_shared<Inotify>(call.kernel, call.process.node, flags),
                        (flags & IN_CLOEXEC) != 0);
}

Answer sys_inotify_init(Call& call) { return sys_inotify_init1(call, 0); }

Inotify& inotify_at(Call& call, int fd) {
  auto* inotify = dynamic_cast<Inotify*>(emulated_file(call, fd));
  if (inotify == nullptr) throw CallError{is_open(call.thread.id, fd) ? EINVAL : EBADF};
  return *inotify;
}

Answer sys_inotify_add_watch(Call& call, int fd, Address name, std::uint32_t mask) {
  Inotify& inotify = inotify_at(call, fd);
  const std::string path = call.get_path(name);
  if (path.empty()) return -ENOENT;
  if ((mask & (IN_OPEN | IN_ACCESS)) != 0) call.note_unmodelled("IN_OPEN and IN_ACCESS of inotify");
  return inotify.add_watch(path_for_supervisor(call, AT_FDCWD, path), mask);
}

Answer sys_inotify_rm_watch(Call& call, int fd, int watch) {
  return inotify_at(call, fd).remove_watch(watch);
}

}  // namespace

void add_inotify_calls(CallTable& table) {
  table.emulate<sys_inotify_init>(SYS_inotify_init);
  table.emulate<sys_inotify_init1>(SYS_inotify_init1);
  table.emulate<sys_inotify_add_watch>(SYS_inotify_add_watch);
  table.emulate<sys_inotify_rm_watch>(SYS_inotify_rm_watch);
  table.refuse<ENOSYS>({SYS_fanotify_init});
}

}  // namespace clew::sim
