#include "harness/node/container/in_root.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <sstream>

#include "harness/error.h"

namespace clew {

std::optional<std::string> resolve_in_root(const std::string& root, std::string_view path,
                                           LastLink last, std::string_view stop_at) {
  constexpr int most_links = 40;  // As in Linux.
  std::array<char, PATH_MAX> target;
  std::string done, rest(path);
  for (int links = 0; !rest.empty();) {
    const std::size_t slash = rest.find('/');
    const std::string name = rest.substr(0, slash);
    const std::string after = slash == std::string::npos ? "" : rest.substr(slash);
    rest = after.empty() ? "" : after.substr(1);
    if (name == "..") done.resize(std::min(done.size(), done.rfind('/')));
    if (name.empty() || name == "." || name == "..") continue;
    const std::size_t parent = done.size();
    done.append("/").append(name);
    if (done == stop_at) return done + after;
    if (after.empty() && last == LastLink::keep) break;
    const ssize_t size = ::readlink((root + done).c_str(), target.data(), target.size());
    if (size <= 0) continue;
    if (++links > most_links) return std::nullopt;
    done.resize(target.front() == '/' ? 0 : parent);
    rest.assign(target.data(), static_cast<std::size_t>(size)).append(after);
  }
  return done.empty() ? "/" : done;
}

std::string path_in_root(const std::string& root, std::string_view path, LastLink last) {
  const std::optional<std::string> resolved = resolve_in_root(root, path, last);
  if (!resolved) throw EnvironmentError("the links at " + std::string(path) + " form a loop");
  return *resolved == "/" ? root : root + *resolved;
}

std::string find_program_in_root(const std::string& root, const std::string& name,
                                 const std::string& search_path, const std::string& folder) {
  const auto can_run = [&](const std::string& path) {
    const auto file =
        resolve_in_root(root, path.starts_with('/') ? path : folder + "/" + path, LastLink::follow);
    struct stat status {};
    return file && ::stat((root + *file).c_str(), &status) == 0 && S_ISREG(status.st_mode) &&
           (status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)) != 0;
  };
  if (name.find('/') != std::string::npos) return can_run(name) ? name : "";
  std::istringstream entries(search_path);
  for (std::string entry; std::getline(entries, entry, ':');)
    if (std::string path = (entry.empty() ? "." : entry).append("/").append(name); can_run(path))
      return path;
  return {};
}

}  // namespace clew
