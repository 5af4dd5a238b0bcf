// The entries of the host's folders, sorted. Each copy of a folder has another order of its own.
// /proc lists only the node's processes.

#include <dirent.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstring>

#include "harness/sim/containers.h"
#include "harness/sim/kernel/call_table.h"
#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/proc_files.h"
#include "harness/sim/plain_view.h"
#include "harness/sim/stand_ins.h"

namespace clew::sim {
namespace {

std::vector<ListedEntry> sorted_entries(const std::string& descriptor) {
  const std::string path = std::filesystem::read_symlink(descriptor);
  DIR* folder = ::opendir(descriptor.c_str());
  if (folder == nullptr) throw CallError{errno};
  std::vector<ListedEntry> entries;
  while (const dirent* entry = ::readdir(folder))
    if (const auto other = stand_in_for(path + "/" + entry->d_name);
        !other || ::access(other->c_str(), F_OK) == 0)
      entries.push_back({entry->d_name, entry->d_ino, entry->d_type});
  ::closedir(folder);
  std::ranges::sort(entries, {}, &ListedEntry::name);
  return entries;
}

// The descriptor's offset counts the entries, so lseek works as it is.
Answer sys_getdents64(Call& call, int fd, Address to, unsigned room) {
  RealFile* file = real_file(call, fd);
  if (file == nullptr) return pass_on;
  const HostFiles& files = call.kernel.host_files;
  const std::string descriptor = descriptor_path(call.thread.id, fd);
  const bool is_proc = files.is_proc_device(file->device) &&
                       path_in_container(std::filesystem::read_symlink(descriptor)) == "/proc";
  if (!is_proc &&
      !(files.is_portable && (files.is_host_device(file->device) || is_plain_device(file->device))))
    return pass_on;
  const Fd shared = copy_descriptor(call, fd);
  off_t next = ::lseek(shared.get(), 0, SEEK_CUR);
  if (next < 0) return pass_on;
  // A guest that removes entries while it reads must miss none of the others.
  std::vector<ListedEntry>& entries = file->listing;
  if (next == 0 || entries.empty())
    entries = is_proc ? proc_listing(call) : sorted_entries(descriptor);
  std::string bytes;
  for (; next < std::ssize(entries); ++next) {
    const auto& [name, inode, type] = entries[static_cast<std::size_t>(next)];
    constexpr std::size_t header = offsetof(dirent64, d_name);
    const std::size_t size = (header + name.size() + 8) / 8 * 8, at = bytes.size();
    if (at + size > room) break;
    const dirent64 entry{inode, next + 1, static_cast<unsigned short>(size), type, {}};
    bytes.resize(at + size);
    std::memcpy(&bytes[at], &entry, header);
    name.copy(&bytes[at + header], name.size());
  }
  if (bytes.empty() && next < std::ssize(entries)) return -EINVAL;
  call.write(to, bytes.data(), bytes.size());
  return ::lseek(shared.get(), next, SEEK_SET) < 0 ? Answer(-errno) : bytes.size();
}

}  // namespace

void add_folder_listing_calls(CallTable& table) {
  table.emulate<sys_getdents64>(SYS_getdents64, Scope::local);
}

}  // namespace clew::sim
