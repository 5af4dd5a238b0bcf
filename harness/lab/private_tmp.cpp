#include "harness/lab/private_tmp.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <filesystem>

#include "harness/error.h"
#include "harness/node/descriptors.h"
#include "harness/node/mounts.h"
#include "harness/util/tmp_entries.h"

namespace clew {
namespace {

// It still leads there when a mount has covered the folder.
std::string path_through(const Fd& folder) {
  return "/proc/self/fd/" + std::to_string(folder.get());
}

// A name may have a space in it, and a path may lead into /tmp by a link.
std::vector<std::string> possible_tmp_entries(const std::string& text) {
  std::vector<std::string> names = tmp_entries_in(text);
  const std::size_t slash = text.find('/');
  if (slash == text.npos) return names;
  std::error_code error;
  for (const std::string& path :
       {text.substr(slash), std::filesystem::weakly_canonical(text.substr(slash), error).string()})
    if (path.starts_with("/tmp/")) names.push_back(path.substr(5, path.find('/', 5) - 5));
  std::erase_if(names,
                [](const std::string& name) { return name.find_first_not_of('.') == name.npos; });
  return names;
}

}  // namespace

PrivateTmp::PrivateTmp() : host_(open_or_throw("/tmp", O_PATH)) {
  mount_tmpfs("/tmp", tmp_bytes);
  memory_ = open_or_throw("/tmp", O_PATH);
  for (const char* folder : {"/tmp/.upper", "/tmp/.work"}) ::mkdir(folder, ACCESSPERMS);
  const std::string layers =
      "lowerdir=" + path_through(host_) + ",upperdir=/tmp/.upper,workdir=/tmp/.work";
  if (::mount("overlay", "/tmp", "overlay", 0, (layers + ",userxattr").c_str()) != 0)
    ::mount("overlay", "/tmp", "overlay", 0, layers.c_str());
  ::chmod("/tmp", ACCESSPERMS | S_ISVTX);
}

void PrivateTmp::share(const std::vector<std::string>& mentions) {
  for (const std::string& text : mentions)
    for (const std::string& name : possible_tmp_entries(text)) {
      const std::filesystem::path from = path_through(host_) + "/" + name, to = "/tmp/" + name;
      std::error_code error;
      if (!std::filesystem::exists(std::filesystem::symlink_status(from, error)) ||
          !shared_.insert(name).second)
        continue;
      if (std::filesystem::is_symlink(from, error)) {
        std::filesystem::copy_symlink(from, to, error);
        share({"/tmp" / std::filesystem::read_symlink(from, error)});
      } else {
        bind_mount(from, to);
      }
    }
}

bool PrivateTmp::is_half_full() const {
  struct statvfs room {};
  return ::fstatvfs(memory_.get(), &room) == 0 && room.f_bfree < room.f_blocks / 2;
}

std::set<std::string> PrivateTmp::written() const {
  std::set<std::string> names;
  std::error_code error;
  for (const char* folder : {"/.upper", ""})  // The latter if there is no overlay.
    for (const auto& entry :
         std::filesystem::directory_iterator(path_through(memory_) + folder, error))
      if (const std::string name = entry.path().filename();
          name != ".upper" && name != ".work" && !shared_.contains(name))
        names.insert(name);
  return names;
}

}  // namespace clew
