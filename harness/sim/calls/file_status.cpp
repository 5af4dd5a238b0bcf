// stat and its kin, whose real results depend on the wall clock and on the host.

#include <linux/openat2.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/plain_view.h"

namespace clew::sim {
namespace {

// The simulator's name for the file; with an empty name, for `folder` itself.
std::string status_path(const Call& call, int folder, const std::string& name) {
  if (folder != AT_FDCWD && !name.starts_with('/') && !is_open(call.thread.id, folder))
    throw CallError{EBADF};
  return path_for_supervisor(call, folder, name);
}

// A link may lead into the node's own /tmp, which only the guest's root has at that path.
bool status_from_guest_root(const Call& call, int folder, const std::string& name,
                            struct stat& status, bool follows_link) {
  std::error_code error;
  const auto base = name.starts_with('/') ? ""
                                          : std::filesystem::read_symlink(
                                                path_for_supervisor(call, folder, ""), error);
  const Fd root(
      ::open(("/proc/" + std::to_string(call.thread.id) + "/root").c_str(), O_PATH | O_CLOEXEC));
  open_how how{};
  how.flags = O_PATH | O_CLOEXEC | (follows_link ? 0 : O_NOFOLLOW);
  how.resolve = RESOLVE_IN_ROOT;
  const Fd file(static_cast<int>(
      ::syscall(SYS_openat2, root.get(), (base / name).c_str(), &how, sizeof how)));
  return !error && file && ::fstat(file.get(), &status) == 0;
}

Answer put_status(Call& call, int folder, const std::string& name, Address to, bool follows_link) {
  struct stat status {};
  if (const OpenFile* file = name.empty() ? emulated_file(call, folder) : nullptr) {
    status.st_mode = file->type() | (file->type() == S_IFSOCK ? ACCESSPERMS : S_IRUSR | S_IWUSR);
    status.st_nlink = 1;
    status.st_blksize = 4096;
  } else if (call.process.is_harness) {
    return pass_on;
  } else {
    HostFiles& files = call.kernel.host_files;
    const std::string path = status_path(call, folder, name);
    const std::optional<std::string> stand_in = files.stand_in(path);
    if (!status_of(stand_in.value_or(path), status, follows_link || name.empty())) {
      // A recorded PATH may lead into the home of another user.
      if (errno != ENOENT) return errno == EACCES && files.is_portable ? -ENOENT : -errno;
      if (stand_in || !call.process.has_own_tmp || name.starts_with("/proc/") ||
          name.starts_with("/dev/") ||
          !status_from_guest_root(call, folder, name, status, follows_link))
        return -ENOENT;
    }
    files.normalize(status, name, call.kernel.read_clock(call.process, CLOCK_REALTIME));
  }
  call.put(to, status);
  return 0;
}

Answer sys_newfstatat(Call& call, int folder, Address name, Address to, int flags) {
  const bool may_be_empty = (flags & AT_EMPTY_PATH) != 0;
  const std::string path = may_be_empty && name == 0 ? "" : call.get_path(name);
  if (path.empty() && !may_be_empty) return -ENOENT;
  return put_status(call, folder, path, to, (flags & AT_SYMLINK_NOFOLLOW) == 0);
}

Answer sys_stat(Call& call, Address name, Address to) {
  return sys_newfstatat(call, AT_FDCWD, name, to, 0);
}

Answer sys_lstat(Call& call, Address name, Address to) {
  return sys_newfstatat(call, AT_FDCWD, name, to, AT_SYMLINK_NOFOLLOW);
}

Answer sys_fstat(Call& call, int fd, Address to) {
  return fd < 0 ? -EBADF : put_status(call, fd, "", to, true);
}

// Every file system is a large, half empty ext4. That holds on a full disk too, as under a quota.
Answer put_file_system(Call& call, const std::string& path, Address to) {
  constexpr long ext4_magic = 0xef53, blocks = 1L << 24;
  if (::access(path.c_str(), F_OK) != 0) return -errno;
  struct statfs status {};
  status.f_type = ext4_magic;
  status.f_bsize = status.f_frsize = 4096;
  status.f_blocks = status.f_files = blocks;
  status.f_bfree = status.f_bavail = status.f_ffree = blocks / 2;
  status.f_namelen = 255;
  call.put(to, status);
  return 0;
}

Answer sys_statfs(Call& call, Address name, Address to) {
  return put_file_system(call, status_path(call, AT_FDCWD, call.get_path(name)), to);
}

Answer sys_fstatfs(Call& call, int fd, Address to) {
  return put_file_system(call, status_path(call, fd, ""), to);
}

Answer sys_utimensat(Call& call, int folder, Address name, Address times, int flags) {
  if (call.process.is_harness) return pass_on;
  const timespec modified =
      times == 0 ? timespec{0, UTIME_NOW} : call.get<std::array<timespec, 2>>(times)[1];
  const std::string path = status_path(call, folder, name == 0 ? "" : call.get_path(name));
  if (struct stat status{};
      modified.tv_nsec != UTIME_OMIT && status_of(path, status, (flags & AT_SYMLINK_NOFOLLOW) == 0))
    call.kernel.host_files.set_modified(
        status.st_dev, status.st_ino,
        modified.tv_nsec == UTIME_NOW
            ? call.kernel.read_clock(call.process, CLOCK_REALTIME)
            : std::chrono::seconds(modified.tv_sec) + Nanos(modified.tv_nsec));
  return pass_on;
}

}  // namespace

void add_file_status_calls(CallTable& table) {
  table.emulate<sys_stat>(SYS_stat, Scope::local);
  table.emulate<sys_lstat>(SYS_lstat, Scope::local);
  table.emulate<sys_fstat>(SYS_fstat, Scope::local);
  table.emulate<sys_newfstatat>(SYS_newfstatat, Scope::local);
  table.emulate<sys_statfs>(SYS_statfs, Scope::local);
  table.emulate<sys_fstatfs>(SYS_fstatfs, Scope::local);
  table.emulate<sys_utimensat>(SYS_utimensat, Scope::local);
  table.refuse_quietly<ENOSYS>({SYS_statx});
  // A power loss never undoes a mode or an owner. Linux may save them at once too.
  table.leave_native({SYS_access, SYS_faccessat, SYS_faccessat2, SYS_chmod, SYS_fchmod,
                      SYS_fchmodat, SYS_chown, SYS_fchown, SYS_lchown, SYS_fchownat, SYS_getxattr,
                      SYS_lgetxattr, SYS_fgetxattr, SYS_listxattr, SYS_llistxattr, SYS_flistxattr});
  table.refuse<EOPNOTSUPP>({SYS_setxattr, SYS_lsetxattr, SYS_fsetxattr, SYS_removexattr,
                            SYS_lremovexattr, SYS_fremovexattr});
}

}  // namespace clew::sim
