#pragma once

#include <unistd.h>

#include <filesystem>
#include <set>
#include <string>

namespace clew {

// Whether it is a program, a script or a jar.
inline bool is_code_file(const std::filesystem::path& file) {
  static const std::set<std::string> extensions{".clj", ".dll", ".exs", ".jar", ".java",
                                                ".js",  ".lua", ".mjs", ".php", ".pl",
                                                ".py",  ".rb",  ".sh",  ".ts"};
  std::error_code error;
  return std::filesystem::is_regular_file(file, error) &&
         (extensions.contains(file.extension().string()) || ::access(file.c_str(), X_OK) == 0);
}

}  // namespace clew
