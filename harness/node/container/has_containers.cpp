#include "harness/node/container/has_containers.h"

namespace clew {

LayerFiles files_in_layer(const std::filesystem::path& layer) {
  constexpr std::size_t most_files = 10'000;
  LayerFiles files;
  std::error_code error, gone;
  for (std::filesystem::recursive_directory_iterator it(layer, error), end;
       !error && it != end && files.size() < most_files; it.increment(error)) {
    const std::string name = it->path().native().substr(layer.native().size());
    if (name.starts_with("/tmp/hsperfdata_") || name.ends_with("/__pycache__")) {
      it.disable_recursion_pending();
    } else if (!it->is_symlink(gone) && it->is_regular_file(gone)) {
      files[name] = {it->file_size(gone), it->last_write_time(gone)};
    }
  }
  return files;
}

}  // namespace clew
