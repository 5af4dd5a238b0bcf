#include "harness/sim/kernel/host_files.h"

#include <fcntl.h>

#include <filesystem>

#include "harness/sim/containers.h"
#include "harness/sim/file_view.h"
#include "harness/sim/kernel/process.h"
#include "harness/sim/plain_view.h"
#include "harness/sim/stand_ins.h"

namespace clew::sim {
namespace {

constexpr std::size_t most_known_files = 100'000, most_inputs = 10'000;

Nanos time_of(const timespec& time) {
  return std::chrono::seconds(time.tv_sec) + Nanos(time.tv_nsec);
}

std::string path_without_root(const Call& call, int folder, const std::string& path) {
  const std::string self = "/proc/" + std::to_string(call.thread.id);
  if (!path.starts_with('/')) {
    const std::string base =
        folder == AT_FDCWD ? self + "/cwd" : descriptor_path(call.thread.id, folder);
    return path.empty() ? base : base + "/" + path;
  }
  for (const auto& [alias, meaning] : {std::pair<std::string_view, const char*>{"/proc/self", ""},
                                       {"/proc/thread-self", ""},
                                       {"/dev/fd", "/fd"},
                                       {"/dev/stdin", "/fd/0"},
                                       {"/dev/stdout", "/fd/1"},
                                       {"/dev/stderr", "/fd/2"}})
    if (path.starts_with(alias) && (path.size() == alias.size() || path[alias.size()] == '/'))
      return self + meaning + path.substr(alias.size());
  return call.process.has_own_tmp ? path_outside_node(call.process.node, path) : path;
}

}  // namespace

std::string path_for_supervisor(const Call& call, int folder, const std::string& path,
                                LastLink last) {
  if (!call.process.root || path.empty()) return path_without_root(call, folder, path);
  std::string whole = path;
  if (!path.starts_with('/')) {
    std::error_code closed;
    const std::string base =
        std::filesystem::read_symlink(path_without_root(call, folder, ""), closed);
    if (!base.starts_with('/')) return path_without_root(call, folder, path);
    whole = path_in_container(base) + "/" + path;
  }
  return path_without_root(call, AT_FDCWD, path_outside_root(*call.process.root, whole, last));
}

HostFiles::HostFiles() {
  struct stat found {};
  if (::stat(simulated_root().c_str(), &found) == 0) start_ = time_of(found.st_mtim);
  if (::stat("/proc", &found) == 0) proc_device_ = found.st_dev;
}

void HostFiles::normalize(struct stat& status, std::string_view name, Nanos now) {
  const FileId id(status.st_dev, status.st_ino);
  if (status.st_dev == proc_device_) {
    status.st_ino = status.st_nlink = 1;
    status.st_mtim = to_timespec(boot_date);
  } else if (is_from_this_run(status) || changes_.contains(id)) {
    if (changes_.size() >= most_known_files) changes_.clear();
    Change& change = changes_.try_emplace(id, Change{now}).first->second;
    // That is how a change by the harness shows, and on a tmpfs that of a folder.
    const off_t size = S_ISDIR(status.st_mode) && !has_namespaces()
                           ? time_of(status.st_mtim).count()
                           : status.st_size;
    if (change.size >= 0 && change.size != size) change.time = now;
    change.size = size;
    status.st_mtim = to_timespec(change.time);
    if (!is_simulated_device(status.st_dev) || !has_namespaces()) {  // On the host's own disk.
      status.st_ino = inodes_.try_emplace(id, inodes_.size() + 1).first->second;
      status.st_blocks = (status.st_size + 511) / 512;
      status.st_blksize = 4096;
    }
  } else if (is_portable) {
    hide_origin(status, name);
  }
  if (is_portable && is_host_device(status.st_dev)) status.st_dev = 0;
  status.st_dev = devices_.try_emplace(status.st_dev, devices_.size() + 1).first->second;
  status.st_atim = status.st_ctim = status.st_mtim;
}

void HostFiles::hide_origin(struct stat& status, std::string_view name) {
  status.st_ino =
      inodes_.try_emplace({status.st_dev, status.st_ino}, inodes_.size() + 1).first->second;
  status.st_uid = status.st_gid = 0;
  status.st_nlink = 1;
  status.st_blksize = 4096;
  if (S_ISDIR(status.st_mode)) status.st_size = status.st_blksize;
  status.st_blocks = (status.st_size + 511) / 512;
  // Python would take its libraries' bytecode for stale, and compile them at each start. A JVM
  // would ignore its class archive.
  if (!name.ends_with(".py") && !name.ends_with(".jar"))
    status.st_mtim = to_timespec(boot_date - std::chrono::days(1));
}

void HostFiles::show_owner(struct stat& status, const Credentials& asker,
                           bool is_in_container) const {
  if (!is_in_container && status.st_dev != proc_device_ && !is_from_this_run(status)) return;
  const auto given = owners_.find({status.st_dev, status.st_ino});
  std::tie(status.st_uid, status.st_gid) =
      given != owners_.end() ? given->second
                             : std::pair(asker.user.for_files, asker.group.for_files);
}

void HostFiles::set_owner(const struct stat& status, uid_t user, gid_t group) {
  owners_[{status.st_dev, status.st_ino}] = {user, group};
}

std::optional<std::string> HostFiles::stand_in(const Process& reader,
                                               const std::string& path) const {
  if (auto own = reader.user_files ? reader.user_files->stand_in_for(path) : std::nullopt)
    return own;
  return is_portable || path == "/etc/hosts" ? stand_in_for(path) : std::nullopt;
}

bool HostFiles::is_host_device(dev_t device) const {
  return device != proc_device_ && !is_simulated_device(device);
}

void HostFiles::set_modified(dev_t device, ino_t inode, Nanos time) {
  if (changes_.size() >= most_known_files) changes_.clear();
  changes_[{device, inode}] = {time};
}

void HostFiles::note_input(const std::string& given) {
  // The image's digest stands for its files.
  std::error_code gone;
  const std::string path = path_behind_mounts(given);
  if (supervisor_roots().holding(
          path.starts_with("/proc/") ? std::filesystem::read_symlink(path, gone).native() : path))
    return;
  struct stat found {};
  if (inputs_.size() >= most_inputs || inputs_.contains(path) || !status_of(path, found) ||
      !S_ISREG(found.st_mode) || found.st_dev == proc_device_ || is_from_this_run(found))
    return;
  inputs_.insert(path.starts_with("/proc/") ? std::filesystem::canonical(path, gone).string()
                                            : path_inside_node(path));
}

bool HostFiles::is_from_this_run(const struct stat& status) const {
  return is_simulated_device(status.st_dev) ||
         (S_ISREG(status.st_mode) && time_of(status.st_ctim) >= start_);
}

}  // namespace clew::sim
