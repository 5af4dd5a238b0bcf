#pragma once

#include <stdlib.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>

#include "harness/error.h"

namespace clew {

// A new folder under the system's temporary one, removed at the end with all in it.
class TemporaryFolder {
 public:
  static inline bool (*is_worth_keeping)() = [] { return false; };  // See test_main.cpp.

  TemporaryFolder() {
    std::string name = (std::filesystem::temp_directory_path() / "clew-test-XXXXXX").string();
    if (::mkdtemp(name.data()) == nullptr) throw EnvironmentError(errno_text("mkdtemp", errno));
    path_ = name;
  }
  ~TemporaryFolder() {
    if (is_worth_keeping()) {
      std::printf("kept: %s\n", path_.c_str());
      return;
    }
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_{};
};

}  // namespace clew
