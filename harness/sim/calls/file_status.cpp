// stat and its kin, whose real results depend on the wall clock and on the host.

#include <linux/openat2.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include <algorithm>

#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/proc_files.h"
#include "harness/sim/plain_view.h"

namespace clew::sim {
namespace {

// The simulator's name for the file; with an empty name, for `folder` itself.
std::string status_path(const Call& call, int folder, const std::string& name,
                        bool follows_link = true) {
  if (folder != AT_FDCWD && !name.starts_with('/') && !is_open(call.thread.id, folder))
    throw CallError{EBADF};
  std::string path = path_for_supervisor(call, folder, name, static_cast<LastLink>(follows_link));
  if (!call.process.is_harness && is_of_foreign_process(call, path)) throw CallError{ENOENT};
  return path;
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

// As the real kernel has it, but for its owner. Throws CallError.
struct stat real_status(const Call& call, int folder, const std::string& name, bool follows_link) {
  const HostFiles& files = call.kernel.host_files;
  const std::string path = status_path(call, folder, name, follows_link);
  const std::optional<std::string> stand_in = files.stand_in(call.process, path);
  struct stat status {};
  if (!status_of(stand_in.value_or(path), status, follows_link || name.empty() || stand_in)) {
    // A recorded PATH may lead into the home of another user.
    if (errno != ENOENT) throw CallError{errno == EACCES && files.is_portable ? ENOENT : errno};
    if (stand_in || !call.process.has_own_tmp || name.starts_with("/proc/") ||
        name.starts_with("/dev/") ||
        !status_from_guest_root(call, folder, name, status, follows_link))
      throw CallError{ENOENT};
  }
  files.show_owner(status, stand_in ? Credentials{} : call.process.credentials,
                   call.process.root != nullptr);
  return status;
}

Answer put_status(Call& call, int folder, const std::string& name, Address to, bool follows_link) {
  struct stat status {};
  if (const OpenFile* file = name.empty() ? emulated_file(call, folder) : nullptr) {
    status.st_mode = file->type() | (file->type() == S_IFSOCK ? ACCESSPERMS : S_IRUSR | S_IWUSR);
    status.st_nlink = 1;
    status.st_blksize = 4096;
    status.st_uid = call.process.credentials.user.for_files;
    status.st_gid = call.process.credentials.group.for_files;
  } else if (call.process.is_harness) {
    return pass_on;
  } else {
    status = real_status(call, folder, name, follows_link);
    const auto owner = std::pair(status.st_uid, status.st_gid);
    call.kernel.host_files.normalize(status, name,
                                     call.kernel.read_clock(call.process, CLOCK_REALTIME));
    if (call.process.root) std::tie(status.st_uid, status.st_gid) = owner;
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

// The real owner stays, since the namespace may have no other user.
Answer change_owner(Call& call, int folder, const std::string& name, uid_t user, gid_t group,
                    bool follows_link) {
  if (call.process.is_harness) return pass_on;
  if (name.empty() && emulated_file(call, folder) != nullptr) return 0;  // Nobody can open it.
  const struct stat status = real_status(call, folder, name, follows_link);
  if (!call.process.root && !call.kernel.host_files.is_from_this_run(status)) return -EROFS;
  if (user == static_cast<uid_t>(-1)) user = status.st_uid;
  if (group == static_cast<gid_t>(-1)) group = status.st_gid;
  const Credentials& who = call.process.credentials;
  const bool is_own_group = group == status.st_gid || group == who.group.for_files ||
                            std::ranges::count(who.groups, group) > 0;
  if (!who.can(CAP_CHOWN) &&
      (status.st_uid != who.user.for_files || user != status.st_uid || !is_own_group))
    return -EPERM;
  call.kernel.host_files.set_owner(status, user, group);
  return 0;
}

Answer sys_fchownat(Call& call, int folder, Address name, uid_t user, gid_t group, int flags) {
  const std::string path = call.get_path(name);
  if (path.empty() && (flags & AT_EMPTY_PATH) == 0) return -ENOENT;
  return change_owner(call, folder, path, user, group, (flags & AT_SYMLINK_NOFOLLOW) == 0);
}

Answer sys_chown(Call& call, Address name, uid_t user, gid_t group) {
  return sys_fchownat(call, AT_FDCWD, name, user, group, 0);
}

Answer sys_lchown(Call& call, Address name, uid_t user, gid_t group) {
  return sys_fchownat(call, AT_FDCWD, name, user, group, AT_SYMLINK_NOFOLLOW);
}

Answer sys_fchown(Call& call, int fd, uid_t user, gid_t group) {
  return fd < 0 ? -EBADF : change_owner(call, fd, "", user, group, true);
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
  const std::string path = status_path(call, folder, name == 0 ? "" : call.get_path(name),
                                       (flags & AT_SYMLINK_NOFOLLOW) == 0);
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
  table.emulate<sys_chown>(SYS_chown, Scope::local);
  table.emulate<sys_lchown>(SYS_lchown, Scope::local);
  table.emulate<sys_fchown>(SYS_fchown, Scope::local);
  table.emulate<sys_fchownat>(SYS_fchownat, Scope::local);
  table.leave_native({SYS_access, SYS_faccessat, SYS_faccessat2, SYS_chmod, SYS_fchmod,
                      SYS_fchmodat, SYS_getxattr, SYS_lgetxattr, SYS_fgetxattr, SYS_listxattr,
                      SYS_llistxattr, SYS_flistxattr});
  table.refuse<EOPNOTSUPP>({SYS_setxattr, SYS_lsetxattr, SYS_fsetxattr, SYS_removexattr,
                            SYS_lremovexattr, SYS_fremovexattr});
}

}  // namespace clew::sim
