// Reading, writing and syncing. Real files are the real kernel's, unless they are on a NodeDisk.

#include <sys/mman.h>
#include <sys/syscall.h>

#include "harness/sim/file_view.h"
#include "harness/sim/intercept/memory_map.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

constexpr off_t at_offset = -1;  // Of the open file, which then advances.
constexpr std::size_t longest_transfer = std::size_t{32} << 20U;

int status_flags_of(const RealFile& file) { return ::fcntl(file.shared.get(), F_GETFL); }

void note_change(Call& call, const RealFile& file) {
  call.kernel.host_files.set_modified(file.device, file.inode,
                                      call.kernel.read_clock(call.process, CLOCK_REALTIME));
}

Answer read_from_disk(Call& call, RealFile& file, const Buffers& to, off_t at) {
  const int fd = file.shared.get();
  const off_t from = at == at_offset ? ::lseek(fd, 0, SEEK_CUR) : at;
  std::string bytes(std::min(size_of(to), longest_transfer), '\0');
  const ssize_t got = file.disk->model().read(fd, bytes.data(), bytes.size(), from);
  if (got <= 0) return got;
  call.scatter(to, 0, std::string_view(bytes).substr(0, static_cast<std::size_t>(got)));
  if (at == at_offset) ::lseek(fd, from + got, SEEK_SET);
  return got;
}

Answer read_any(Call& call, int fd, const Buffers& to, off_t at) {
  if (OpenFile* file = emulated_file(call, fd))
    return at == at_offset ? file->read(call, to) : -ESPIPE;
  RealFile* file = real_file(call, fd);
  if (file != nullptr && file->is_random) {
    const std::size_t size = std::min(size_of(to), longest_transfer);
    call.scatter(to, 0, call.kernel.random_bytes(call.process, size));
    return size;
  }
  return file != nullptr && file->disk != nullptr ? read_from_disk(call, *file, to, at) : pass_on;
}

Answer write_to_disk(Call& call, RealFile& file, const Buffers& from, off_t at, bool must_sync) {
  const int fd = file.shared.get();
  const int flags = status_flags_of(file);
  if (call.is_first_attempt) {
    if ((flags & O_ACCMODE) == O_RDONLY) return -EBADF;
    const std::string bytes = call.gather(from, 0, std::min(size_of(from), longest_transfer));
    struct stat status {};
    const off_t begin = (flags & O_APPEND) != 0 && ::fstat(fd, &status) == 0 ? status.st_size
                        : at == at_offset ? ::lseek(fd, 0, SEEK_CUR)
                                          : at;
    const ssize_t put = file.disk->model().write(fd, bytes.data(), bytes.size(), begin);
    if (put <= 0) return put;
    if (at == at_offset) ::lseek(fd, begin + put, SEEK_SET);
    call.progress = static_cast<std::size_t>(put);
  }
  if (must_sync || (flags & O_DSYNC) != 0) {
    const Answer synced = file.disk->sync(call, fd, (flags & O_SYNC) != O_SYNC);
    if (synced.kind == Answer::Kind::wait || synced.is_error()) return synced;
  }
  return call.progress;
}

Answer write_any(Call& call, int fd, const Buffers& from, off_t at, bool must_sync = false) {
  if (OpenFile* file = emulated_file(call, fd))
    return at == at_offset ? file->write(call, from) : -ESPIPE;
  RealFile* file = real_file(call, fd);
  if (file == nullptr) return pass_on;
  note_change(call, *file);
  if (call.kernel.log_bell && !is_simulated_device(file->device)) call.kernel.log_bell->add(1);
  return file->disk == nullptr ? pass_on : write_to_disk(call, *file, from, at, must_sync);
}

Answer sys_read(Call& call, int fd, Address to, std::size_t size) {
  const Answer answer = read_any(call, fd, one_buffer(to, size), at_offset);
  if (call.file && !call.process.is_harness && (answer.value > 0 || answer.value == -EAGAIN)) {
    call.process.idle_files.see_read(fd, call.file);
    if (answer.is_error()) call.kernel.interceptor.add_shortcut(call.thread.id);
  }
  return answer;
}
Answer sys_readv(Call& call, int fd, Address buffers, std::size_t count) {
  return read_any(call, fd, call.get_buffers(buffers, count), at_offset);
}
Answer sys_pread64(Call& call, int fd, Address to, std::size_t size, off_t at) {
  return at < 0 ? -EINVAL : read_any(call, fd, one_buffer(to, size), at);
}
Answer sys_preadv(Call& call, int fd, Address buffers, std::size_t count, off_t at) {
  return read_any(call, fd, call.get_buffers(buffers, count), at);
}

Answer sys_write(Call& call, int fd, Address from, std::size_t size) {
  return write_any(call, fd, one_buffer(from, size), at_offset);
}
Answer sys_writev(Call& call, int fd, Address buffers, std::size_t count) {
  return write_any(call, fd, call.get_buffers(buffers, count), at_offset);
}
Answer sys_pwrite64(Call& call, int fd, Address from, std::size_t size, off_t at) {
  return at < 0 ? -EINVAL : write_any(call, fd, one_buffer(from, size), at);
}
Answer sys_pwritev(Call& call, int fd, Address buffers, std::size_t count, off_t at) {
  return write_any(call, fd, call.get_buffers(buffers, count), at);
}
Answer sys_pwritev2(Call& call, int fd, Address buffers, std::size_t count, off_t at,
                    std::uint64_t /*high*/, int flags) {
  if ((flags & ~(RWF_SYNC | RWF_DSYNC)) != 0) return -EOPNOTSUPP;
  return write_any(call, fd, call.get_buffers(buffers, count), at, flags != 0);
}

Answer sys_sendfile(Call& call, int to, int from, Address offset, std::size_t size) {
  constexpr std::size_t most_at_once = std::size_t{256} << 10U;
  if (call.process.descriptors.emulated(from)) return -EINVAL;
  const Fd source = call.kernel.interceptor.copy_descriptor(call.thread.id, from);
  const off_t at = offset != 0 ? call.get<off_t>(offset) : ::lseek(source.get(), 0, SEEK_CUR);
  if (call.is_first_attempt) {
    std::string& bytes = call.file_bytes.emplace(std::min(size, most_at_once), '\0');
    const ssize_t got = ::pread(source.get(), bytes.data(), bytes.size(), at);
    if (got <= 0) return got == 0 ? 0 : source ? -errno : -EBADF;
    bytes.resize(static_cast<std::size_t>(got));
  }
  const Answer sent = write_any(call, to, one_buffer(0, call.file_bytes->size()), at_offset);
  if (sent.value > 0 && offset != 0) call.put(offset, at + sent.value);
  if (sent.value > 0 && offset == 0) ::lseek(source.get(), at + sent.value, SEEK_SET);
  return sent;
}

// ---- Sizes ----

// Null unless it is on a NodeDisk and open for writing.
RealFile* file_to_change(Call& call, int fd) {
  RealFile* file = real_file(call, fd);
  if (file != nullptr) note_change(call, *file);
  const bool is_ours =
      file != nullptr && file->disk != nullptr && (status_flags_of(*file) & O_ACCMODE) != O_RDONLY;
  return is_ours ? file : nullptr;
}

Answer sys_ftruncate(Call& call, int fd, off_t size) {
  RealFile* file = file_to_change(call, fd);
  return file == nullptr || size < 0 ? Answer(pass_on)
                                     : file->disk->model().truncate(file->shared.get(), size);
}

// Logs reserve tens of megabytes at each start. On a tmpfs they stay holes, which read the same.
Answer sys_fallocate(Call& call, int fd, int mode, off_t at, off_t size) {
  if (at < 0 || size <= 0) return -EINVAL;
  if (RealFile* file = file_to_change(call, fd))
    return file->disk->model().allocate(file->shared.get(), mode, at, size);
  const Fd shared = call.kernel.interceptor.copy_descriptor(call.thread.id, fd);
  struct stat status {};
  if ((mode & ~FALLOC_FL_KEEP_SIZE) != 0 || ::fstat(shared.get(), &status) != 0 ||
      !S_ISREG(status.st_mode))
    return pass_on;
  const bool grows = mode == 0 && at + size > status.st_size;
  return grows && ::ftruncate(shared.get(), at + size) != 0 ? Answer(pass_on) : 0;
}

// ---- Syncing ----

Answer wait_as_for_fsync(Call& call) {
  if (call.is_first_attempt) call.time_out_after(fsync_time(call.kernel, call.process.node));
  return call.wait(0, OnSignal::keep_waiting);
}

Answer sync_file(Call& call, int fd, bool data_only) {
  RealFile* file = real_file(call, fd);
  if (file == nullptr) return pass_on;
  if (file->disk == nullptr) return wait_as_for_fsync(call);
  return file->disk->sync(call, file->shared.get(), data_only);
}

Answer sys_fsync(Call& call, int fd) { return sync_file(call, fd, false); }
Answer sys_fdatasync(Call& call, int fd) { return sync_file(call, fd, true); }

Answer sys_sync(Call& call) {
  NodeDisk* disk = call.kernel.node(call.process.node).disk.get();
  return disk == nullptr ? wait_as_for_fsync(call) : disk->sync(call, -1, false);
}

Answer sys_syncfs(Call& call, int fd) {
  const RealFile* file = real_file(call, fd);
  if (file == nullptr) return -EBADF;
  return file->disk == nullptr ? wait_as_for_fsync(call) : sys_sync(call);
}

// Writes through a memory map pass the disk model by, but the size of their file does not.
Answer sys_msync(Call& call, Address address, std::size_t /*size*/, int flags) {
  NodeDisk* disk = call.kernel.node(call.process.node).disk.get();
  if (disk == nullptr || (flags & MS_SYNC) == 0) return pass_on;
  if (call.is_first_attempt) {
    const std::optional<Mapping> mapping = mapping_at(call.thread.id, address);
    if (!mapping || !mapping->is_shared || mapping->device != disk->device()) return pass_on;
    call.real = std::make_shared<RealFile>(
        RealFile{.disk = disk, .shared = Fd(::open(mapping->path.c_str(), O_RDWR | O_CLOEXEC))});
  }
  return call.real->shared ? disk->sync(call, call.real->shared.get(), true) : pass_on;
}

}  // namespace

void add_file_content_calls(CallTable& table) {
  table.emulate<sys_read>(SYS_read, Scope::by_descriptor);
  table.emulate<sys_readv>(SYS_readv, Scope::by_descriptor);
  table.emulate<sys_pread64>(SYS_pread64, Scope::by_descriptor);
  table.emulate<sys_preadv>(SYS_preadv, Scope::by_descriptor);
  table.emulate<sys_preadv>(SYS_preadv2, Scope::by_descriptor);
  table.emulate<sys_write>(SYS_write, Scope::by_descriptor);
  table.emulate<sys_writev>(SYS_writev, Scope::by_descriptor);
  table.emulate<sys_pwrite64>(SYS_pwrite64, Scope::by_descriptor);
  table.emulate<sys_pwritev>(SYS_pwritev, Scope::by_descriptor);
  table.emulate<sys_pwritev2>(SYS_pwritev2, Scope::by_descriptor);
  table.emulate<sys_sendfile>(SYS_sendfile, Scope::by_descriptor);
  table.emulate<sys_ftruncate>(SYS_ftruncate, Scope::local);
  table.emulate<sys_fallocate>(SYS_fallocate, Scope::local);
  table.emulate<sys_fsync>(SYS_fsync, Scope::local);
  table.emulate<sys_fdatasync>(SYS_fdatasync, Scope::local);
  table.emulate<sys_sync>(SYS_sync);
  table.emulate<sys_syncfs>(SYS_syncfs);
  table.emulate<sys_msync>(SYS_msync, Scope::local);
  // Callers fall back to read and write, as they must for many kinds of file.
  table.refuse<EINVAL>({SYS_splice, SYS_tee});
  table.refuse<ENOSYS>(
      {SYS_copy_file_range, SYS_io_setup, SYS_io_uring_setup, SYS_inotify_init, SYS_inotify_init1});
  table.leave_native({SYS_lseek, SYS_fadvise64, SYS_readahead, SYS_sync_file_range});
}

}  // namespace clew::sim
