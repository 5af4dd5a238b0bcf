#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace clew {

struct ComposeImport {
  std::string toml{};
  // Lines for people. The TOML text has the last two as comments too.
  std::vector<std::string> roles{}, to_do{}, left_out{};
};

// The TOML file, to lie in `folder`, for the cluster of a Compose file. Throws UsageError.
ComposeImport import_compose(const std::filesystem::path& file,
                             const std::filesystem::path& folder);

}  // namespace clew
