#include "harness/sim/kernel/descriptors.h"

#include <sys/sysmacros.h>

#include "harness/node/descriptors.h"
#include "harness/sim/folders.h"
#include "harness/sim/kernel/epoll.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/signal_file.h"
#include "harness/sim/plain_view.h"

namespace clew::sim {
namespace {

// Neither is ever ready, and the real kernel gives the right errors for them, as ESPIPE for lseek.
int placeholder_for(const OpenFile& file) {
  static const Pipe idle_pipe = make_pipe();
  static const Fd idle_epoll(::epoll_create1(EPOLL_CLOEXEC));
  if (const auto* signals = dynamic_cast<const SignalFile*>(&file)) return signals->placeholder();
  return (dynamic_cast<const Epoll*>(&file) != nullptr ? idle_epoll : idle_pipe.reads).get();
}

std::shared_ptr<RealFile> look_up_file(const Call& call, int fd) {
  struct stat found {};
  if (fd < 0 || !status_of(descriptor_path(call.thread.id, fd), found)) return nullptr;
  NodeDisk* disk = call.kernel.node(call.process.node).disk.get();
  return std::make_shared<RealFile>(
      RealFile{.device = found.st_dev,
               .inode = found.st_ino,
               .is_random = S_ISCHR(found.st_mode) &&
                            (found.st_rdev == makedev(1, 8) || found.st_rdev == makedev(1, 9)),
               .disk = disk != nullptr && disk->device() == found.st_dev ? disk : nullptr});
}

Fd duplicate(const Fd& file) {
  Fd copy(::fcntl(file.get(), F_DUPFD_CLOEXEC, 0));
  if (!copy)
    throw EnvironmentError(errno_text("the simulator cannot keep a file open", errno) +
                           "; raise ulimit -n");
  return copy;
}

}  // namespace

OpenFile* emulated_file(Call& call, int fd) {
  if (call.is_first_attempt) call.file = call.process.descriptors.emulated(fd);
  return call.file.get();
}

RealFile* real_file(Call& call, int fd) {
  if (call.real || call.process.is_harness) return call.real.get();
  auto& entries = call.process.descriptors.entries;
  if (const auto known = entries.find(fd); known != entries.end())
    return (call.real = known->second.real).get();
  auto file = look_up_file(call, fd);
  if (!file) return nullptr;
  if (file->disk != nullptr) {
    if (!has_namespaces())
      throw Unsupported("opens a file of its data in a way that needs namespaces");
    file->shared = copy_descriptor(call, fd);
    if (!file->shared) throw EnvironmentError(errno_text("pidfd_getfd()", errno));
  }
  return (call.real = entries[fd].real = std::move(file)).get();
}

bool is_open(Tid thread, int fd) {
  struct stat link {};
  return fd >= 0 && ::lstat(descriptor_path(thread, fd).c_str(), &link) == 0;
}

std::string descriptor_path(Tid thread, int fd) {
  return "/proc/" + std::to_string(thread) + "/fd/" + std::to_string(fd);
}

int add_descriptor(Call& call, std::shared_ptr<OpenFile> file, bool close_on_exec, int number) {
  const int fd = call.kernel.interceptor.add_descriptor(call.thread.id, placeholder_for(*file),
                                                        number, close_on_exec);
  if (fd < 0) throw CallError{-fd};
  call.process.descriptors.entries[fd] = {.emulated = std::move(file)};
  return fd;
}

int add_real_descriptor(Call& call, const Fd& file, bool close_on_exec, int number) {
  const int fd =
      call.kernel.interceptor.add_descriptor(call.thread.id, file.get(), number, close_on_exec);
  if (auto known = has_namespaces() ? nullptr : look_up_file(call, fd)) {
    known->shared = duplicate(file);
    call.process.descriptors.entries[fd] = {.real = std::move(known)};
  }
  return fd;
}

const Fd* kept_copy(const Call& call, int fd) {
  const auto& entries = call.process.descriptors.entries;
  const auto known = has_namespaces() ? entries.end() : entries.find(fd);
  return known != entries.end() && known->second.real && known->second.real->shared
             ? &known->second.real->shared
             : nullptr;
}

Fd copy_descriptor(const Call& call, int fd) {
  if (has_namespaces()) return call.kernel.interceptor.copy_descriptor(call.thread.id, fd);
  if (const Fd* kept = kept_copy(call, fd)) return duplicate(*kept);
  const std::string path = descriptor_path(call.thread.id, fd);
  struct stat link {};  // Its mode is how the file was opened.
  if (::lstat(path.c_str(), &link) != 0) return {};
  const int access = (link.st_mode & S_IWUSR) == 0   ? O_RDONLY
                     : (link.st_mode & S_IRUSR) == 0 ? O_WRONLY | O_APPEND
                                                     : O_RDWR;
  return Fd(::open(path.c_str(), access | O_NONBLOCK | O_CLOEXEC));
}

}  // namespace clew::sim
