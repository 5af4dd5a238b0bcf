// The FUSE requests that open, read, write and sync a file.

#include <fcntl.h>

#include <csignal>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <vector>

#include "harness/node/disk/fuse_server.h"

namespace clew {
namespace {

int fd_of(const fuse_file_info* info) { return static_cast<int>(info->fh); }
bool can_write(const fuse_file_info* info) { return (info->flags & O_ACCMODE) != O_RDONLY; }
pid_t caller_of(fuse_req_t request) { return fuse_req_ctx(request)->pid; }

// Only a thread that is being killed may be told EINTR: any signal interrupts a request, and Go
// sends itself many.
bool is_being_killed(pid_t thread, bool if_gone) {
  std::ifstream status("/proc/" + std::to_string(thread) + "/status");
  constexpr std::uint64_t sigkill = 1ULL << (SIGKILL - 1);
  bool seen = false;
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("State:") && line.find_first_of("ZX") != std::string::npos) return true;
    if (!line.starts_with("SigPnd:") && !line.starts_with("ShdPnd:")) continue;
    seen = true;
    if ((std::strtoull(line.c_str() + 7, nullptr, 16) & sigkill) != 0) return true;
  }
  return if_gone && !seen;
}

UndoDisk::GivenUp once_killed(fuse_req_t request) {
  return [request] {
    return fuse_req_interrupted(request) != 0 && is_being_killed(caller_of(request), true);
  };
}

// A process's maps show the inode number that we report, under any name of the file.
bool is_mapped_by(pid_t thread, const Inode& file) {
  const std::string number = " " + std::to_string(file.behind) + " ";
  std::ifstream maps("/proc/" + std::to_string(thread) + "/maps");
  for (std::string line; std::getline(maps, line);)
    if (line.find(number) != std::string::npos) return true;
  return false;
}

int announced_fsync(FuseServer& server, int fd, bool data_only, FileRange range,
                    const UndoDisk::GivenUp& is_gone) {
  const std::string path = server.path_of(fd);
  if (const int code = server.bell.ring(path, is_gone); code != 0) return code;
  server.crashes.before_fsync(fd, path);
  const int code = server.disk.sync(fd, is_gone, data_only, path, range);
  if (code == 0) server.crashes.after_fsync(path);
  if (code == -EIO) server.crashes.after_landmark("a failed fsync of " + path, true);
  return code;
}

void do_open(fuse_req_t request, fuse_ino_t inode, fuse_file_info* info) {
  FuseServer& server = FuseServer::of(request);
  const InodeTable::Entry file = server.inodes.at(inode);
  // Before a page is overwritten its old bytes are read.
  const int fd =
      ::open(file->proc_path().c_str(), (can_write(info) ? O_RDWR : O_RDONLY) | O_CLOEXEC);
  if (const int code = fd < 0 ? -errno : finish_open(server, *file, fd, *info); code != 0)
    return void(fuse_reply_err(request, -code));
  if (can_write(info)) server.landmark(0, "opening " + server.path_of(fd));
  fuse_reply_open(request, info);
}

void do_release(fuse_req_t request, fuse_ino_t inode, fuse_file_info* info) {
  FuseServer& server = FuseServer::of(request);
  if (can_write(info)) --server.inodes.at(inode)->writers;
  server.sync_ranges.see_close(fd_of(info));
  ::close(fd_of(info));
  fuse_reply_err(request, 0);
}

void do_read(fuse_req_t request, fuse_ino_t inode, std::size_t count, off_t at,
             fuse_file_info* info) {
  FuseServer& server = FuseServer::of(request);
  const auto bytes = std::make_unique_for_overwrite<char[]>(count);  // NOLINT(*-c-arrays)
  server.pages.on_read(*server.inodes.at(inode));
  if (const ssize_t got = server.disk.read(fd_of(info), bytes.get(), count, at); got < 0) {
    fuse_reply_err(request, static_cast<int>(-got));
  } else {
    fuse_reply_buf(request, bytes.get(), static_cast<std::size_t>(got));
  }
}

// The kernel follows a write with O_DSYNC by an fsync, but not a direct one of io_submit().
int sync_written(FuseServer& server, pid_t caller, const fuse_file_info* info, FileRange range) {
  server.sync_ranges.see_synchronous_write(caller, fd_of(info), range);
  if ((info->flags & O_DIRECT) == 0) return 0;
  // Nothing interrupts an asynchronous write, and its process cannot exit before it.
  return announced_fsync(server, fd_of(info), (info->flags & O_SYNC) != O_SYNC, range,
                         [caller] { return is_being_killed(caller, caller != 0); });
}

void do_write(fuse_req_t request, fuse_ino_t inode, const char* bytes, std::size_t count, off_t at,
              fuse_file_info* info) {
  FuseServer& server = FuseServer::of(request);
  const InodeTable::Entry file = server.inodes.at(inode);
  const bool is_buffered = info->writepage == 0 && (info->flags & O_DIRECT) == 0;
  const FileRange wanted{at, at + static_cast<off_t>(count)};
  const ssize_t written = server.disk.write(fd_of(info), bytes, count, at);
  if (written < 0) {
    if (is_buffered)
      server.pages.on_failed_write(*file, wanted, is_mapped_by(caller_of(request), *file));
    server.crashes.after_landmark("a failed write to " + server.path_of(fd_of(info)), true);
    return void(fuse_reply_err(request, static_cast<int>(-written)));
  }
  if (is_buffered) server.pages.on_buffered_write(*file, wanted);
  if (written > 0 && (info->flags & O_DSYNC) != 0)
    if (const int code = sync_written(server, caller_of(request), info, {at, at + written});
        code != 0)
      return void(fuse_reply_err(request, -code));
  fuse_reply_write(request, static_cast<std::size_t>(written));
}

void do_fsync(fuse_req_t request, fuse_ino_t inode, int data_only, fuse_file_info* info) {
  FuseServer& server = FuseServer::of(request);
  const FileRange range = server.sync_ranges.take(caller_of(request), fd_of(info), data_only != 0);
  const int code =
      announced_fsync(server, fd_of(info), data_only != 0, range, once_killed(request));
  server.pages.on_fsync(*server.inodes.at(inode));
  fuse_reply_err(request, -code);
}

void do_fsyncdir(fuse_req_t request, fuse_ino_t inode, int /*data_only*/,
                 fuse_file_info* /*info*/) {
  FuseServer& server = FuseServer::of(request);
  const InodeTable::Entry folder = server.inodes.at(inode);
  fuse_reply_err(request,
                 -announced_fsync(server, folder->fd.get(), false, {}, once_killed(request)));
}

void do_fallocate(fuse_req_t request, fuse_ino_t /*inode*/, int mode, off_t at, off_t count,
                  fuse_file_info* info) {
  fuse_reply_err(request, -FuseServer::of(request).disk.allocate(fd_of(info), mode, at, count));
}

}  // namespace

// The kernel leaves O_TRUNC to us.
int finish_open(FuseServer& server, Inode& file, int fd, fuse_file_info& info) {
  if ((info.flags & O_DIRECT) != 0)
    server.gaps.note_unmodelled("the alignment that O_DIRECT needs");
  if (const int code = (info.flags & O_TRUNC) == 0 ? 0 : server.disk.truncate(fd, 0); code != 0) {
    ::close(fd);
    return code;
  }
  server.pages.on_open(file, can_write(&info));
  info.keep_cache = 1;
  info.fh = static_cast<std::uint64_t>(fd);
  return 0;
}

void sync_everything(FuseServer& server, const std::string& mountpoint,
                     const UndoDisk::GivenUp& is_gone) {
  std::vector<std::string> may_be_mapped;
  for (const InodeTable::Entry& file : server.inodes.all())
    if (const std::string path = file->writers > 0 ? server.path_of(file->fd.get()) : "";
        !path.empty())
      may_be_mapped.push_back(mountpoint + "/" + path);
  server.pages.write_back(may_be_mapped);
  if (server.bell.ring("", is_gone) == 0 && server.disk.sync_all(is_gone) == 0)
    server.crashes.after_fsync("");
}

void add_content_operations(fuse_lowlevel_ops& all) {
  all.open = do_open;
  all.release = do_release;
  all.read = do_read;
  all.write = do_write;
  all.fsync = do_fsync;
  all.fsyncdir = do_fsyncdir;
  all.fallocate = do_fallocate;
}

}  // namespace clew
