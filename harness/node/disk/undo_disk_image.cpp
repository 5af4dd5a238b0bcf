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
    pages += file.pages.size() + file.failed.size();
    for (const Cut& cut : file.cuts) pages += cut.pages.size();
    if (pages > most_unsynced_pages) throw EnvironmentError("over 8 MB were not fsynced");
    image.unsynced[inode] = {{}, file.serial, file.synced_size, file.pages, file.failed, file.cuts};
  }
  return std::make_shared<const Image>(std::move(image));
}

void UndoDisk::write_image(const Image& image, double kept, std::uint64_t seed,
                           const std::filesystem::path& to) const {
  snapshots_.write(image.files, to);
  // The copy knows its files by the inode numbers of the original.
  UndoDisk copy(to, now_);
  Folders folders;
  for (const TreeSnapshots::Entry& entry : image.files) {
    if (S_ISDIR(entry.mode) && !image.names.empty())
      folders[entry.inode] = open_or_throw(to / entry.path, O_PATH);
    const auto found = image.unsynced.find(entry.inode);
    if (found == image.unsynced.end()) continue;
    const Dirty& file = found->second;
    copy.dirty_[entry.inode] = {open_or_throw(to / entry.path, O_RDWR),
                                file.serial,
                                file.synced_size,
                                file.pages,
                                file.failed,
                                file.cuts};
  }
  copy.names_ = image.names;
  Rng rng(seed);
  copy.lose_unsynced(kept, rng, folders);
  std::filesystem::remove_all(copy.removed_);
  std::filesystem::rename(copy.tree_, to / "data");
}

}  // namespace clew
