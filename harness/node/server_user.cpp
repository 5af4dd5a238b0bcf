#include "harness/node/server_user.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <cerrno>
#include <string_view>

#include "harness/node/identity.h"
#include "harness/util/fd.h"

namespace clew {
namespace {

bool write_whole(const char* path, std::string_view text, int flags = 0) {
  const Fd file(::open(path, O_WRONLY | O_CLOEXEC | flags, 0644));
  return file && ::write(file.get(), text.data(), text.size()) == std::ssize(text);
}

std::string one_id_map(uid_t inside, uid_t outside) {
  return std::to_string(inside) + " " + std::to_string(outside) + " 1";
}

}  // namespace

// The new file needs a path for a moment. /proc is a folder that every machine has.
bool cover_file(const char* path, const std::string& text) {
  if (::mount("tmpfs", "/proc", "tmpfs", 0, nullptr) != 0) return false;
  const bool is_covered = write_whole("/proc/file", text, O_CREAT) &&
                          ::mount("/proc/file", path, nullptr, MS_BIND, nullptr) == 0;
  const int error = errno;
  if (::umount2("/proc", MNT_DETACH) != 0) return false;
  errno = error;
  return is_covered;
}

IdMaps::IdMaps(uid_t user, gid_t group)
    : users_(one_id_map(user, ::geteuid())), groups_(one_id_map(group, ::getegid())) {}

bool IdMaps::write() const {
  return write_whole("/proc/self/setgroups", "deny") && write_whole("/proc/self/uid_map", users_) &&
         write_whole("/proc/self/gid_map", groups_);
}

ServerUser::ServerUser(const std::string& name, const std::string& home)
    : maps_(user_id(name), user_id(name)),
      passwd_(passwd_text(name, home)),
      group_(group_text(name)) {}

// The capabilities that this needs end at exec.
bool ServerUser::become() const {
  return ::unshare(CLONE_NEWUSER | CLONE_NEWNS) == 0 && maps_.write() &&
         cover_file("/etc/passwd", passwd_) && cover_file("/etc/group", group_);
}

}  // namespace clew
