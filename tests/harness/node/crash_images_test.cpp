#include <fcntl.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <thread>

#include "harness/error.h"
#include "harness/node/disk/crash_sampler.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;
using Files = std::map<std::string, std::string>;

Files files_in(const fs::path& folder) {
  Files files;
  for (const auto& file : fs::directory_iterator(folder))
    files[file.path().filename()] =
        (std::ostringstream() << std::ifstream(file.path()).rdbuf()).str();
  return files;
}

void change_at_random(UndoDisk& disk, Rng& rng, int times) {
  for (int i = 0; i < times; ++i) {
    const std::string name = std::to_string(rng.below(3));
    const Fd file(disk.create(name, 0, 0644));
    const off_t at = rng.between(0, 30'000), count = rng.between(1, 9000);
    const std::string text(static_cast<std::size_t>(count), static_cast<char>('a' + rng.below(26)));
    switch (rng.below(12)) {
      case 0: disk.remove(name, false); break;
      case 1: disk.rename(name, std::to_string(rng.below(3)), 0); break;
      case 2: disk.truncate(file.get(), at); break;
      case 3:
        disk.allocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, count);
        break;
      case 4:
      case 5: disk.sync(file.get(), {}); break;
      default: disk.write(file.get(), text.data(), text.size(), at);
    }
  }
}

TEST(CrashImages, HoldWhatACrashWouldHaveLeftWhateverFollows) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    const TemporaryFolder folder;
    UndoDisk disk(folder.path() / "disk"), twin(folder.path() / "twin");
    Rng rng(seed), same(seed);
    change_at_random(disk, rng, 20);
    const auto earlier = disk.take_image();  // Shares files with the next.
    change_at_random(disk, rng, 5);
    change_at_random(twin, same, 25);
    const auto image = disk.take_image();
    change_at_random(disk, rng, 3);
    disk.lose(0.5, seed);
    std::jthread server([&] { change_at_random(disk, rng, 40); });

    disk.write_image(*image, 1, seed, folder.path() / "killed");
    disk.write_image(*image, 0, seed, folder.path() / "powerless");
    ASSERT_TRUE(files_in(folder.path() / "killed/data") == files_in(twin.real(""))) << seed;
    twin.lose(0, seed);
    ASSERT_TRUE(files_in(folder.path() / "powerless/data") == files_in(twin.real(""))) << seed;
  }
}

TEST(CrashImages, OneThatOutgrewItsLimitIsRefusedAndNotWrong) {
  const TemporaryFolder folder;
  UndoDisk disk(folder.path() / "disk");
  const Fd file(disk.create("log", 0, 0644));
  const std::string text(std::size_t{33} << 20U, 'x');
  disk.truncate(file.get(), std::ssize(text));
  const auto preallocated = disk.take_image();
  disk.write(file.get(), text.data(), text.size(), 0);
  EXPECT_NO_THROW(disk.write_image(*preallocated, 1, 1, folder.path() / "empty"));
  const auto image = disk.take_image();
  disk.write(file.get(), text.data(), text.size(), 0);
  EXPECT_THROW(disk.write_image(*image, 1, 1, folder.path() / "copy"), EnvironmentError);
}

TEST(CrashPoints, FilesThatDifferInNumbersAreAlike) {
  EXPECT_EQ(without_numbers("snap/00a1-00f3.snap.db"), "snap/#.snap.db");
}

TEST(CrashPoints, AnFsyncIsNewAgainAfterALandmark) {
  CrashPoints points;
  for (int i = 0; i < 20; ++i) points.count_as_tested(points.see_fsync("after", "db", {}));
  const double usual = points.worth(points.see_fsync("after", "db", {}));
  points.see_landmark("rename 1.db to db", true, {});
  for (int fsync = 1; fsync <= 5; ++fsync) {
    const auto features = points.see_fsync("after", "db", {});
    EXPECT_EQ(points.worth(features) > 10 * usual, fsync < 5) << fsync;
    points.count_as_tested(features);
  }
}

TEST(CrashSampler, KeepsARareMomentAmongManyAndOffersItFirst) {
  const TemporaryFolder folder;
  UndoDisk disk(folder.path());
  CrashSampler sampler(disk);
  const auto ask = [&](const std::string& text) {
    std::istringstream request(text);
    return sampler.respond(request);
  };
  ask("sample 1");
  for (int i = 0; i < 5000; ++i)
    sampler.after_fsync(i == 2500 ? "vote" : std::string(1, static_cast<char>('g' + i % 20)));
  EXPECT_NE(ask("choose").find("after an fsync of vote"), std::string::npos);
  int more = 0;
  while (ask("choose") != "ok") ++more;
  EXPECT_EQ(more, 31);
}

TEST(CrashSampler, GivesTheTimeOfAStateHoweverLateItIsAsked) {
  const TemporaryFolder folder;
  UndoDisk disk(folder.path());
  CrashSampler sampler(disk);
  std::istringstream requests("sample 1 choose");
  sampler.respond(requests);
  const Deadline before = Clock::now();
  sampler.after_fsync("vote");
  const Deadline after = Clock::now();
  const Deadline at(Nanos(std::stoll(sampler.respond(requests).substr(3))));
  EXPECT_TRUE(before <= at && at <= after);
}

}  // namespace
}  // namespace clew
