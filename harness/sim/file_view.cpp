#include "harness/sim/file_view.h"

#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>

#include "harness/lab/mounts.h"
#include "harness/node/descriptors.h"
#include "harness/sim/mirrors.h"
#include "harness/sim/stand_ins.h"

namespace clew::sim {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t scratch_bytes = 1ULL << 30U, node_disk_bytes = 512ULL << 20U;

std::vector<dev_t>& simulated_devices() {
  static std::vector<dev_t> devices;
  return devices;
}

void mount_scratch(const fs::path& at, std::uint64_t bytes = scratch_bytes) {
  fs::create_directories(at);
  mount_tmpfs(at, bytes);
  struct stat found {};
  ::stat(at.c_str(), &found);
  simulated_devices().push_back(found.st_dev);
}

// A file or folder that a new mount is about to cover.
class Covered {
 public:
  explicit Covered(fs::path path) : path_(std::move(path)), fd_(open_or_throw(path_, O_PATH)) {}

  void show() const { show_at(path_); }
  void show_at(const fs::path& at) const {
    const std::string from = "/proc/self/fd/" + std::to_string(fd_.get());
    if (fs::is_directory(from)) {
      fs::create_directories(at);
    } else {
      std::ofstream{at};
    }
    if (::mount(from.c_str(), at.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0)
      throw EnvironmentError(errno_text("mount(MS_BIND, " + path_.string() + ")", errno));
  }

 private:
  fs::path path_;
  Fd fd_;
};

std::vector<Covered> mentioned_in(const std::string& folder,
                                  const std::vector<std::string>& mentions) {
  std::vector<fs::path> paths;
  std::error_code missing;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, missing)) {
    const auto names_it = [&](const std::string& text) {
      return text == folder || text.find(entry.path().string()) != std::string::npos;
    };
    std::error_code gone;
    if (entry.path() != simulated_root && std::ranges::any_of(mentions, names_it) &&
        (entry.is_directory(gone) || entry.is_regular_file(gone)))
      paths.push_back(entry.path());
  }
  std::ranges::sort(paths);
  return {paths.begin(), paths.end()};
}

void replace_dev() {
  const std::vector<fs::path> names{"/dev/full", "/dev/null", "/dev/random", "/dev/urandom",
                                    "/dev/zero"};
  const std::vector<Covered> devices(names.begin(), names.end());
  mount_scratch("/dev");
  for (const Covered& device : devices) device.show();
  fs::create_directory("/dev/shm");
  fs::create_symlink("/proc/self/fd", "/dev/fd");
  int fd = 0;
  for (const char* name : {"/dev/stdin", "/dev/stdout", "/dev/stderr"})
    fs::create_symlink("/proc/self/fd/" + std::to_string(fd++), name);
}

}  // namespace

void enter_file_view(const fs::path& folder, int nodes, const std::vector<std::string>& mentions,
                     const std::optional<GuestView>& view) try {
  const fs::path working_folder = fs::current_path();
  std::vector<std::string> wanted = mentions;
  wanted.push_back(working_folder);
  if (view) {
    for (const GuestView::Place& place : view->places) wanted.push_back(place.host);
    wanted.insert(wanted.end(), view->environment.begin(), view->environment.end());
  }
  const Covered run(folder);
  const std::vector<Covered> in_tmp = mentioned_in("/tmp", wanted);
  const std::vector<Covered> in_shm = mentioned_in("/dev/shm", wanted);
  set_read_only("/", true);
  replace_dev();
  for (const Covered& entry : in_shm) entry.show();
  mount_scratch("/sys");
  // Allocators size their tables by it, and tcmalloc aborts without it.
  fs::create_directories("/sys/devices/system/cpu");
  std::ofstream("/sys/devices/system/cpu/possible") << "0-3\n";  // The most that a world has.
  mount_scratch("/tmp");
  for (const Covered& entry : in_tmp) entry.show();
  mount_scratch(simulated_root);
  run.show_at(run_folder());
  set_read_only(run_folder(), false);
  for (int node = 1; node <= nodes; ++node) {
    mount_scratch(disk_folder(node), node_disk_bytes);
    fs::create_directory(disk_folder(node) / "tree");
    Covered(disk_folder(node) / "tree").show_at(node_folder(node) / "data");
  }
  if (view) {
    // Read-only like the real one, or all nodes would share a disk that loses nothing.
    mount_scratch(home_folder());
    set_read_only(home_folder(), true);
    write_stand_ins();
    mount_mirrors(*view);
  }
  fs::current_path(working_folder);
} catch (const fs::filesystem_error& e) {
  throw EnvironmentError("cannot set up the simulator's files: " + std::string(e.what()));
}

bool is_simulated_device(dev_t device) {
  return std::ranges::count(simulated_devices(), device) > 0;
}

}  // namespace clew::sim
