#include "harness/sim/mirrors.h"

#include <sys/mount.h>

#include <filesystem>
#include <fstream>

#include "harness/node/mounts.h"
#include "harness/sim/file_view.h"

namespace clew::sim {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t mirror_bytes = 64ULL << 20U;
// Beyond this they are links, which are quicker to make, but reveal the real path.
constexpr std::size_t most_mounted_neighbours = 200;

void mirror_entry(const fs::path& host, const fs::path& guest) {
  std::error_code error;
  const fs::file_status status = fs::symlink_status(host, error);
  if (fs::is_symlink(status)) return fs::copy_symlink(host, guest, error);
  if (fs::is_directory(status)) {
    fs::create_directory(guest);
  } else {
    std::ofstream{guest};
  }
  if (::mount(host.c_str(), guest.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0) return;
  fs::remove(guest);  // It is gone or forbidden, and a guest that wants it is to learn which.
  fs::create_symlink(host, guest);
}

void mirror_neighbours(const fs::path& host, const fs::path& guest) {
  std::error_code unreadable;
  const std::vector<fs::path> entries(fs::directory_iterator(host, unreadable),
                                      fs::directory_iterator{});
  for (const fs::path& entry : entries) {
    const fs::path at = guest / entry.filename();
    if (entry == simulated_root() || fs::exists(fs::symlink_status(at))) continue;
    if (host == "/" || entries.size() > most_mounted_neighbours) {
      fs::create_symlink(entry, at);
    } else {
      mirror_entry(entry, at);
    }
  }
}

}  // namespace

void mount_mirrors(const GuestView& view) {
  fs::create_directories(mirror_root);
  mount_tmpfs(mirror_root, mirror_bytes);
  for (const GuestView::Place& place : view.places) {
    const fs::path mirror = mirror_of(place.guest);
    if (fs::exists(fs::symlink_status(mirror))) continue;
    fs::path host = place.host, guest = place.guest;
    fs::create_directories(guest.parent_path());
    mirror_entry(host, guest);
    while (guest != mirror) {
      host = host.parent_path();
      guest = guest.parent_path();
      mirror_neighbours(host, guest);
    }
  }
  set_read_only(mirror_root, true);
}

}  // namespace clew::sim
