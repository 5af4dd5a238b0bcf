#include "harness/sim/stand_ins.h"

#include <sys/mman.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "harness/error.h"
#include "harness/node/identity.h"
#include "harness/sim/file_view.h"
#include "harness/sim/nodes.h"

namespace clew::sim {
namespace {

namespace fs = std::filesystem;

// Without /etc/localtime the zone is UTC.
constexpr std::array replaced_files{"/etc/hosts",         "/etc/ld.so.cache", "/etc/localtime",
                                    "/etc/nsswitch.conf", "/etc/resolv.conf", "/etc/timezone"};
constexpr std::string_view bytecode_folder = "/__pycache__";

// The user may have given names to the nodes' addresses.
void write_hosts(const fs::path& file, int count) {
  std::ofstream out(file);
  std::ifstream real("/etc/hosts");
  for (std::string line; std::getline(real, line);)
    if (line.starts_with("10.88.")) out << line << '\n';
  std::vector<Node> nodes;
  for (int id = 1; id <= count; ++id) nodes.push_back(simulated_node(id));
  out << hosts_text(nodes) << "::1 localhost\n";
}

// The loader maps it before the libraries, so its size moves them.
void write_loader_cache(const fs::path& file) {
  constexpr std::uintmax_t padded_size = 1U << 20U;
  std::ofstream(file) << std::ifstream("/etc/ld.so.cache").rdbuf();
  fs::resize_file(file, std::max(fs::file_size(file), padded_size));
}

// A project has it only once it has run outside the simulator. Installed packages come with theirs.
bool is_project_bytecode(const std::string& path) {
  return path.find(bytecode_folder) != path.npos && is_at_or_below(path, project_mirror()) &&
         path.find("/site-packages/") == path.npos && path.find("/lib/python") == path.npos;
}

}  // namespace

void write_stand_ins(int nodes) {
  const fs::path etc = simulated_root() / "etc";
  fs::create_directory(etc);
  write_hosts(etc / "hosts", nodes);
  write_loader_cache(etc / "ld.so.cache");
  std::ofstream(etc / "nsswitch.conf") << "passwd: files\ngroup: files\nhosts: files\n";
  std::ofstream(etc / "resolv.conf") << "nameserver 127.0.0.1\n";
  std::ofstream(etc / "timezone") << "Etc/UTC\n";
}

void write_sys_files(const fs::path& sys) {
  // Allocators size their tables by it, and tcmalloc aborts without it.
  fs::create_directories(sys / "devices/system/cpu");
  std::ofstream(sys / "devices/system/cpu/possible") << "0-3\n";  // The most that a world has.
}

std::optional<std::string> stand_in_for(const std::string& path) {
  if (std::ranges::count(replaced_files, path) == 0 && !is_project_bytecode(path) &&
      (has_namespaces() || !is_at_or_below(path, "/sys")))
    return std::nullopt;
  return simulated_root().native() + path;
}

UserFiles::UserFiles(const std::string& user, const std::string& home)
    : passwd_(file_with_text(passwd_text(user, home))), group_(file_with_text(group_text(user))) {}

std::optional<std::string> UserFiles::stand_in_for(const std::string& path) const {
  if (path != "/etc/passwd" && path != "/etc/group") return std::nullopt;
  return "/proc/self/fd/" + std::to_string((path == "/etc/passwd" ? passwd_ : group_).get());
}

Fd file_with_text(const std::string& text) {
  Fd file(::memfd_create("text", MFD_CLOEXEC));
  if (!file || ::pwrite(file.get(), text.data(), text.size(), 0) < 0 ||
      ::fchmod(file.get(), 0644) != 0)
    throw EnvironmentError(errno_text("memfd_create()", errno));
  return file;
}

std::string source_of_bytecode(const std::string& path) {
  const std::size_t folder = path.rfind(bytecode_folder);
  if (folder == path.npos || !path.ends_with(".pyc")) return path;
  const std::size_t name = folder + bytecode_folder.size();
  return path.substr(0, folder) + path.substr(name, path.find('.', name) - name) + ".py";
}

}  // namespace clew::sim
