// The same through a real mount: plain system calls, as a server makes them.

#include "harness/node/disk/fuse_disk.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <sstream>
#include <thread>

#include "harness/lab/lab.h"
#include "harness/node/disk/sync_calls.h"
#include "tests/harness/lab/inside.h"

namespace clew {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

#define CLEW_NEEDS_FUSE() \
  CLEW_NEEDS_SANDBOX();   \
  if (const std::string why = FuseDisk::why_not(); !why.empty()) GTEST_SKIP() << why

// A disk mounted in a sandbox.
void on_a_disk(const std::function<void(FuseDisk&, const fs::path&)>& body) {
  const Scratch scratch;
  in_the_sandbox([&] {
    const fs::path folder = scratch.path();
    fs::create_directories(folder / "behind");
    fs::create_directories(folder / "data");
    FuseDisk disk(folder / "behind", folder / "data", folder / "log");
    disk.set({.flush_every = Nanos{0}});
    body(disk, folder / "data");
  });
}

Fd open_file(const fs::path& path) {
  return Fd(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
}
void write_text(const fs::path& path, const std::string& text, bool sync) {
  const Fd file = open_file(path);
  EXPECT_EQ(::pwrite(file.get(), text.data(), text.size(), 0), static_cast<ssize_t>(text.size()));
  if (sync) { EXPECT_EQ(::fdatasync(file.get()), 0); }
}
std::string read_text(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  std::ostringstream text;
  text << in.rdbuf();  // An iterator would throw if a file of /proc loses its process.
  return text.str();
}

// Until an fsync waits.
bool await_waiting(FuseDisk& disk) {
  const Deadline end = Clock::now() + std::chrono::seconds(20);
  while (disk.counts().waiting_fsyncs == 0)
    if (Clock::now() > end) return false;
  return true;
}

TEST(FuseDisk, IsRefusedWhereAnotherListenerWouldHideSyncCalls) {
  CLEW_NEEDS_FUSE();
  in_the_sandbox([] {
    std::array<int, 2> ends{};  // The listener stays open while it is in flight.
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends.data()), 0);
    ASSERT_TRUE(hand_over_sync_calls(ends[0]));
    EXPECT_NE(FuseDisk::why_not().find("sync() would save nothing"), std::string::npos);
  });
}

TEST(FuseDisk, KeepsWhatWasFsyncedAndLosesTheRest) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    write_text(data / "a", "one", true);
    write_text(data / "a", "two", false);
    write_text(data / "b", "new", false);
    EXPECT_EQ(read_text(data / "a"), "two");
    const DiskCounts lost = disk.lose(0, 1);
    EXPECT_EQ(lost.lost_pages, 2U);
    EXPECT_EQ(read_text(data / "a"), "one");
    EXPECT_FALSE(fs::exists(data / "b"));
  });
}

// Dropping them would race with writes, and leave old bytes in the cache.
TEST(FuseDisk, WritesAndOpensKeepCachedPagesUntilTheDiskChanges) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    write_text(data / "a", std::string(8192, 'x'), true);
    const Fd file = open_file(data / "a");
    void* page = ::mmap(nullptr, 4096, PROT_READ, MAP_SHARED, file.get(), 0);
    const auto is_cached = [&] {
      unsigned char state = 0;
      EXPECT_EQ(::mincore(page, 4096, &state), 0);
      return (state & 1U) != 0;
    };
    char byte = 0;
    EXPECT_EQ(::pread(file.get(), &byte, 1, 0), 1);
    EXPECT_EQ(::pwrite(file.get(), &byte, 1, 4096), 1);
    const Fd again = open_file(data / "a");
    EXPECT_TRUE(is_cached());
    disk.lose(0, 1);
    EXPECT_FALSE(is_cached());
    ::munmap(page, 4096);
  });
}

TEST(FuseDisk, TruncatesWhatIsOpenedToBeTruncatedAndALossBringsItBack) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    for (const int create : {0, O_CREAT}) {
      write_text(data / "a", "0123456789", true);
      const Fd file(::open((data / "a").c_str(), O_WRONLY | O_TRUNC | O_CLOEXEC | create, 0644));
      EXPECT_EQ(::write(file.get(), "ab", 2), 2);
      EXPECT_EQ(read_text(data / "a"), "ab");
      disk.lose(0, 1);
      EXPECT_EQ(read_text(data / "a"), "0123456789");
    }
  });
}

TEST(FuseDisk, UndoesRenamesThatNoFsyncKept) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    write_text(data / "a", "one", true);
    fs::rename(data / "a", data / "b");
    disk.lose(0, 1);
    EXPECT_EQ(read_text(data / "a"), "one");
    fs::rename(data / "a", data / "b");
    const Fd folder(::open(data.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    EXPECT_EQ(::fsync(folder.get()), 0);
    disk.lose(0, 1);
    EXPECT_FALSE(fs::exists(data / "a"));
    EXPECT_EQ(read_text(data / "b"), "one");
  });
}

TEST(FuseDisk, GivesTheErrorsThatItIsToldTo) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    write_text(data / "a", "one", true);
    const Fd file = open_file(data / "a");
    disk.set({.fsync_error = 1});
    EXPECT_EQ(::write(file.get(), "x", 1), 1);
    EXPECT_EQ(::fsync(file.get()), -1);
    EXPECT_EQ(errno, EIO);
    disk.set({.full = true});
    EXPECT_EQ(::pwrite(file.get(), "xxxx", 4, 100), -1);
    EXPECT_EQ(errno, ENOSPC);
    disk.set({.write_error = 1});
    EXPECT_EQ(::pwrite(file.get(), "x", 1, 0), -1);
    EXPECT_EQ(errno, EIO);
    disk.set({});
    EXPECT_EQ(::fsync(file.get()), 0);
    const DiskCounts counts = disk.counts();
    EXPECT_EQ(counts.errors, 2U);
    EXPECT_EQ(counts.refused, 1U);
  });
}

TEST(FuseDisk, ASlowFsyncOfOneDelaysNoOther) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    write_text(data / "a", "one", true);
    disk.set({.slow_fsync = milliseconds(1500)});
    const Deadline began = Clock::now();
    std::thread other([&] { write_text(data / "b", "two", true); });
    EXPECT_TRUE(await_waiting(disk));
    EXPECT_EQ(read_text(data / "a"), "one");
    EXPECT_EQ(disk.counts().waiting_fsyncs, 1U) << "it had to wait for the other";
    other.join();
    EXPECT_GE(Clock::now() - began, milliseconds(1500));
  });
}

// A server that begins to write and fsync `file`, over and over.
pid_t start_writer(const fs::path& file) {
  const pid_t child = ::fork();
  if (child != 0) return child;
  const Fd fd = open_file(file);
  while (::pwrite(fd.get(), "new", 3, 0) == 3 && ::fsync(fd.get()) == 0) {}
  ::_exit(1);
}

// False when it is not gone in time.
bool kill_and_reap(pid_t child, Nanos patience) {
  ::kill(child, SIGKILL);
  const Deadline end = Clock::now() + patience;
  int status = 0;
  while (::waitpid(child, &status, WNOHANG) == 0)
    if (Clock::now() > end) return false;
  return WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
}

TEST(FuseDisk, AServerThatIsKilledInASlowFsyncIsGoneAtOnceAndNothingWasKept) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    write_text(data / "a", "old", true);
    disk.set({.slow_fsync = std::chrono::seconds(60), .flush_every = Nanos{0}});
    const pid_t server = start_writer(data / "a");
    ASSERT_TRUE(await_waiting(disk));
    EXPECT_TRUE(kill_and_reap(server, std::chrono::seconds(20)));
    EXPECT_EQ(disk.lose(0, 1).lost_pages, 1U);
    EXPECT_EQ(read_text(data / "a"), "old");
  });
}

TEST(FuseDisk, AHangingFsyncReturnsWhenTheDiskIsSoundAgainAndKeepsWhatItWasAskedTo) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    write_text(data / "a", "old", true);
    disk.set({.hanging_fsync = true});
    std::atomic<bool> returned{false};
    std::jthread server([&] {
      write_text(data / "a", "new", true);
      returned = true;
    });
    ASSERT_TRUE(await_waiting(disk));
    std::this_thread::sleep_for(milliseconds(200));
    EXPECT_FALSE(returned);
    EXPECT_EQ(disk.counts().hung, 1U);
    disk.set({});
    server.join();
    disk.lose(0, 1);
    EXPECT_EQ(read_text(data / "a"), "new");
  });
}

TEST(FuseDisk, AServerThatIsKilledInAHangingFsyncIsGoneAtOnceAndNothingWasKept) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    write_text(data / "a", "old", true);
    disk.set({.hanging_fsync = true});
    const pid_t server = start_writer(data / "a");
    ASSERT_TRUE(await_waiting(disk));
    EXPECT_TRUE(kill_and_reap(server, std::chrono::seconds(20)));
    disk.lose(0, 1);
    EXPECT_EQ(read_text(data / "a"), "old");
  });
}

TEST(FuseDisk, AHeldFsyncSurvivesSignalsAndEndsWithTheHold) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    disk.hold_fsyncs(std::chrono::seconds(60));
    std::atomic<int> code{7};
    // Go's runtime sends itself signals all the time.
    struct sigaction quiet {};
    quiet.sa_handler = [](int) {};
    ::sigaction(SIGURG, &quiet, nullptr);
    std::jthread server([&] {
      const Fd fd = open_file(data / "a");
      EXPECT_EQ(::pwrite(fd.get(), "new", 3, 0), 3);
      code = ::fsync(fd.get());
    });
    ASSERT_TRUE(await_waiting(disk));
    for (int i = 0; i < 20; ++i) ::pthread_kill(server.native_handle(), SIGURG);
    disk.flush();  // It goes on meanwhile.
    EXPECT_EQ(disk.counts().waiting_fsyncs, 1U);
    EXPECT_EQ(code, 7);
    disk.hold_fsyncs(Nanos{0});
    server.join();
    EXPECT_EQ(code, 0);
    disk.lose(0, 1);
    EXPECT_EQ(read_text(data / "a"), "new");
  });
}

TEST(FuseDisk, TellsOfAnFsyncWhileItGoesOn) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    fs::create_directories(data / "wal");
    write_text(data / "wal" / "0", "old", true);
    std::vector<std::string> told;
    disk.watch_fsyncs([&](const std::string& path) {
      told.push_back(path);
      EXPECT_GT(disk.counts().unsynced_pages, 0U) << "it has not been done yet";
      EXPECT_EQ(disk.counts().waiting_fsyncs, 1U);
    });
    write_text(data / "wal" / "0", "new", true);
    disk.watch_fsyncs({});
    write_text(data / "b", "new", true);
    EXPECT_EQ(told, std::vector<std::string>{"wal/0"});
  });
}

TEST(FuseDisk, AFileWithoutANameIsReadWrittenAndSynced) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk&, const fs::path& data) {
    const Fd file = open_file(data / "a");
    fs::remove(data / "a");
    EXPECT_EQ(::pwrite(file.get(), "new", 3, 0), 3);
    EXPECT_EQ(::fsync(file.get()), 0);
    std::array<char, 3> bytes{};
    EXPECT_EQ(::pread(file.get(), bytes.data(), bytes.size(), 0), 3);
    EXPECT_EQ(std::string(bytes.data(), 3), "new");
  });
}

TEST(FuseDisk, WhoseServerIsGoneSaysSoEachTime) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path&) {
    ::kill(disk.pid(), SIGKILL);
    for (int i = 0; i < 2; ++i) {
      try {
        disk.counts();
        ADD_FAILURE() << "it answered";
      } catch (const EnvironmentError& e) {
        EXPECT_NE(std::string(e.what()).find("is gone: its server killed by SIGKILL"),
                  std::string::npos)
            << e.what();
      }
    }
  });
}

TEST(FuseDisk, MapsFilesIntoMemoryAndServesFallocate) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    const Fd file = open_file(data / "db");
    EXPECT_EQ(::fallocate(file.get(), 0, 0, 1 << 20), 0);
    EXPECT_EQ(::fsync(file.get()), 0);
    void* memory = ::mmap(nullptr, 1 << 20, PROT_READ, MAP_SHARED, file.get(), 0);
    ASSERT_NE(memory, MAP_FAILED);
    EXPECT_EQ(::pwrite(file.get(), "hello", 5, 8192), 5);
    EXPECT_EQ(std::string(static_cast<const char*>(memory) + 8192, 5), "hello");
    ::munmap(memory, 1 << 20);
    disk.lose(0, 1);
    EXPECT_EQ(fs::file_size(data / "db"), 1U << 20);
    EXPECT_EQ(read_text(data / "db"), std::string(1 << 20, '\0'));
  });
}

TEST(FuseDisk, ThatIsGoneIsToldAndNothingHangs) {
  CLEW_NEEDS_FUSE();
  const Scratch scratch;
  in_the_sandbox([&] {
    Lab lab(2, scratch.path(), {.lossy_disks = true});
    ASSERT_NE(lab.disk(lab.nodes()[0]), nullptr);
    lab.disk(lab.nodes()[0])->counts();
    // Its server is the only clew-disk that serves this node's folder.
    for (const auto& entry : fs::directory_iterator("/proc")) {
      const std::string command = read_text(entry.path() / "cmdline");
      if (command.find("clew-disk") != std::string::npos &&
          command.find(lab.data_dir(lab.nodes()[0]).string()) != std::string::npos)
        ::kill(std::stoi(entry.path().filename()), SIGKILL);
    }
    EXPECT_THROW(lab.disk(lab.nodes()[0])->counts(), EnvironmentError);
    EXPECT_NO_THROW(lab.disk(lab.nodes()[1])->counts());
  });
}

// bbolt would take its failed commit for done, and overwrite pages that the disk still needs.
TEST(FuseDisk, AFailedWriteDoesNotShowInAMemoryMap) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    const std::string page(4096, 'n');
    write_text(data / "db", std::string(page.size(), 'o'), true);
    const Fd file = open_file(data / "db");
    void* map = ::mmap(nullptr, page.size(), PROT_READ, MAP_SHARED, file.get(), 0);
    ASSERT_NE(map, MAP_FAILED);
    const auto first_byte = [map]() -> char { return *static_cast<volatile char*>(map); };
    EXPECT_EQ(first_byte(), 'o');
    disk.set({.write_error = 1});
    for (const std::size_t count : {page.size(), std::size_t{10}}) {
      EXPECT_EQ(::pwrite(file.get(), page.data(), count, 0), -1);
      EXPECT_EQ(first_byte(), 'o') << count;
    }
    ::munmap(map, page.size());
  });
}

// Else a restarted server appends behind a record that is on no disk.
TEST(FuseDisk, AFailedWriteDoesNotShowToTheNextReader) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    const std::string old(1 << 20, 'o'), record(10'000, 'n');
    write_text(data / "log", old, true);
    disk.set({.write_error = 1});
    for (const std::size_t count : {std::size_t{10}, std::size_t{4096}, record.size()})
      for (const off_t at : {0, 100, 4090}) {
        ASSERT_TRUE(read_text(data / "log") == old);
        EXPECT_EQ(::pwrite(open_file(data / "log").get(), record.data(), count, at), -1);
        ASSERT_TRUE(read_text(data / "log") == old) << count << " bytes at " << at;
      }
  });
}

TEST(FuseDisk, FstatWorksOnAFileThatWasRemovedOrReplaced) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& /*disk*/, const fs::path& data) {
    write_text(data / "db", "old", true);
    write_text(data / "snapshot", "a longer text", true);
    const Fd replaced = open_file(data / "db"), removed = open_file(data / "scratch");
    open_file(data / "db");  // Closing one descriptor leaves the other.
    fs::rename(data / "snapshot", data / "db");
    fs::remove(data / "scratch");
    for (const int fd : {replaced.get(), removed.get()}) {
      EXPECT_EQ(::pwrite(fd, "grown", 5, 0), 5);
      struct stat file {};
      EXPECT_EQ(::fstat(fd, &file), 0);
      EXPECT_EQ(file.st_size, 5);
      EXPECT_EQ(::ftruncate(fd, 4096), 0);
      EXPECT_EQ(::fsync(fd), 0);
    }
    EXPECT_EQ(read_text(data / "db"), "a longer text");
  });
}

std::string read_start(const Fd& file, std::size_t count) {
  std::string bytes(count, '?');
  EXPECT_EQ(::pread(file.get(), bytes.data(), count, 0), std::ssize(bytes));
  return bytes;
}

TEST(FuseDisk, HardLinksShareTheirBytesAndCountOnlyRealNames) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& /*disk*/, const fs::path& data) {
    write_text(data / "a", "old", true);
    fs::create_hard_link(data / "a", data / "b");
    const Fd other = open_file(data / "b");
    EXPECT_EQ(read_start(other, 3), "old");
    write_text(data / "a", "new", false);
    EXPECT_EQ(read_start(other, 3), "new");
    fs::remove(data / "a");
    EXPECT_EQ(fs::hard_link_count(data / "b"), 1U);
  });
}

TEST(FuseDisk, AFileOfOTmpfileGetsANameAndLosesWhatWasNotSynced) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    const Fd file(::open(data.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
    ASSERT_TRUE(file);
    EXPECT_EQ(::write(file.get(), "new", 3), 3);
    EXPECT_TRUE(fs::is_empty(data));
    write_text(data / "other", "x", true);
    const std::string link = "/proc/self/fd/" + std::to_string(file.get());
    ASSERT_EQ(::linkat(AT_FDCWD, link.c_str(), AT_FDCWD, (data / "a").c_str(), AT_SYMLINK_FOLLOW),
              0);
    EXPECT_EQ(read_text(data / "a"), "new");
    write_text(data / "other", "xx", true);
    disk.lose(0, 1);
    EXPECT_EQ(fs::file_size(data / "a"), 0U);
  });
}

TEST(FuseDisk, HasExtendedAttributesOrRecordsTheRefusal) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    const Fd file = open_file(data / "a");
    const fs::path behind = data.parent_path() / "behind";
    const bool can = ::setxattr(behind.c_str(), "user.a", "1", 1, 0) == 0;
    EXPECT_EQ(::fsetxattr(file.get(), "user.term", "7", 1, 0), can ? 0 : -1);
    EXPECT_EQ(disk.first_refusals().contains("extended attributes"), !can);
    char value = 0;
    ::fgetxattr(file.get(), "user.term", &value, 1);
    EXPECT_EQ(value, can ? '7' : '\0');
    EXPECT_EQ(::fsetxattr(file.get(), "unknown.name", "7", 1, 0), -1);
    EXPECT_TRUE(disk.first_refusals().contains("extended attributes"));
  });
}

// A page that is dropped while a write is on its way would be read again with its old bytes.
TEST(FuseDisk, ReadFaultsDropNoPageBesideAWriterButStillReachIt) {
  CLEW_NEEDS_FUSE();
  on_a_disk([](FuseDisk& disk, const fs::path& data) {
    write_text(data / "a", std::string(4096, 'x'), true);
    const Fd writer = open_file(data / "a");
    read_start(writer, 1);
    disk.set({.read_error = 1});
    EXPECT_EQ(read_start(open_file(data / "a"), 1), "x");
    EXPECT_EQ(::fsync(writer.get()), 0);
    char byte = 0;
    EXPECT_EQ(::pread(writer.get(), &byte, 1, 0), -1);
  });
}

}  // namespace
}  // namespace clew
