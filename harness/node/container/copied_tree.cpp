#include "harness/node/container/copied_tree.h"

#include <set>

#include "harness/error.h"
#include "harness/node/container/in_root.h"

namespace clew {

namespace fs = std::filesystem;

std::vector<std::string> copy_into_root(const fs::path& from, const std::string& root,
                                        const std::string& to) try {
  const fs::path source = fs::canonical(from);
  std::set<fs::path> entries{source};  // Sorted, so that each copy lists them in the same order.
  std::uintmax_t bytes = 0;
  const auto count = [&](const fs::directory_entry& entry) {
    entries.insert(entry.path());
    if (!entry.is_symlink() && entry.is_regular_file()) bytes += entry.file_size();
    if (bytes > most_copied_bytes || entries.size() > most_copied_files)
      throw EnvironmentError("a container gets a copy of " + from.string() + ", which is over " +
                             std::to_string(most_copied_bytes >> 20U) + " MiB or " +
                             std::to_string(most_copied_files) + " files; name a smaller part");
  };
  count(fs::directory_entry(source));
  if (fs::is_directory(source))
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(source)) count(entry);

  std::vector<std::string> files;
  for (const fs::path& entry : entries) {
    const fs::file_status status = fs::symlink_status(entry);
    const fs::path copy = path_in_root(root, to + entry.native().substr(source.native().size()),
                                       entry == source ? LastLink::follow : LastLink::keep);
    if (!fs::is_directory(status) || !fs::is_directory(fs::symlink_status(copy))) fs::remove(copy);
    fs::create_directories(copy.parent_path());
    if (fs::is_symlink(status)) {
      fs::copy_symlink(entry, copy);
    } else if (fs::is_directory(status)) {
      fs::create_directory(copy);
      fs::permissions(copy, status.permissions() | fs::perms::owner_all);
    } else if (fs::is_regular_file(status)) {
      fs::copy_file(entry, copy);
      files.push_back(entry);
    }
  }
  return files;
} catch (const fs::filesystem_error& e) {
  throw EnvironmentError("cannot copy " + from.string() + " to " + to +
                         " in a container: " + e.code().message());
}

}  // namespace clew
