// clew-disk BEHIND MOUNTPOINT: serves an UndoDisk through FUSE, one node's.
//
// Told what to do over its standard output, a SOCK_SEQPACKET socket, one request a
// message, each answered:
//
//   set LIE SLOW_NS HANG FSYNC_ERR WRITE_ERR READ_ERR FULL
//       ROT FLUSH_NS ROOM NEW_ONLY BURST_NS SLOW_FILES      -> ok
//   flush                                                   -> ok
//   evict                                                   -> ok
//   model ext4 | model posix                                -> ok
//   hold NS                                                 -> ok
//   bell 1 | bell 0                                         -> ok
//   unmodelled                                              -> ok WHAT;WHAT;...
//   counts                                                  -> ok N N N ...
//   lose KEPT SEED                                          -> ok N N N ...
//   crash ...                                               -> see CrashSampler
//
// A message that carries a descriptor gets no answer: see sync_calls.h.
// Says "ready" once mounted. After "bell 1" each fsync is told over standard input,
// another such socket, as "NUMBER PATH"; it goes on when "NUMBER" has come back.
// Ends when the other end of the first socket is closed, and where it could not do
// what it was told: a disk that nobody can rely on is none.

#define FUSE_USE_VERSION 35
#include <dirent.h>
#include <fcntl.h>
#include <fuse3/fuse.h>
#include <fuse3/fuse_lowlevel.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <fstream>
#include <future>
#include <memory>
#include <mutex>
#include <set>
#include <sstream>
#include <string>
#include <thread>

#include "harness/node/disk/cached_files.h"
#include "harness/node/disk/crash_sampler.h"
#include "harness/node/disk/fsync_bell.h"
#include "harness/node/disk/sync_calls.h"
#include "harness/node/disk/sync_ranges.h"
#include "harness/node/disk/undo_disk.h"
#include "harness/node/disk/unlinked_files.h"

namespace clew {
namespace {

// Whether the thread that asked is being killed. Only then may it be told EINTR: any
// signal interrupts a request, and Go sends itself many.
bool is_being_killed(bool if_gone) {
  std::ifstream status("/proc/" + std::to_string(fuse_get_context()->pid) + "/status");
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

bool given_up() {
  // libfuse 3.17 and later turn interrupts off, so there only /proc shows the kill.
  const bool interrupted = fuse_interrupted() != 0;
  return (interrupted || FUSE_VERSION >= FUSE_MAKE_VERSION(3, 17)) && is_being_killed(interrupted);
}

// Nothing interrupts an asynchronous write, and its process cannot exit before it.
bool write_given_up() { return is_being_killed(fuse_get_context()->pid != 0); }

std::unique_ptr<UndoDisk> disk;
std::unique_ptr<CrashSampler> crashes;
FsyncBell bell(STDIN_FILENO);
SyncRanges sync_ranges;
CachedFiles cached_files;

// What a server has asked for, and did not get as it would from ext4.
std::mutex unmodelled_mutex;
std::set<std::string> unmodelled;
std::atomic<bool> has_synced_all, has_written_from_map;

void note_unmodelled(const char* what) {
  const std::lock_guard lock(unmodelled_mutex);
  unmodelled.insert(what);
}

std::string list_unmodelled() {
  if (has_synced_all && has_written_from_map) note_unmodelled("sync and syncfs of a memory map");
  const std::lock_guard lock(unmodelled_mutex);
  std::string list;
  for (const std::string& what : unmodelled) list += what + ";";
  return list;
}

std::string relative(const char* path) { return path + 1; }
std::string real(const char* path) { return disk->real(relative(path)); }
int checked(int code) { return code < 0 ? -errno : 0; }
int fd_of(const fuse_file_info* info) { return static_cast<int>(info->fh); }

// Where a file is in the folder; "" of one that has lost its name.
std::string path_of(int fd) {
  std::array<char, 4096> buffer{};
  const std::string link = "/proc/self/fd/" + std::to_string(fd);
  const ssize_t got = ::readlink(link.c_str(), buffer.data(), buffer.size());
  const std::string path(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  const std::string tree = disk->real("") + "/";
  return path.starts_with(tree) ? path.substr(tree.size()) : "";
}

// Passes on the result of an operation that CrashSampler counts as a landmark.
int landmark(int result, const char* doing, const std::string& path, bool major = false) {
  if (result >= 0) crashes->after_landmark(doing + path, major);
  return result;
}

int do_getattr(const char* path, struct stat* found, fuse_file_info* info) {
  return checked(info != nullptr ? ::fstat(fd_of(info), found)
                                 : ::lstat(real(path).c_str(), found));
}

int do_opendir(const char* path, fuse_file_info* info) {
  const int fd = ::open(real(path).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  info->fh = static_cast<std::uint64_t>(fd);
  return checked(fd);
}

int do_readdir(const char* /*path*/, void* buffer, fuse_fill_dir_t fill, off_t /*offset*/,
               fuse_file_info* info, fuse_readdir_flags /*flags*/) {
  // Its own place in the folder: the descriptor may be read again.
  const int fd = ::openat(fd_of(info), ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  DIR* folder = fd < 0 ? nullptr : ::fdopendir(fd);
  if (folder == nullptr) return -errno;
  while (const dirent* entry = ::readdir(folder))
    if (fill(buffer, entry->d_name, nullptr, 0, fuse_fill_dir_flags{}) != 0) break;
  ::closedir(folder);
  return 0;
}

// The kernel leaves O_TRUNC to us.
int opened(int fd, fuse_file_info* info) {
  if ((info->flags & O_DIRECT) != 0) note_unmodelled("the alignment that O_DIRECT needs");
  // libfuse gives each name an inode of its own, and so a page cache of its own.
  struct stat found {};
  if (::fstat(fd, &found) == 0 && cached_files.keeps_pages_at_open(found)) info->keep_cache = 1;
  if ((info->flags & O_ACCMODE) != O_RDONLY && found.st_nlink > 1)
    note_unmodelled("one page cache for all hard links of a file");
  if ((info->flags & O_TRUNC) != 0) {
    if (const int code = disk->truncate(fd, 0); code != 0) return ::close(fd), code;
  }
  info->fh = static_cast<std::uint64_t>(fd);
  return 0;
}

int do_open(const char* path, fuse_file_info* info) {
  // Before a page is overwritten its old bytes are read.
  const bool writes = (info->flags & O_ACCMODE) != O_RDONLY;
  const int fd = ::open(real(path).c_str(), (writes ? O_RDWR : O_RDONLY) | O_CLOEXEC);
  const int code = fd < 0 ? -errno : opened(fd, info);
  return writes ? landmark(code, "opening ", relative(path)) : code;
}

int do_create(const char* path, mode_t mode, fuse_file_info* info) {
  const int fd = disk->create(relative(path), info->flags, mode);
  return landmark(fd < 0 ? fd : opened(fd, info), "creating ", relative(path));
}

int do_truncate(const char* path, off_t size, fuse_file_info* info) {
  if (info != nullptr)
    return landmark(disk->truncate(fd_of(info), size), "resizing ", path_of(fd_of(info)));
  const Fd fd(::open(real(path).c_str(), O_RDWR | O_CLOEXEC));
  return fd ? landmark(disk->truncate(fd.get(), size), "resizing ", relative(path)) : -errno;
}

int do_read(const char* /*path*/, char* bytes, std::size_t count, off_t at, fuse_file_info* info) {
  return static_cast<int>(disk->read(fd_of(info), bytes, count, at));
}

bool is_mapped_by_caller(const std::string& path) {
  std::ifstream maps("/proc/" + std::to_string(fuse_get_context()->pid) + "/maps");
  for (std::string line; std::getline(maps, line);)
    if (line.ends_with("/" + path)) return true;
  return false;
}

// The kernel has put the bytes of a failed write into its page cache, where a memory map would show
// them although they never reach the disk. On a thread: a page may be locked until we respond.
void drop_cached_pages(const std::string& path) {
  if (!is_mapped_by_caller(path)) return;
  std::packaged_task<void()> drop([server = fuse_get_context()->fuse, path] {
    fuse_invalidate_path(server, ("/" + path).c_str());
  });
  const std::future<void> dropped = drop.get_future();
  std::thread(std::move(drop)).detach();
  dropped.wait_for(std::chrono::milliseconds(50));
}

int announced_fsync(int fd, bool data_only, FileRange range, bool (*is_gone)() = given_up) {
  const std::string path = path_of(fd);
  if (const int code = bell.ring(path, is_gone); code != 0) return code;
  crashes->before_fsync(fd, path);
  const int code = disk->sync(fd, is_gone, data_only, path, range);
  if (code == 0) crashes->after_fsync(path);
  if (code == -EIO) crashes->after_landmark("a failed fsync of " + path, true);
  return code;
}

int do_write(const char* /*path*/, const char* bytes, std::size_t count, off_t at,
             fuse_file_info* info) {
  const ssize_t written = disk->write(fd_of(info), bytes, count, at);
  if (written == -EIO) drop_cached_pages(path_of(fd_of(info)));
  if (written < 0) crashes->after_landmark("a failed write to " + path_of(fd_of(info)), true);
  if (cached_files.has_errors()) cached_files.see_write(path_of(fd_of(info)));
  if (info->writepage != 0) has_written_from_map = true;
  if (written <= 0 || (info->flags & O_DSYNC) == 0) return static_cast<int>(written);
  const FileRange range{at, at + written};
  sync_ranges.see_synchronous_write(fuse_get_context()->pid, fd_of(info), range);
  // The kernel follows a write with O_DSYNC by an fsync, but not a direct one of io_submit().
  if ((info->flags & O_DIRECT) != 0)
    if (const int code =
            announced_fsync(fd_of(info), (info->flags & O_SYNC) != O_SYNC, range, write_given_up);
        code != 0)
      return code;
  return static_cast<int>(written);
}

int do_fsync(const char* /*path*/, int data_only, fuse_file_info* info) {
  return announced_fsync(fd_of(info), data_only != 0,
                         sync_ranges.take(fuse_get_context()->pid, fd_of(info), data_only != 0));
}

int do_fsyncdir(const char* /*path*/, int /*data_only*/, fuse_file_info* info) {
  return announced_fsync(fd_of(info), false, {});
}

void announced_sync_all(const UndoDisk::GivenUp& is_gone) {
  has_synced_all = true;
  if (bell.ring("", is_gone) == 0 && disk->sync_all(is_gone) == 0) crashes->after_fsync("");
}

int do_release(const char* /*path*/, fuse_file_info* info) {
  sync_ranges.see_close(fd_of(info));
  ::close(fd_of(info));
  return 0;
}

int do_statfs(const char* /*path*/, struct statvfs* found) {
  return checked(::statvfs(disk->real("").c_str(), found));
}

int do_readlink(const char* path, char* buffer, std::size_t size) {
  const ssize_t got = ::readlink(real(path).c_str(), buffer, size - 1);
  if (got < 0) return -errno;
  buffer[got] = '\0';
  return 0;
}

// No name is cached: after a loss the old ones would be lies. Attributes are, for a moment, or
// each read would ask for the file's size; every lookup of a name fetches them anew.
void* do_init(fuse_conn_info* connection, fuse_config* config) {
  connection->want &= ~unsigned{FUSE_CAP_AUTO_INVAL_DATA};  // See CachedFiles.
  config->use_ino = 1;
  config->entry_timeout = config->negative_timeout = 0;
  config->attr_timeout = 0.1;
  config->hard_remove = 1;  // Open files live on in the folder behind.
  config->nullpath_ok = 1;  // And may have lost their name.
  return nullptr;
}

fuse_operations operations() {
  fuse_operations all{};
  all.getattr = do_getattr;
  all.readlink = do_readlink;
  all.mkdir = [](const char* path, mode_t mode) {
    return landmark(disk->make_folder(relative(path), mode), "creating ", relative(path));
  };
  all.mknod = [](const char* path, mode_t mode, dev_t /*device*/) {
    return disk->make_node(relative(path), mode);
  };
  all.unlink = [](const char* path) {
    return landmark(disk->remove(relative(path), false), "removing ", relative(path));
  };
  all.rmdir = [](const char* path) { return disk->remove(relative(path), true); };
  all.symlink = [](const char* target, const char* path) {
    return disk->symlink(target, relative(path));
  };
  all.rename = [](const char* from, const char* to, unsigned flags) {
    return landmark(disk->rename(relative(from), relative(to), flags), "renaming ",
                    relative(from) + " to " + relative(to), true);
  };
  all.link = [](const char* from, const char* to) {
    return disk->link(relative(from), relative(to));
  };
  // A power loss never undoes a mode, an owner or a time. Linux may save them at once too.
  all.chmod = [](const char* path, mode_t mode, fuse_file_info* info) {
    return checked(info != nullptr ? ::fchmod(fd_of(info), mode)
                                   : ::chmod(real(path).c_str(), mode));
  };
  all.chown = [](const char* path, uid_t user, gid_t group, fuse_file_info* info) {
    return checked(info != nullptr ? ::fchown(fd_of(info), user, group)
                                   : ::lchown(real(path).c_str(), user, group));
  };
  all.truncate = do_truncate;
  all.open = do_open;
  all.read = do_read;
  all.write = do_write;
  all.statfs = do_statfs;
  all.release = do_release;
  all.fsync = do_fsync;
  all.opendir = do_opendir;
  all.readdir = do_readdir;
  all.releasedir = do_release;
  all.fsyncdir = do_fsyncdir;
  all.init = do_init;
  all.create = do_create;
  all.utimens = [](const char* path, const timespec times[2], fuse_file_info* info) {
    return checked(info != nullptr
                       ? ::futimens(fd_of(info), times)
                       : ::utimensat(AT_FDCWD, real(path).c_str(), times, AT_SYMLINK_NOFOLLOW));
  };
  all.fallocate = [](const char*, int mode, off_t at, off_t count, fuse_file_info* info) {
    return disk->allocate(fd_of(info), mode, at, count);
  };
  // ENOSYS makes the kernel refuse all further ones itself.
  all.setxattr = [](const char*, const char*, const char*, std::size_t, int) {
    note_unmodelled("extended attributes");
    return -ENOSYS;
  };
  return all;
}

std::string told(DiskCounts c) {
  c.waiting_fsyncs += bell.waiting();
  std::ostringstream out;
  out << "ok " << c.writes << ' ' << c.fsyncs << ' ' << c.lied << ' ' << c.slowed << ' ' << c.hung
      << ' ' << c.errors << ' ' << c.refused << ' ' << c.rotten << ' ' << c.lost_pages << ' '
      << c.lost_names << ' ' << c.unsynced_pages << ' ' << c.unsynced_names << ' '
      << c.waiting_fsyncs << ' ' << c.failed_pages << ' ' << c.synced_files << ' ' << c.lost_files;
  return out.str();
}

std::string answer(const std::string& request) {
  std::istringstream words(request);
  std::string verb;
  words >> verb;
  if (verb == "counts") return told(disk->counts());
  if (verb == "unmodelled") return "ok " + list_unmodelled();
  if (verb == "crash") return crashes->respond(words);
  if (verb == "flush") return disk->flush(), "ok";
  if (verb == "evict") return disk->evict_failed_pages(), cached_files.forget_all(), "ok";
  if (std::string model; verb == "model" && words >> model)
    return disk->follow(model == "posix" ? DiskModel::posix : DiskModel::ext4), "ok";
  if (verb == "bell") {
    bool hung = false;
    if (words >> hung) return bell.hang(hung), "ok";
  }
  if (verb == "hold") {
    std::int64_t at_most = 0;
    if (words >> at_most) return disk->hold_fsyncs(Nanos(at_most)), "ok";
  }
  if (verb == "lose") {
    double kept = 0;
    std::uint64_t seed = 0;
    if (words >> kept >> seed) {
      const DiskCounts counts = disk->lose(kept, seed);
      cached_files.forget_all();
      return told(counts);
    }
  }
  if (verb == "set") {
    DiskRules rules;
    std::int64_t slow = 0;
    std::int64_t flush = 0;
    std::int64_t burst = 0;
    if (words >> rules.lying_fsync >> slow >> rules.hanging_fsync >> rules.fsync_error >>
        rules.write_error >> rules.read_error >> rules.full >> rules.rotten_read >> flush >>
        rules.room >> rules.new_files_only >> burst) {
      std::getline(words.ignore(), rules.slow_files);
      rules.error_burst = Nanos(burst);
      rules.slow_fsync = Nanos(slow);
      rules.flush_every = Nanos(flush);
      disk->set(rules);
      cached_files.set_errors(rules.fsync_error > 0 || rules.write_error > 0 ||
                              rules.read_error > 0 || rules.rotten_read > 0 || rules.full);
      return "ok";
    }
  }
  return "not understood: " + request;
}

// Or a server that keeps its files open would never meet a read error.
void keep_dropping_pages(fuse* server) {
  while (true) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    for (const std::string& path : cached_files.take_written())
      fuse_invalidate_path(server, ("/" + path).c_str());
  }
}

void keep_flushing() {
  while (true) {
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    disk->flush_if_due(Clock::now());
    crashes->make_room();
  }
}

void serve_requests(const std::string& mountpoint) {
  std::array<char, 8192> buffer{};
  while (true) {
    Fd listener;
    const ssize_t got = receive_with_listener(STDOUT_FILENO, buffer, listener);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) ::_exit(0);  // Whoever asked is gone; the mount ends with us.
    if (seccomp_notif call{}; listener && got == sizeof call) {
      std::memcpy(&call, buffer.data(), sizeof call);
      std::thread(serve_sync_call, std::move(listener), call, mountpoint, announced_sync_all)
          .detach();
      continue;
    }
    if (listener) {
      std::thread(serve_sync_calls, std::move(listener), mountpoint, announced_sync_all).detach();
      continue;
    }
    try {
      const std::string reply = answer({buffer.data(), static_cast<std::size_t>(got)});
      ::send(STDOUT_FILENO, reply.data(), reply.size(), MSG_NOSIGNAL);
    } catch (const std::exception& e) {
      std::fprintf(stderr, "clew-disk: %s\n", e.what());
      ::_exit(4);
    }
  }
}

int serve(const char* behind, const char* mountpoint) {
  disk = std::make_unique<UndoDisk>(behind);
  crashes = std::make_unique<CrashSampler>(*disk);
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {  // Images keep files open.
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  ::umask(0);
  const std::string mounted_at = std::filesystem::weakly_canonical(mountpoint);
  const fuse_operations all = operations();
  std::array<char*, 1> words{const_cast<char*>("clew-disk")};
  fuse_args arguments = FUSE_ARGS_INIT(1, words.data());
  fuse* server = fuse_new(&arguments, &all, sizeof all, nullptr);
  if (server == nullptr || fuse_mount(server, mountpoint) != 0) return 1;
  serve_fstat_of_unlinked_files(fuse_get_session(server));
  const std::string ready = "ready";
  ::send(STDOUT_FILENO, ready.data(), ready.size(), MSG_NOSIGNAL);
  std::thread(serve_requests, mounted_at).detach();
  std::thread(keep_flushing).detach();
  std::thread(keep_dropping_pages, server).detach();
  fuse_loop_config config{};
  config.max_idle_threads = 8;
  return fuse_loop_mt(server, &config) == 0 ? 0 : 1;
}

}  // namespace
}  // namespace clew

int main(int argc, char** argv) {
  if (argc != 3) {
    std::fprintf(stderr,
                 "usage: clew-disk BEHIND MOUNTPOINT, its standard output being a socket\n");
    return 254;
  }
  try {
    return clew::serve(argv[1], argv[2]);
  } catch (const std::exception& e) {
    std::fprintf(stderr, "clew-disk: %s\n", e.what());
    return 4;
  }
}
