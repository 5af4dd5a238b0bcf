#include "harness/sim/plain_view.h"

#include <algorithm>
#include <vector>

#include "harness/node/descriptors.h"
#include "harness/sim/confinement.h"
#include "harness/sim/folders.h"
#include "harness/sim/stand_ins.h"
#include "harness/store/guest_view.h"

namespace clew::sim {
namespace {

namespace fs = std::filesystem;

constexpr dev_t first_plain_device = dev_t{1} << 48U;  // Linux has 32 bits. Then come the disks.

// Each before the folder that it is in.
std::vector<std::pair<std::string, dev_t>>& plain_devices() {
  static std::vector<std::pair<std::string, dev_t>> all;
  return all;
}

}  // namespace

void enter_plain_view(int nodes) try {
  for (int node = 1; node <= nodes; ++node) {
    const fs::path data = node_folder(node) / "data";
    for (const fs::path& folder : {data, disk_folder(node)}) {
      fs::create_directories(folder);
      plain_devices().emplace_back(folder, first_plain_device + static_cast<dev_t>(node));
    }
    fs::create_directory_symlink(data, disk_folder(node) / "tree");
  }
  plain_devices().emplace_back(simulated_root(), first_plain_device);
  for (int node = 0; node <= nodes; ++node) fs::create_directories(tmp_folder(node));
  std::vector<fs::path> writable(fs::directory_iterator(simulated_root()),
                                 fs::directory_iterator{});
  writable.insert(writable.end(), {run_folder(), "/dev/full", "/dev/null", "/dev/random",
                                   "/dev/urandom", "/dev/zero", "/proc"});
  ::mkdir(home_folder().c_str(), 0555);
  write_stand_ins(nodes);
  write_sys_files(simulated_root() / "sys");
  confine_to(writable);
} catch (const fs::filesystem_error& e) {
  throw EnvironmentError("cannot set up the simulator's files: " + std::string(e.what()));
}

dev_t device_of(dev_t real, const std::string& canonical_path) {
  for (const auto& [folder, device] : plain_devices())
    if (is_at_or_below(canonical_path, folder)) return device;
  return real;
}

bool is_plain_device(dev_t device) { return device >= first_plain_device; }

bool status_of(const std::string& path, struct stat& status, bool follows_link) {
  if (has_namespaces())
    return ::fstatat(AT_FDCWD, path.c_str(), &status, follows_link ? 0 : AT_SYMLINK_NOFOLLOW) == 0;
  const Fd file(::open(path.c_str(), O_PATH | O_CLOEXEC | (follows_link ? 0 : O_NOFOLLOW)));
  if (!file || ::fstat(file.get(), &status) != 0) return false;
  status.st_dev =
      device_of(status.st_dev, fs::read_symlink("/proc/self/fd/" + std::to_string(file.get())));
  return true;
}

bool is_in_shared_tmp(const std::string& path) {
  return !has_namespaces() && (path.starts_with("/tmp/") || path.starts_with("/dev/shm/")) &&
         !is_at_or_below(path, simulated_root().native()) &&
         !is_at_or_below(path, run_folder().native());
}

}  // namespace clew::sim
