#include "harness/sim/kernel/descriptors.h"

#include <sys/sysmacros.h>

#include "harness/node/descriptors.h"
#include "harness/sim/kernel/epoll.h"
#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

// Neither is ever ready, and the real kernel gives the right errors for them, as ESPIPE for lseek.
int placeholder_for(const OpenFile& file) {
  static const Pipe idle_pipe = make_pipe();
  static const Fd idle_epoll(::epoll_create1(EPOLL_CLOEXEC));
  return (dynamic_cast<const Epoll*>(&file) != nullptr ? idle_epoll : idle_pipe.reads).get();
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
  struct stat found {};
  if (fd < 0 || ::stat(descriptor_path(call.thread.id, fd).c_str(), &found) != 0) return nullptr;
  auto file = std::make_shared<RealFile>(
      RealFile{.device = found.st_dev,
               .inode = found.st_ino,
               .is_random = S_ISCHR(found.st_mode) &&
                            (found.st_rdev == makedev(1, 8) || found.st_rdev == makedev(1, 9))});
  if (NodeDisk* disk = call.kernel.node(call.process.node).disk.get();
      disk != nullptr && disk->device() == found.st_dev) {
    file->disk = disk;
    file->shared = call.kernel.interceptor.copy_descriptor(call.thread.id, fd);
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

}  // namespace clew::sim
