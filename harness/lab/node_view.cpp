#include "harness/lab/node_view.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <cerrno>
#include <fstream>
#include <sstream>

#include "harness/error.h"
#include "harness/node/mounts.h"
#include "harness/node/server_user.h"

namespace clew {

namespace fs = std::filesystem;

void cover_host_names(const NodeNames& names) {
  std::ostringstream hosts;  // The user may have given names to the nodes' addresses.
  hosts << names.hosts << std::ifstream("/etc/hosts").rdbuf();
  for (const auto& [path, text] :
       {std::pair{"/etc/hosts", hosts.str()}, {"/etc/hostname", names.own + "\n"}})
    if (!cover_file(path, text) && errno != ENOENT)
      throw EnvironmentError(errno_text(std::string("cannot give a node its own ") + path, errno));
}

MemoryFolder::MemoryFolder(fs::path path, bool has_layout)
    : path_(std::move(path)),
      has_layout_(has_layout),
      host_(::open(path_.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)) {
  if (!host_) return;
  mount_tmpfs(path_, tmp_bytes);
  // Then share() also reaches the namespaces that were copied from this one.
  ::mount(nullptr, path_.c_str(), nullptr, MS_SHARED, nullptr);
  if (!has_layout) {
    ::chmod(path_.c_str(), ACCESSPERMS | S_ISVTX);
    return;
  }
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(on_host(), ignored)) {
    const fs::path here = path_ / entry.path().filename();
    if (entry.is_symlink(ignored)) {
      fs::copy_symlink(entry, here, ignored);
    } else if (entry.is_directory(ignored)) {
      // That of a service, as /run/postgresql, is for whichever user runs it here.
      struct stat status {};
      const bool is_roots = ::stat(entry.path().c_str(), &status) == 0 && status.st_uid == 0;
      fs::create_directory(here, ignored);
      ::chmod(here.c_str(), is_roots ? status.st_mode & ALLPERMS : ACCESSPERMS | S_ISVTX);
    }
  }
}

fs::path MemoryFolder::on_host() const { return "/proc/self/fd/" + std::to_string(host_.get()); }

void MemoryFolder::share(const std::vector<std::string>& mentions) {
  if (!host_) return;
  const std::string prefix = path_.string() + "/";
  for (const std::string& text : mentions)
    for (std::size_t at = 0; (at = text.find(prefix, at)) != text.npos;) {
      at += prefix.size();
      const std::string named = text.substr(at, text.find_first_of(":,;)'\" \t\r\n", at) - at);
      const std::string entry = named.substr(0, named.find('/'));
      std::error_code error;
      const bool is_of_layout = has_layout_ && named.size() <= entry.size() + 1 &&
                                fs::is_directory(on_host() / entry, error);
      if (entry.find_first_not_of('.') != entry.npos && !is_of_layout &&
          !fs::is_symlink(on_host() / entry, error) && fs::exists(on_host() / named, error) &&
          shared_.insert(entry).second)
        bind_mount(on_host() / entry, path_ / entry);
    }
}

}  // namespace clew
