#include "harness/node/mounts.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <fstream>

#include "harness/error.h"

namespace clew {

void mount_tmpfs(const std::filesystem::path& at, std::uint64_t bytes) {
  const std::string how = "mode=0755,size=" + std::to_string(bytes);
  if (::mount("tmpfs", at.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, how.c_str()) != 0)
    throw EnvironmentError(errno_text("mount(tmpfs, " + at.string() + ")", errno));
}

// struct mount_attr, which older C libraries lack.
void set_read_only(const std::filesystem::path& mount, bool read_only) {
  constexpr unsigned recursive = 0x8000;
  const std::array<std::uint64_t, 4> set_and_clear{read_only ? 1U : 0U, read_only ? 0U : 1U};
  if (::syscall(SYS_mount_setattr, AT_FDCWD, mount.c_str(), recursive, set_and_clear.data(),
                sizeof set_and_clear) != 0)
    throw EnvironmentError(errno_text("mount_setattr()", errno));
}

void bind_mount(const std::filesystem::path& from, const std::filesystem::path& at) {
  std::error_code error;
  if (std::filesystem::is_directory(from, error)) {
    std::filesystem::create_directories(at, error);
  } else if (!std::filesystem::exists(at, error)) {
    std::ofstream{at};
  }
  if (::mount(from.c_str(), at.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0)
    throw EnvironmentError(errno_text("mount(MS_BIND, " + at.string() + ")", errno));
}

}  // namespace clew
