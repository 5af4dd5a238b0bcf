#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace clew {

// In hexadecimal. Throws EnvironmentError.
std::string file_sha256(const std::filesystem::path& file);

// By path relative to the folder, as SHA256SUMS writes it.
using Checksums = std::map<std::string, std::string>;

// Of everything below `folder`. A symbolic link or special file is not opened; it is hashed as
// its kind and target.
Checksums checksums_of(const std::filesystem::path& folder);

// The format of sha256sum. Parsing throws UsageError.
std::string checksums_text(const Checksums& checksums);
Checksums parse_checksums(const std::string& text);

}  // namespace clew
