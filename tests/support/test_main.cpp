// As GoogleTest's own, but a test that fails keeps its folders, and so its runs.

#include <gtest/gtest.h>

#include "tests/support/temporary_folder.h"

int main(int argc, char** argv) {
  ::testing::InitGoogleTest(&argc, argv);
  clew::TemporaryFolder::is_worth_keeping = ::testing::Test::HasFailure;
  const int code = RUN_ALL_TESTS();
  clew::TemporaryFolder::is_worth_keeping = [] {
    return false;
  };  // Static ones may outlive GoogleTest.
  return code;
}
