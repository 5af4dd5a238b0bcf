// Images of an UndoDisk: what a power loss would leave, without one.

#include "harness/node/descriptors.h"
#include "harness/node/disk/undo_disk.h"

namespace clew {

struct UndoDisk::Image {
  TreeSnapshots::Snapshot files{};
  std::map<ino_t, Dirty> unsynced{};  // Without descriptors.
  std::vector<Name> names{};
};

std::shared_ptr<const UndoDisk::Image> UndoDisk::take_image() {
  constexpr std::size_t most_unsynced_pages = 2048;
  const std::lock_guard lock(mutex_);
  Image image{.files = snapshots_.take(tree_.parent_path()), .names = names_};
  std::size_t pages = 0;
  for (const auto& [inode, file] : dirty_) {
    pages += file.pages.size();
    if (pages > most_unsynced_pages) throw EnvironmentError("over 8 MB were not fsynced");
    image.unsynced[inode] = {.synced_size = file.synced_size, .pages = file.pages};
  }
  return std::make_shared<const Image>(std::move(image));
}

void UndoDisk::write_image(const Image& image, double kept, std::uint64_t seed,
                           const std::filesystem::path& to) const {
  snapshots_.write(image.files, to);
  UndoDisk copy(to);
  if (kept < 1) {
    Rng rng(seed);
    for (const TreeSnapshots::Entry& entry : image.files) {
      const auto found = image.unsynced.find(entry.inode);
      if (found == image.unsynced.end()) continue;
      Dirty file{open_or_throw(to / entry.path, O_RDWR), found->second.synced_size,
                 found->second.pages};
      lose_pages(file, kept, rng);
    }
    copy.names_ = image.names;
    for (Name& name : copy.names_)
      if (!name.kept.empty())
        name.kept = copy.removed_ / std::filesystem::path(name.kept).filename();
    copy.lose_names(kept, rng);
  }
  std::filesystem::remove_all(copy.removed_);
  std::filesystem::rename(copy.tree_, to / "data");
}

}  // namespace clew
