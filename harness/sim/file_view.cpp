#include "harness/sim/file_view.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <functional>

#include "harness/node/descriptors.h"
#include "harness/node/mounts.h"
#include "harness/sim/mirrors.h"
#include "harness/sim/plain_view.h"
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

// Other programs remove their entries of /tmp at any time.
void unless_removed(const fs::path& entry, const std::function<void()>& use) try {
  use();
} catch (const EnvironmentError&) {
  if (struct stat status{}; ::stat(entry.c_str(), &status) == 0 && status.st_nlink > 0) throw;
}

// A file or folder that a new mount is about to cover.
class Covered {
 public:
  explicit Covered(fs::path path) : path_(std::move(path)), fd_(open_or_throw(path_, O_PATH)) {}

  void show(const std::string& below = {}) const {
    unless_removed(source(), [&] { show_at(below + path_.string()); });
  }
  void show_at(const fs::path& at) const { bind_mount(source(), at); }

 private:
  std::string source() const { return "/proc/self/fd/" + std::to_string(fd_.get()); }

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
    if (entry.path() != simulated_root() && std::ranges::any_of(mentions, names_it) &&
        (entry.is_directory(gone) || entry.is_regular_file(gone)))
      paths.push_back(entry.path());
  }
  std::ranges::sort(paths);
  std::vector<Covered> entries;
  for (const fs::path& path : paths) unless_removed(path, [&] { entries.emplace_back(path); });
  return entries;
}

struct NodeTmps {
  std::vector<Fd> namespaces{};       // By node, from n1.
  std::vector<std::string> shared{};  // The entries that are the same for all.
  std::set<fs::path> run_layout{};    // The subfolders and links of the host's /run.
};

NodeTmps& node_tmps() {
  static NodeTmps all;
  return all;
}

// Has the node's /run and /dev/shm below it.
std::string memory_folder(int node) { return simulated_root() / "memory" / std::to_string(node); }

// As a boot makes them. `shared`: what the nodes see of the host's.
void make_memory_folders(int node, const std::vector<Covered>& shared) {
  const std::string root = memory_folder(node);
  mount_scratch(root);
  for (const char* folder : {"/dev/shm", "/run"}) fs::create_directories(root + folder);
  std::error_code gone;
  for (const fs::path& entry : node_tmps().run_layout)
    if (fs::is_symlink(entry, gone)) {
      fs::copy_symlink(entry, root + entry.string(), gone);
    } else {
      fs::create_directory(root + entry.string());
    }
  for (const Covered& entry : shared) entry.show(root);
}

// Mounts in it are the host's.
void empty_own_folder(const std::string& root, const fs::path& folder) {
  std::error_code ignored;
  const std::set<fs::path> entries(fs::directory_iterator(root + folder.string(), ignored), {});
  for (const fs::path& entry : entries) {
    struct stat status {};
    if (::lstat(entry.c_str(), &status) != 0 || !is_simulated_device(status.st_dev)) continue;
    if (S_ISDIR(status.st_mode)) empty_own_folder(root, folder / entry.filename());
    if (!node_tmps().run_layout.contains(folder / entry.filename())) fs::remove(entry, ignored);
  }
}

// The last step, since later mounts would not reach these namespaces.
void make_node_tmps(int nodes) {
  NodeTmps& tmps = node_tmps();
  for (const fs::directory_entry& entry : fs::directory_iterator("/tmp"))
    tmps.shared.push_back(entry.path().filename());
  const Fd ours = open_or_throw("/proc/self/ns/mnt", O_RDONLY);
  for (int node = 1; node <= nodes; ++node) {
    mount_scratch(tmp_folder(node), tmp_bytes);
    if (::unshare(CLONE_NEWNS) != 0) throw EnvironmentError(errno_text("unshare()", errno));
    tmps.namespaces.push_back(open_or_throw("/proc/self/ns/mnt", O_RDONLY));
    for (const char* folder : {"/dev/shm", "/run"})
      if (fs::is_directory(folder)) bind_mount(memory_folder(node) + folder, folder);
    const Fd common = open_or_throw("/tmp", O_PATH);
    bind_mount(tmp_folder(node), "/tmp");
    for (const std::string& name : tmps.shared) {
      // Moving is much quicker than copying the mirrors, but the host's own mounts are locked.
      const std::string from = "/proc/self/fd/" + std::to_string(common.get()) + "/" + name,
                        to = "/tmp/" + name;
      if (to != simulated_root() || !fs::create_directory(to) ||
          ::mount(from.c_str(), to.c_str(), nullptr, MS_MOVE, nullptr) != 0)
        unless_removed(from, [&] { bind_mount(from, to); });
    }
    if (::setns(ours.get(), CLONE_NEWNS) != 0) throw EnvironmentError(errno_text("setns()", errno));
  }
}

std::uintmax_t bytes_in_tmp(int node) {
  std::error_code ignored;
  if (has_namespaces()) return tmp_bytes - fs::space(tmp_folder(node), ignored).free;
  std::uintmax_t bytes = 0;
  for (const auto& entry : fs::recursive_directory_iterator(
           tmp_folder(node), fs::directory_options::skip_permission_denied, ignored))
    if (entry.is_regular_file(ignored)) bytes += entry.file_size(ignored);
  return bytes;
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
  std::vector<Covered> in_memory = mentioned_in("/dev/shm", wanted);
  set_read_only("/", true);
  replace_dev();
  for (const Covered& entry : in_memory) entry.show();
  std::error_code missing;
  for (const fs::directory_entry& entry : fs::directory_iterator("/run", missing))
    if (entry.is_symlink(missing) || entry.is_directory(missing))
      node_tmps().run_layout.insert(entry);
  for (const fs::path& entry : node_tmps().run_layout)
    if (!fs::is_symlink(entry, missing))
      std::ranges::move(mentioned_in(entry, wanted), std::back_inserter(in_memory));
  mount_scratch("/sys");
  write_sys_files("/sys");
  mount_scratch("/tmp");
  for (const Covered& entry : in_tmp) entry.show();
  mount_scratch(simulated_root());
  run.show_at(run_folder());
  set_read_only(run_folder(), false);
  for (int node = 1; node <= nodes; ++node) {
    mount_scratch(disk_folder(node), node_disk_bytes);
    fs::create_directory(disk_folder(node) / "tree");
    Covered(disk_folder(node) / "tree").show_at(node_folder(node) / "data");
    make_memory_folders(node, in_memory);
  }
  write_stand_ins(nodes);
  if (view) {
    // Read-only like the real one, or all nodes would share a disk that loses nothing.
    mount_scratch(home_folder());
    set_read_only(home_folder(), true);
    mount_mirrors(*view);
  }
  make_node_tmps(nodes);
  fs::current_path(working_folder);
} catch (const fs::filesystem_error& e) {
  throw EnvironmentError("cannot set up the simulator's files: " + std::string(e.what()));
}

bool is_simulated_device(dev_t device) {
  return is_plain_device(device) || std::ranges::count(simulated_devices(), device) > 0;
}

int mounts_of(int node) {
  if (!has_namespaces()) return -1;
  return node_tmps().namespaces.at(static_cast<std::size_t>(node - 1)).get();
}

std::string path_outside_node(int node, const std::string& path) {
  constexpr std::string_view tmp = "/tmp/", var = "/var";
  if (is_at_or_below(path, "/dev/shm") || is_at_or_below(path, "/run"))
    return memory_folder(node) + path;
  if (is_at_or_below(path, "/var/run")) return memory_folder(node) + path.substr(var.size());
  if (!path.starts_with(tmp) ||
      std::ranges::count(node_tmps().shared,
                         path.substr(tmp.size(), path.find('/', tmp.size()) - tmp.size())) > 0)
    return path == "/tmp" ? tmp_folder(node).string() : path;
  return tmp_folder(node).string() + path.substr(tmp.size() - 1);
}

std::string path_inside_node(const std::string& path) {
  const std::string root = simulated_root() / "memory/";
  return path.starts_with(root) ? path.substr(path.find('/', root.size())) : path;
}

std::set<std::string> own_tmp_entries(int node) {
  std::set<std::string> names;
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(tmp_folder(node), ignored))
    names.insert(entry.path().filename());
  for (const std::string& name : node_tmps().shared) names.erase(name);
  return names;
}

std::vector<std::string> empty_tmp(int node) {
  const std::set<std::string> names = own_tmp_entries(node);
  std::error_code ignored;
  for (const std::string& name : names) fs::remove_all(tmp_folder(node) / name, ignored);
  return {names.begin(), names.end()};
}

void empty_memory_folders(int node) {
  for (const char* folder : {"/dev/shm", "/run"}) empty_own_folder(memory_folder(node), folder);
}

void tidy_tmp(int node) {
  if (bytes_in_tmp(node) >= tmp_bytes / 2) empty_tmp(node);
}

}  // namespace clew::sim
