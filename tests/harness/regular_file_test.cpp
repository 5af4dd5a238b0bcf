#include "harness/io/regular_file.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <fstream>

#include "harness/error.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

TEST(RegularFile, IsReadWhole) {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "file", std::ios::binary) << std::string("a\0b\n", 4);
  std::ofstream(folder.path() / "empty");
  EXPECT_EQ(read_regular_file(folder.path() / "file"), std::string("a\0b\n", 4));
  EXPECT_EQ(read_regular_file(folder.path() / "empty"), "");
}

TEST(RegularFile, WhatIsNoneIsRefusedAtOnceAndNamed) {
  const TemporaryFolder folder;
  const fs::path file = folder.path() / "file";
  std::ofstream(file) << "text";
  fs::create_symlink(file, folder.path() / "link");
  fs::create_directory(folder.path() / "folder");
  ASSERT_EQ(::mkfifo((folder.path() / "pipe").c_str(), 0600), 0);
  for (const char* name : {"link", "folder", "pipe", "nothing"}) {
    try {
      read_regular_file(folder.path() / name);
      ADD_FAILURE() << name << " was read";
    } catch (const UsageError& e) {
      EXPECT_NE(std::string(e.what()).find(name), std::string::npos) << e.what();
    }
  }
  EXPECT_THROW(read_regular_file(file, 3), UsageError);
  EXPECT_EQ(read_regular_file(file, 4), "text");
}

}  // namespace
}  // namespace clew
