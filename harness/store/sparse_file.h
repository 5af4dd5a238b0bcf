#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

namespace clew {

// Returns the next part of a file; empty at its end.
using NextBytes = std::function<std::string_view()>;

// Fills the empty `file`, with holes for blocks of zeros. `name` is for the EnvironmentError.
void write_sparse(int file, const std::string& name, const NextBytes& next);

// Frees the disk space of the blocks of zeros in the large files below `folder`, such as the logs
// that servers preallocate. Sizes and contents stay. Does nothing where the file system cannot.
void make_sparse(const std::filesystem::path& folder);

// What the regular files below `folder` take on the disk. Follows no symbolic link.
std::uint64_t bytes_below(const std::filesystem::path& folder);
std::uint64_t bytes_of_file(const std::filesystem::path& file);

}  // namespace clew
