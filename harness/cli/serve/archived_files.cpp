#include "harness/cli/serve/archived_files.h"

#include <fcntl.h>

#include <cerrno>
#include <cstdlib>

#include "harness/error.h"
#include "harness/store/compressed_run.h"
#include "harness/store/tar_file.h"

namespace clew {
namespace {

Fd nameless_file() {
  std::error_code ignored;
  std::string name = std::filesystem::temp_directory_path(ignored) / "clew-serve-XXXXXX";
  Fd file(::mkostemp(name.data(), O_CLOEXEC));
  if (!file) throw EnvironmentError(errno_text("mkstemp(" + name + ")", errno));
  ::unlink(name.c_str());
  return file;
}

}  // namespace

ArchivedPath find_in_archive(const Fd& archive, const std::filesystem::path& path) {
  ArchivedPath found;
  read_tar(archive, recording_archive, [&](const TarEntry& entry, const NextBytes& next) {
    if (entry.path.parent_path() == path)
      found.listing.push_back(
          {.name = entry.path.filename().string() + (entry.is_folder ? "/" : ""),
           .size = entry.size});
    if (entry.path != path) return;
    found.is_folder = entry.is_folder;
    if (entry.is_folder) return;
    found.file = nameless_file();
    write_sparse(found.file.get(), "a temporary file", next);
  });
  return found;
}

}  // namespace clew
