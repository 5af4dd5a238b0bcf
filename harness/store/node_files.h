#pragma once

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace clew {

// RunEvidence::read_node_files of a stored run.
inline auto node_files_in(const std::filesystem::path& run_folder,
                          const std::vector<std::string>& nodes) {
  return [=](std::string_view prefix, const auto& read) {
    std::error_code error;
    for (const std::string& node : nodes)
      for (const auto& entry :
           std::filesystem::directory_iterator(run_folder / "nodes" / node, error)) {
        const std::string name = entry.path().filename();
        if (!name.starts_with(prefix) || !entry.is_regular_file(error)) continue;
        std::ifstream text(entry.path(), std::ios::binary);
        read(node, name, text);
      }
  };
}

}  // namespace clew
