#pragma once

#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "harness/node/process.h"

namespace clew::testing {

inline std::filesystem::path released_data() {
  return std::filesystem::path(CLEW_SOURCE_DIR) / "tests/data/released";
}

// Unpacks what the release `commit` stored; the folder that it ran in, with `store` in it.
inline std::filesystem::path unpack_release(const std::string& commit,
                                            const std::filesystem::path& into) {
  const CommandResult tar =
      run_command({"tar", "--no-same-owner", "-xzf", released_data() / (commit + ".tar.gz")},
                  Clock::now() + std::chrono::seconds(60), into);
  EXPECT_EQ(tar.exit_code, 0) << tar.err;
  return into / commit;
}

}  // namespace clew::testing
