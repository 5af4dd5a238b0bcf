// Opening, creating, renaming and removing files. On a NodeDisk its model does that.

#include <sys/syscall.h>

#include <charconv>

#include "harness/sim/file_view.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/proc_files.h"
#include "harness/sim/plain_view.h"
#include "harness/sim/probes/probes.h"
#include "harness/sim/stand_ins.h"

namespace clew::sim {
namespace {

UndoDisk& disk_model(const Call& call) { return call.kernel.node(call.process.node).disk->model(); }

bool is_held(Call& call, const char* operation, const std::optional<std::string>& path) {
  return path && call.kernel.node(call.process.node).disk->holds(call, operation, *path);
}

// Nothing unless the path leads onto the caller's NodeDisk.
std::optional<std::string> on_disk(const Call& call, int folder, const std::string& path,
                                   bool follows_link = false) {
  const NodeDisk* disk = call.kernel.node(call.process.node).disk.get();
  if (disk == nullptr || call.process.is_harness || path.empty()) return std::nullopt;
  return disk->relative(
      path_for_supervisor(call, folder, path, static_cast<LastLink>(follows_link)), follows_link);
}

// With namespaces a data folder is a mount, and the real kernel gives the errors of the next two.
bool is_plain_data_folder(const Call& call, int folder, Address name) {
  return !has_namespaces() && on_disk(call, folder, call.get_path(name) + "/x") == "x";
}

Answer across_disks(bool is_one_on_disk) {
  return is_one_on_disk && !has_namespaces() ? Answer(-EXDEV) : pass_on;
}

Answer give_descriptor(Call& call, const Fd& file, int flags) {
  if (!file) return -errno;
  return add_real_descriptor(call, file, (flags & O_CLOEXEC) != 0);
}

Answer open_on_disk(Call& call, const std::string& path, int flags, mode_t mode) {
  UndoDisk& disk = disk_model(call);
  struct stat found {};
  if (::lstat(disk.real(path).c_str(), &found) == 0) {
    const bool is_refused = (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0;
    if ((flags & O_TRUNC) == 0 || is_refused || !S_ISREG(found.st_mode)) return pass_on;
    if (is_held(call, "truncate", path)) return Answer::Kind::wait;
    const Fd file(::open(disk.real(path).c_str(), O_RDWR | O_CLOEXEC));
    const int error = file ? disk.truncate(file.get(), 0) : -errno;
    return error != 0 ? Answer(error) : pass_on;
  }
  if ((flags & O_CREAT) == 0) return pass_on;
  if (is_held(call, "create", path)) return Answer::Kind::wait;
  const int created = disk.create(path, flags, mode & ~call.process.umask);
  if (created < 0) return created;
  ::close(created);
  const std::string seen = node_folder(call.process.node) / "data" / path;
  return give_descriptor(
      call, Fd(::open(seen.c_str(), (flags & ~(O_CREAT | O_EXCL | O_TRUNC)) | O_CLOEXEC)), flags);
}

// /proc describes the real machine, so guests get only what is the same in each run.
Answer open_in_proc(Call& call, const std::string& path, int flags) {
  const std::string own = "/proc/" + std::to_string(call.thread.id) + "/";
  if (int fd = 0; path.starts_with(own + "fd/") &&
                  std::from_chars(path.data() + own.size() + 3, path.data() + path.size(), fd).ec ==
                      std::errc{} &&
                  emulated_file(call, fd) != nullptr)
    return add_descriptor(call, call.file, (flags & O_CLOEXEC) != 0);
  if (is_of_foreign_process(call, path)) return -ENOENT;
  if (const std::optional<std::string> text = proc_file_text(call, path))
    return give_descriptor(call, file_with_text(*text), flags);
  if (is_steady_proc_file(path)) return pass_on;
  // Runtimes look for many that they can do without, so only a failure makes one worth a word.
  if (!is_optional_proc_file(path) && ::access(path.c_str(), F_OK) == 0) {
    const std::string name = path.starts_with(own) ? "/proc/self/" + path.substr(own.size()) : path;
    call.process.refusals["the file " + name] = call.process.processor_time;
  }
  return -ENOENT;
}

// Its absolute path, if it is in /proc.
std::optional<std::string> in_proc(const Call& call, int folder, const std::string& path,
                                   std::string whole) {
  if (path.empty()) return std::nullopt;
  if (!path.starts_with('/') && !call.process.root) {
    std::error_code closed;
    const std::string base =
        std::filesystem::read_symlink(path_for_supervisor(call, folder, ""), closed);
    if (!base.starts_with("/proc")) return std::nullopt;
    whole = path_for_supervisor(call, AT_FDCWD, path == "." ? base : base + "/" + path);
  }
  if (whole == "/proc") whole += '/';
  return whole.starts_with("/proc/") ? std::optional(whole) : std::nullopt;
}

Answer open_file(Call& call, int folder, const std::string& path, const std::string& whole,
                 int flags, mode_t mode) {
  if (const auto file = in_proc(call, folder, path, whole)) return open_in_proc(call, *file, flags);
  if (const auto other = call.kernel.host_files.stand_in(call.process, whole)) {
    if ((flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != O_RDONLY) return -EROFS;
    return give_descriptor(
        call, Fd(::open(other->c_str(), (flags & ~O_NOFOLLOW) | O_CLOEXEC, mode)), flags);
  }
  // The model knows no file without a name, and the lab's disk refuses one too.
  if ((flags & O_TMPFILE) == O_TMPFILE && on_disk(call, folder, path + "/x"))
    return call.refuse("O_TMPFILE", EOPNOTSUPP);
  if ((flags & O_DIRECT) != 0) call.note_unmodelled("the alignment that O_DIRECT needs");
  if ((flags & (O_CREAT | O_TRUNC)) == 0) {
    if ((flags & (O_ACCMODE | O_DIRECTORY)) == O_RDONLY)
      call.kernel.host_files.note_input(source_of_bytecode(whole));
    return pass_on;
  }
  const auto file = on_disk(call, folder, path, (flags & O_NOFOLLOW) == 0);
  return file && !path.ends_with('/') ? open_on_disk(call, *file, flags, mode) : pass_on;
}

// All nodes and runs would share it, and no power loss would reach it.
Answer refuse_shared_tmp(const Call& call) {
  return call.refuse("a write to /tmp or /dev/shm, where without namespaces only $TMPDIR works",
                     EACCES);
}

Answer sys_openat(Call& call, int folder, Address name, int flags, mode_t mode) {
  if (call.process.is_harness) return pass_on;
  const std::string path = call.get_path(name),
                    whole = path_for_supervisor(call, folder, path,
                                                static_cast<LastLink>((flags & O_NOFOLLOW) == 0));
  if ((flags & O_CREAT) != 0 && is_in_shared_tmp(whole)) return refuse_shared_tmp(call);
  call.kernel.probes->see_open(call.thread, path);
  const Answer answer = open_file(call, folder, path, whole, flags, mode);
  // See add_real_descriptor(). Errors, and files that may block, are left to the real call.
  if (std::error_code missing; has_namespaces() || answer.kind != pass_on || path.empty() ||
                               (flags & O_PATH) != 0 || std::filesystem::is_other(whole, missing))
    return answer;
  const Fd file(::open(whole.c_str(), flags | O_CLOEXEC, mode & ~call.process.umask));
  return file ? give_descriptor(call, file, flags) : answer;
}

Answer sys_open(Call& call, Address name, int flags, mode_t mode) {
  return sys_openat(call, AT_FDCWD, name, flags, mode);
}

Answer sys_creat(Call& call, Address name, mode_t mode) {
  return sys_open(call, name, O_CREAT | O_WRONLY | O_TRUNC, mode);
}

Answer sys_truncate(Call& call, Address name, off_t size) {
  const auto path = on_disk(call, AT_FDCWD, call.get_path(name), true);
  if (!path || size < 0) return pass_on;
  if (is_held(call, "truncate", path)) return Answer::Kind::wait;
  const Fd file(::open(disk_model(call).real(*path).c_str(), O_RDWR | O_CLOEXEC));
  return file ? disk_model(call).truncate(file.get(), size) : -errno;
}

Answer sys_mkdirat(Call& call, int folder, Address name, mode_t mode) {
  const std::string given = call.get_path(name);
  if (call.kernel.host_files.stand_in(call.process, given)) return -EROFS;
  if (is_in_shared_tmp(given) && ::access(given.c_str(), F_OK) != 0) return refuse_shared_tmp(call);
  const auto path = on_disk(call, folder, given);
  if (is_held(call, "mkdir", path)) return Answer::Kind::wait;
  return path ? Answer(disk_model(call).make_folder(*path, mode & ~call.process.umask)) : pass_on;
}

Answer sys_mkdir(Call& call, Address name, mode_t mode) {
  return sys_mkdirat(call, AT_FDCWD, name, mode);
}

Answer sys_mknodat(Call& call, int /*folder*/, Address /*name*/, mode_t mode) {
  if (S_ISFIFO(mode)) throw Unsupported("makes a named pipe");
  return call.refuse("the system call mknod", EPERM);
}

Answer sys_mknod(Call& call, Address name, mode_t mode) {
  return sys_mknodat(call, AT_FDCWD, name, mode);
}

Answer sys_unlinkat(Call& call, int folder, Address name, int flags) {
  const auto path = on_disk(call, folder, call.get_path(name));
  if ((flags & AT_REMOVEDIR) != 0 && is_plain_data_folder(call, folder, name)) return -EBUSY;
  if (is_held(call, "unlink", path)) return Answer::Kind::wait;
  return path ? Answer(disk_model(call).remove(*path, (flags & AT_REMOVEDIR) != 0)) : pass_on;
}

Answer sys_unlink(Call& call, Address name) { return sys_unlinkat(call, AT_FDCWD, name, 0); }

Answer sys_rmdir(Call& call, Address name) {
  return sys_unlinkat(call, AT_FDCWD, name, AT_REMOVEDIR);
}

Answer sys_renameat2(Call& call, int from_folder, Address from, int to_folder, Address to,
                     unsigned flags) {
  const auto old_path = on_disk(call, from_folder, call.get_path(from));
  const auto new_path = on_disk(call, to_folder, call.get_path(to));
  if (is_plain_data_folder(call, from_folder, from) || is_plain_data_folder(call, to_folder, to))
    return -EBUSY;
  if (!old_path || !new_path) return across_disks(old_path || new_path);
  if (is_held(call, "rename", old_path)) return Answer::Kind::wait;
  return disk_model(call).rename(*old_path, *new_path, flags);
}

Answer sys_renameat(Call& call, int from_folder, Address from, int to_folder, Address to) {
  return sys_renameat2(call, from_folder, from, to_folder, to, 0);
}

Answer sys_rename(Call& call, Address from, Address to) {
  return sys_renameat(call, AT_FDCWD, from, AT_FDCWD, to);
}

Answer sys_linkat(Call& call, int from_folder, Address from, int to_folder, Address to, int flags) {
  const auto old_path =
      on_disk(call, from_folder, call.get_path(from), (flags & AT_SYMLINK_FOLLOW) != 0);
  const auto new_path = on_disk(call, to_folder, call.get_path(to));
  if (is_held(call, "link", new_path)) return Answer::Kind::wait;
  return old_path && new_path ? Answer(disk_model(call).link(*old_path, *new_path))
                              : across_disks(old_path || new_path);
}

Answer sys_link(Call& call, Address from, Address to) {
  return sys_linkat(call, AT_FDCWD, from, AT_FDCWD, to, 0);
}

Answer sys_symlinkat(Call& call, Address target, int folder, Address name) {
  const auto path = on_disk(call, folder, call.get_path(name));
  if (is_held(call, "link", path)) return Answer::Kind::wait;
  return path ? Answer(disk_model(call).symlink(call.get_path(target), *path)) : pass_on;
}

Answer sys_symlink(Call& call, Address target, Address name) {
  return sys_symlinkat(call, target, AT_FDCWD, name);
}

Answer sys_umask(Call& call, mode_t mask) {
  call.process.umask = mask & ACCESSPERMS;
  return pass_on;
}

}  // namespace

void add_file_name_calls(CallTable& table) {
  table.emulate<sys_open>(SYS_open, Scope::local);
  table.emulate<sys_openat>(SYS_openat, Scope::local);
  table.emulate<sys_creat>(SYS_creat, Scope::local);
  table.emulate<sys_truncate>(SYS_truncate, Scope::local);
  table.emulate<sys_mkdir>(SYS_mkdir, Scope::local);
  table.emulate<sys_mkdirat>(SYS_mkdirat, Scope::local);
  table.emulate<sys_mknod>(SYS_mknod, Scope::local);
  table.emulate<sys_mknodat>(SYS_mknodat, Scope::local);
  table.emulate<sys_unlink>(SYS_unlink, Scope::local);
  table.emulate<sys_unlinkat>(SYS_unlinkat, Scope::local);
  table.emulate<sys_rmdir>(SYS_rmdir, Scope::local);
  table.emulate<sys_rename>(SYS_rename, Scope::local);
  table.emulate<sys_renameat>(SYS_renameat, Scope::local);
  table.emulate<sys_renameat2>(SYS_renameat2, Scope::local);
  table.emulate<sys_link>(SYS_link, Scope::local);
  table.emulate<sys_linkat>(SYS_linkat, Scope::local);
  table.emulate<sys_symlink>(SYS_symlink, Scope::local);
  table.emulate<sys_symlinkat>(SYS_symlinkat, Scope::local);
  table.emulate<sys_umask>(SYS_umask, Scope::local);
  table.refuse_quietly<ENOSYS>({SYS_openat2, SYS_name_to_handle_at, SYS_open_by_handle_at});
  table.leave_native(
      {SYS_getdents, SYS_getcwd, SYS_chdir, SYS_fchdir, SYS_readlink, SYS_readlinkat});
}

}  // namespace clew::sim
