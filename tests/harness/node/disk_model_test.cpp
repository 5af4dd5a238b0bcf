// Truncations, failed fsyncs and the POSIX model of an UndoDisk.

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <cstdio>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "harness/node/disk/undo_disk.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;
using Tree = std::map<std::string, std::string>;  // Contents by path; "/" for a folder.

Tree tree_at(const fs::path& folder) {
  Tree tree;
  for (const auto& entry : fs::recursive_directory_iterator(folder))
    tree[entry.path().lexically_relative(folder)] =
        entry.is_regular_file()
            ? (std::ostringstream() << std::ifstream(entry.path()).rdbuf()).str()
            : (entry.is_directory() ? "/" : "special");
  return tree;
}

std::string pages_of(const std::string& letters) {
  std::string text;
  for (const char letter : letters) text.append(4096, letter == '.' ? '\0' : letter);
  return text;
}

class ModelledDisk {
 public:
  Fd open(const std::string& path) { return Fd(disk.create(path, 0, 0644)); }
  void write(const std::string& path, const std::string& text, off_t at = 0) {
    EXPECT_EQ(disk.write(open(path).get(), text.data(), text.size(), at), std::ssize(text));
  }
  int sync(const std::string& path) {
    return disk.sync(Fd(::open(disk.real(path).c_str(), O_RDONLY | O_CLOEXEC)).get(), {});
  }
  void synced(const std::string& path, const std::string& text) {
    write(path, text);
    EXPECT_EQ(sync(path), 0);
  }
  void fail_sync(const std::string& path) {
    disk.set({.fsync_error = 1});
    EXPECT_EQ(sync(path), -EIO);
    EXPECT_EQ(sync(path), 0) << "a retry has nothing to write";
    disk.set({});
  }
  Tree tree() const { return tree_at(disk.real("")); }
  // Also checks that a crash state of that moment is the same.
  Tree after_loss() {
    const TemporaryFolder copy;
    disk.write_image(*disk.take_image(), 0, 1, copy.path());
    disk.lose(0, 1);
    EXPECT_TRUE(tree_at(copy.path() / "data") == tree());
    return tree();
  }

  TemporaryFolder folder;
  UndoDisk disk{folder.path()};
};

class DiskModelTest : public ::testing::Test, public ModelledDisk {};

TEST_F(DiskModelTest, ATruncationIsKeptOrLostWhole) {
  std::set<bool> lost;
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    synced("log", pages_of("AAAA"));
    disk.truncate(open("log").get(), 4096);
    write("log", pages_of("B"), 4096);
    disk.lose(0.5, seed);
    const std::string text = tree()["log"];
    lost.insert(text == pages_of("AAAA"));
    if (text == pages_of("AAAA")) continue;
    EXPECT_LE(text.size(), 8192U) << seed;
    EXPECT_EQ(text.find_first_not_of('A'), text.size() > 4096 ? 4096 : std::string::npos) << seed;
    EXPECT_EQ(text.rfind('A'), 4095U) << seed;
  }
  EXPECT_EQ(lost.size(), 2U);
}

TEST_F(DiskModelTest, TruncationsAndRenamesKeepTheirOrder) {
  std::set<Tree> states;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    disk.remove("b", false);
    synced("a", "123456");
    disk.truncate(open("a").get(), 4);
    disk.rename("a", "b", 0);
    disk.truncate(open("b").get(), 2);
    disk.lose(0.6, seed);
    states.insert(tree());
  }
  EXPECT_EQ(states,
            (std::set<Tree>{{{"a", "123456"}}, {{"a", "1234"}}, {{"b", "1234"}}, {{"b", "12"}}}));
}

TEST_F(DiskModelTest, NoLaterSyncSavesThePagesOfAFailedOne) {
  synced("a", pages_of("AA"));
  write("a", pages_of("BC"), 4096);
  fail_sync("a");
  write("a", pages_of("D"), 12288);
  EXPECT_EQ(sync("a"), 0);
  EXPECT_EQ(disk.sync_all({}), 0);
  disk.flush();
  EXPECT_TRUE(tree()["a"] == pages_of("ABCD"));
  EXPECT_EQ(disk.counts().failed_pages, 2U);
  EXPECT_TRUE(after_loss()["a"] == pages_of("AA.D"));
  EXPECT_EQ(disk.counts().failed_pages, 0U);
}

TEST_F(DiskModelTest, AWriteMakesAFailedPageDirtyAgain) {
  synced("a", "old");
  write("a", "new");
  fail_sync("a");
  write("a", "!", 3);
  EXPECT_EQ(after_loss()["a"], "old");
  write("a", "new");
  fail_sync("a");
  write("a", "!", 3);
  EXPECT_EQ(sync("a"), 0);
  EXPECT_EQ(after_loss()["a"], "new!");
}

TEST_F(DiskModelTest, EvictionDropsFailedPagesAndNoOthers) {
  synced("a", "one");
  write("a", " two", 3);
  fail_sync("a");
  write("b", "dirty");
  disk.evict_failed_pages();
  EXPECT_EQ(tree(), (Tree{{"a", "one"}, {"b", "dirty"}}));
}

TEST_F(DiskModelTest, ALostTruncationDoesNotSaveFailedPages) {
  synced("a", pages_of("AA"));
  write("a", pages_of("BB"));
  fail_sync("a");
  disk.truncate(open("a").get(), 1000);
  EXPECT_TRUE(after_loss()["a"] == pages_of("AA"));
}

TEST_F(DiskModelTest, SyncfsSavesEverythingInEitherModel) {
  disk.follow(DiskModel::posix);
  disk.make_folder("d", 0755);
  write("d/a", "one");
  EXPECT_EQ(disk.sync_all({}), 0);
  EXPECT_EQ(after_loss(), (Tree{{"d", "/"}, {"d/a", "one"}}));
}

TEST_F(DiskModelTest, SpecialFilesAndExchangesAreUndoneToo) {
  EXPECT_EQ(disk.make_node("fifo", S_IFIFO | 0600), 0);
  synced("a", "1");
  synced("b", "2");
  EXPECT_EQ(disk.make_node("socket", S_IFSOCK | 0600), 0);
  EXPECT_EQ(disk.rename("a", "b", RENAME_EXCHANGE), 0);
  EXPECT_EQ(tree()["a"], "2");
  EXPECT_EQ(after_loss(), (Tree{{"a", "1"}, {"b", "2"}, {"fifo", "special"}}));
}

TEST_F(DiskModelTest, UnderPosixOnlyItsFolderSavesAName) {
  disk.follow(DiskModel::posix);
  for (const char* each : {"d", "e"}) disk.make_folder(each, 0755);
  write("d/removed", "1");
  write("d/renamed", "2");
  disk.flush();
  const Tree before = tree();
  for (const char* folder_to_sync : {"e", "d"}) {
    disk.remove("d/removed", false);
    disk.rename("d/renamed", "d/moved", 0);
    synced("d/new", "3");
    const Tree changed = tree();
    sync("");
    sync(folder_to_sync);
    EXPECT_EQ(after_loss(), folder_to_sync[0] == 'd' ? changed : before);
  }
}

TEST_F(DiskModelTest, UnderPosixAFolderHasItsOwnJournalWhereverItMoves) {
  disk.follow(DiskModel::posix);
  disk.make_folder("wal.tmp", 0755);
  synced("wal.tmp/kept", "1");
  sync("wal.tmp");
  synced("wal.tmp/lost", "2");
  disk.rename("wal.tmp", "wal", 0);
  sync("");
  disk.make_folder("unsynced", 0755);
  synced("unsynced/a", "3");
  sync("unsynced");
  EXPECT_EQ(after_loss(), (Tree{{"wal", "/"}, {"wal/kept", "1"}}));
}

TEST_F(DiskModelTest, UnderPosixAMovedFileIsInOnePlaceOrTheOther) {
  disk.follow(DiskModel::posix);
  write("a", "1");
  disk.flush();
  disk.make_folder("d", 0755);
  disk.rename("a", "d/a", 0);
  sync("d");
  EXPECT_EQ(after_loss(), (Tree{{"d", "/"}, {"d/a", "1"}}));
}

void call_at_random(ModelledDisk& it, Rng& rng) {
  const auto folder = [&] { return std::string(1, static_cast<char>('d' + rng.below(3))); };
  const auto file = [&] { return folder() + "/" + std::to_string(rng.below(2)); };
  const std::string a = file(), b = file(), d = folder(), e = folder();
  const std::string text(1 + rng.below(9000), static_cast<char>('a' + rng.below(26)));
  switch (rng.below(12)) {
    case 0:
    case 1: it.disk.make_folder(d, 0755); break;
    case 2: it.disk.remove(d, true); break;
    case 3: it.disk.rename(d, e, 0); break;
    case 4: it.disk.rename(a, b, rng.chance(0.3) ? RENAME_EXCHANGE : 0); break;
    case 5: it.disk.remove(a, false); break;
    case 6: it.sync(rng.chance(0.3) ? "" : d); break;
    case 7: it.sync(a); break;
    case 8: it.disk.truncate(it.open(a).get(), rng.between(0, 9000)); break;
    default:
      if (const Fd fd = it.open(a); fd.get() >= 0)
        it.disk.write(fd.get(), text.data(), text.size(), rng.between(0, 9000));
  }
}

TEST(DiskModels, UnderPosixSyncingEveryFileAndFolderSavesEverything) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    ModelledDisk it;
    it.disk.follow(DiskModel::posix);
    Rng rng(seed);
    for (int step = 0; step < 80; ++step) {
      call_at_random(it, rng);
      if (step == 40) it.after_loss();
    }
    const Tree all = it.tree();
    for (const auto& [path, contents] : all) it.sync(path);
    it.sync("");
    ASSERT_TRUE(it.after_loss() == all) << seed;
  }
}

TEST(DiskModels, TheSameCallsLeaveTheSameWhateverTheInodeNumbers) {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    std::set<Tree> states;
    for (const bool reversed : {false, true}) {
      ModelledDisk it;
      it.disk.make_folder("d", 0755);
      it.write(reversed ? "d/0" : "d/1", "x");
      it.write(reversed ? "d/1" : "d/0", "x");
      it.disk.flush();
      it.disk.set({.fsync_error = 0.3});
      Rng rng(seed);
      for (int step = 0; step < 30; ++step) call_at_random(it, rng);
      it.disk.lose(0.5, seed);
      states.insert(it.tree());
    }
    ASSERT_EQ(states.size(), 1U) << seed;
  }
}

TEST(DiskModels, TimeComesFromTheGivenClock) {
  const TemporaryFolder folder;
  Deadline now{};
  UndoDisk disk(folder.path(), [&] { return now; });
  const Fd file(disk.create("a", 0, 0644));
  disk.set({.write_error = 1, .error_burst = std::chrono::hours(1)});
  EXPECT_EQ(disk.write(file.get(), "x", 1, 0), -EIO);
  disk.set({.write_error = 1e-18});
  EXPECT_EQ(disk.write(file.get(), "x", 1, 0), -EIO);
  now += std::chrono::hours(2);
  EXPECT_EQ(disk.write(file.get(), "x", 1, 0), 1);
  disk.flush_if_due(now);
  EXPECT_EQ(disk.counts().unsynced_pages, 0U);
}

}  // namespace
}  // namespace clew
