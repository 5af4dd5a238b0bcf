#include "tests/subjects/raft/journal.h"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>

#include "tests/support/temporary_folder.h"

namespace raft {
namespace {

const std::vector<Record> first_write{Vote{1, 2}, Append{1, {1, "a"}}, Append{2, {1, "b"}}};
const std::vector<Record> second_write{Append{3, {1, "c"}}};

std::string text_of(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

void put(const std::filesystem::path& file, const std::string& bytes) {
  std::ofstream(file, std::ios::binary | std::ios::trunc) << bytes;
}

// A journal of two writes; what the file is after the first one.
std::string write_twice(const std::filesystem::path& folder) {
  Journal journal(folder, Bug::none);
  journal.write(first_write, true);
  const std::string bytes = text_of(folder / "journal");
  journal.write(second_write, true);
  return bytes;
}

TEST(RaftJournal, WhatWasWrittenIsThereAfterARestart) {
  const clew::TemporaryFolder folder;
  write_twice(folder.path());
  const Journal again(folder.path(), Bug::none);
  EXPECT_EQ(again.log().vote().term, 1U);
  EXPECT_EQ(again.log().vote().candidate, 2U);
  EXPECT_EQ(again.log().last(), 3U);
  EXPECT_EQ(again.log().entry(3).command, "c");
}

TEST(RaftJournal, AnEntryTakesThePlaceOfAllThatFollowed) {
  const clew::TemporaryFolder folder;
  write_twice(folder.path());
  Journal(folder.path(), Bug::none).write({Append{2, {2, "x"}}}, true);
  const Journal again(folder.path(), Bug::none);
  EXPECT_EQ(again.log().last(), 2U);
  EXPECT_EQ(again.log().entry(2).command, "x");
}

TEST(RaftJournal, OfALastWriteThatIsNotWholeNothingIsLeftAndTheNextOneIsRead) {
  const clew::TemporaryFolder folder;
  const std::size_t first = write_twice(folder.path()).size();
  const std::string whole = text_of(folder.path() / "journal");
  for (std::size_t size = first; size < whole.size(); ++size) {
    put(folder.path() / "journal", whole.substr(0, size));
    Journal torn(folder.path(), Bug::none);
    ASSERT_EQ(torn.log().last(), 2U) << size;
    torn.write({Append{3, {2, "d"}}}, true);
    ASSERT_EQ(Journal(folder.path(), Bug::none).log().entry(3).command, "d") << size;
  }
}

TEST(RaftJournal, M33StartsOnceAfterATornWriteAndNeverAgain) {
  const clew::TemporaryFolder folder;
  const std::size_t first = write_twice(folder.path()).size();
  put(folder.path() / "journal", text_of(folder.path() / "journal").substr(0, first + 3));
  Journal(folder.path(), Bug::keeps_torn_tail).write({Append{3, {2, "d"}}}, true);
  EXPECT_THROW(Journal(folder.path(), Bug::keeps_torn_tail), std::runtime_error);
}

TEST(RaftJournal, DamageBeforeTheLastWriteIsRefusedAndM30ForgetsWhatFollows) {
  const clew::TemporaryFolder folder;
  const std::size_t first = write_twice(folder.path()).size();
  const std::string whole = text_of(folder.path() / "journal");
  for (std::size_t at = 0; at < first; ++at) {
    std::string damaged = whole;
    damaged[at] = static_cast<char>(damaged[at] ^ 4);
    put(folder.path() / "journal", damaged);
    EXPECT_THROW(Journal(folder.path(), Bug::none), std::runtime_error) << at;
  }
  EXPECT_EQ(Journal(folder.path(), Bug::drops_damaged_tail).log().last(), 0U);
}

TEST(RaftJournal, ItIsWrittenAnewBeforeItGrowsForever) {
  const clew::TemporaryFolder folder;
  constexpr Index writes = 300;
  {
    Journal journal(folder.path(), Bug::none);
    for (Index index = 1; index <= writes; ++index)
      journal.write({Snapshot{index, 1, std::string(100'000, 's')}}, false);
  }
  EXPECT_LT(std::filesystem::file_size(folder.path() / "journal"), 10'000'000U);
  EXPECT_EQ(Journal(folder.path(), Bug::none).log().last(), writes);
}

}  // namespace
}  // namespace raft
