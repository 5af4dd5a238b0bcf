#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace clew {

// Each entry of this folder is a mirror: one place, inside unnamed copies of the folders above it.
inline constexpr std::string_view mirror_root = "/tmp/.clew/host/";
inline std::string project_mirror() { return std::string(mirror_root) + "project"; }

// What the servers and client programs of a simulated run see of this machine. The length of a path
// or a variable moves their stacks and heaps, so neither may depend on who runs them, or where.
struct GuestView {
  struct Place {
    std::string host{}, guest{};
  };

  // The first of each mirror is mounted. Further ones are other names for parts of it.
  std::vector<Place> places{};
  std::vector<Place> programs{};           // The servers, of each version.
  std::vector<std::string> environment{};  // Of client programs: "NAME=value".
  std::vector<std::string> unrecorded{};   // Names of further variables, which could be secret.

  // `text`, with the guests' path for each of `places` that it names.
  std::string for_guests(std::string_view text) const;
  std::string host_path(const std::string& guest_path) const;
};

// Whether `path` is `folder` or below it, by their texts.
inline bool is_at_or_below(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

// The mirror that a guest's path leads into; empty if there is none.
inline std::string mirror_of(const std::string& path) {
  return path.starts_with(mirror_root) ? path.substr(0, path.find('/', mirror_root.size())) : "";
}

}  // namespace clew
