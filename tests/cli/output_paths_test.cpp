// Output paths that are not plain regular files. Devices and FIFOs are made in a temporary folder.

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <thread>

#include "harness/cli/output.h"
#include "harness/cli/status/ci.h"
#include "harness/io/atomic_file.h"
#include "harness/util/fd.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

class OutputPaths : public ::testing::Test {
 protected:
  OutputPaths() {
    fs::create_directories(at("job/run"));
    // A stale read, so that there is a counterexample to draw.
    std::ofstream(at("job/run/history.jsonl"))
        << R"({"index":0,"time":1,"process":0,"type":"invoke","f":"write","key":"k","value":1}
{"index":1,"time":2,"process":0,"type":"ok","f":"write","key":"k","value":1}
{"index":2,"time":3,"process":1,"type":"invoke","f":"read","key":"k","value":null}
{"index":3,"time":4,"process":1,"type":"ok","f":"read","key":"k","value":null}
)";
  }
  fs::path at(const std::string& name) const { return folder_.path() / name; }
  // In the script, `clew` is the built program.
  CommandResult bash(const std::string& script) const {
    return run_command({"bash", "-c", "clew() { \"$0\" \"$@\"; }; " + script, CLEW_BINARY},
                       Clock::now() + std::chrono::seconds(100), folder_.path());
  }
  std::string error_of(const std::string& name, const std::string& text,
                       const OutputTimeouts& timeouts = {}) const {
    try {
      write_named_file(at(name), text, timeouts);
    } catch (const EnvironmentError& e) { return e.what(); }
    return "none";
  }

  TemporaryFolder folder_;
};

struct Writer {
  const char* name;
  const char* command;  // The path follows.
  int exit_code;
};

// Each option that takes an output path.
class OutputOption : public OutputPaths, public ::testing::WithParamInterface<Writer> {
 protected:
  void SetUp() override {
    expect_written("plain");
    expected_ = read_file(at("plain"));
    ASSERT_FALSE(expected_.empty());
  }
  static std::string command(const std::string& path) {
    return std::string("clew ") + GetParam().command + " " + path;
  }
  void expect_written(const std::string& path) const {
    const CommandResult result = bash(command(path));
    EXPECT_EQ(result.exit_code, GetParam().exit_code) << result.err;
    EXPECT_EQ(result.err.find("cannot write"), std::string::npos) << result.err;
  }
  void expect_one_line(const std::string& path, const std::string& why) const {
    const CommandResult result = bash(command(path) + " -q");
    EXPECT_EQ(result.exit_code, GetParam().exit_code == 1 ? 1 : 4);  // A violation is not hidden.
    EXPECT_TRUE(result.err.starts_with("clew: cannot write " + path + ": " + why)) << result.err;
    EXPECT_EQ(std::ranges::count(result.err, '\n'), 1) << result.err;
  }
  std::string expected_;
};

TEST_P(OutputOption, WritesIntoADevice) {
  if (::mknod(at("null").c_str(), S_IFCHR | 0666, makedev(1, 3)) != 0 ||
      ::mknod(at("full").c_str(), S_IFCHR | 0666, makedev(1, 7)) != 0 ||
      !Fd(::open(at("null").c_str(), O_WRONLY | O_CLOEXEC)))
    GTEST_SKIP() << "device nodes cannot be made or opened in the temporary folder";
  fs::create_symlink("null", at("link"));
  expect_written("null");
  expect_written("link");
  expect_one_line("full", "write(): ENOSPC");
  EXPECT_TRUE(fs::is_character_file(at("null")));
  EXPECT_TRUE(fs::is_character_file(at("full")));
  EXPECT_TRUE(fs::is_symlink(at("link")));
}

TEST_P(OutputOption, WritesIntoAFifoAndAProcessSubstitution) {
  ASSERT_EQ(::mkfifo(at("fifo").c_str(), 0600), 0);
  const Fd reader(::open(at("fifo").c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  expect_written("fifo");
  EXPECT_TRUE(fs::is_fifo(at("fifo")));
  std::string got(expected_.size() + 1, '\0');
  got.resize(
      static_cast<std::size_t>(std::max<ssize_t>(0, ::read(reader.get(), got.data(), got.size()))));
  EXPECT_EQ(got, expected_);
  bash(command(">(cat >substituted)") + "; wait $!");
  EXPECT_EQ(read_file(at("substituted")), expected_);
}

// As /dev/stdout is a link to /proc/self/fd/1.
TEST_P(OutputOption, WritesIntoAnOpenDescriptorAtItsOffset) {
  fs::create_symlink("/proc/self/fd/7", at("descriptor"));
  bash("{ echo before >&7; " + command("descriptor") + "; echo after >&7; } 7>log");
  EXPECT_EQ(read_file(at("log")), "before\n" + expected_ + "after\n");
  EXPECT_TRUE(fs::is_symlink(at("descriptor")));
}

TEST_P(OutputOption, FollowsSymlinksAndReplacesTheFileWithItsMode) {
  fs::create_directory(at("sub"));
  fs::create_symlink("sub/second", at("first"));
  fs::create_symlink("target", at("sub/second"));
  expect_written("first");  // It dangles.
  EXPECT_EQ(read_file(at("sub/target")), expected_);
  std::ofstream(at("sub/target")) << "old";
  fs::permissions(at("sub/target"), fs::perms{0660});
  fs::create_hard_link(at("sub/target"), at("old"));
  expect_written("first");
  EXPECT_EQ(read_file(at("sub/target")), expected_);
  EXPECT_EQ(fs::status(at("sub/target")).permissions(), fs::perms{0660});
  EXPECT_EQ(read_file(at("old")), "old") << "it was overwritten in place";
  EXPECT_TRUE(fs::is_symlink(at("first")) && fs::is_symlink(at("sub/second")));
}

TEST_P(OutputOption, ReportsAnUnusablePathInOneLine) {
  fs::create_symlink("loop", at("loop"));
  expect_one_line("job", "it is a directory");
  expect_one_line("missing/file", "there is no directory missing");
  expect_one_line("loop", "stat(): ELOOP");
}

INSTANTIATE_TEST_SUITE_P(
    Of, OutputOption,
    ::testing::Values(Writer{"Convert", "convert job/run/history.jsonl --to edn -o", 0},
                      Writer{"Export", "export job/run --to csv -o", 0},
                      Writer{"Bundle", "export job/run --to bundle -o", 0},
                      Writer{"Certificate", "check job/run/history.jsonl --certificate", 1},
                      Writer{"Svg", "check job/run/history.jsonl --svg", 1}),
    [](const auto& about) { return about.param.name; });

TEST_F(OutputPaths, AFifoThatIsNotReadTimesOut) {
  ASSERT_EQ(::mkfifo(at("fifo").c_str(), 0600), 0);
  const OutputTimeouts brief{std::chrono::milliseconds(30), std::chrono::milliseconds(30)};
  EXPECT_NE(error_of("fifo", "x", brief).find("no process opened this FIFO"), std::string::npos);
  const Fd reader(::open(at("fifo").c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  EXPECT_NE(error_of("fifo", std::string(4 << 20, 'x'), brief).find("nothing was read"),
            std::string::npos);
}

TEST_F(OutputPaths, AReaderMayComeLateAndOneThatLeavesRaisesNoSignal) {
  ASSERT_EQ(::mkfifo(at("fifo").c_str(), 0600), 0);
  const std::string text(4 << 20, 'x');
  const OutputTimeouts patient{.open = std::chrono::minutes(2)};
  {
    const std::jthread reader([&] { bash("cat fifo >copy"); });
    EXPECT_EQ(error_of("fifo", text, patient), "none");
  }
  EXPECT_EQ(fs::file_size(at("copy")), text.size());
  const std::jthread reader([&] { bash("head -c 1 fifo"); });
  EXPECT_NE(error_of("fifo", text, patient).find("its reader closed it"), std::string::npos);
}

TEST_F(OutputPaths, AFileInARunFolderIsReplacedAndNoSymlinkIsFollowed) {
  std::ofstream(at("victim")) << "untouched";
  const fs::path report = at("job/run/results.json");
  fs::create_symlink(at("victim"), report);
  fs::create_symlink(at("victim"), report.string() + ".tmp" + std::to_string(::getpid()));
  write_file_atomically(report, "new");
  EXPECT_EQ(read_file(at("victim")), "untouched");
  EXPECT_FALSE(fs::is_symlink(report));
  EXPECT_EQ(read_file(report), "new");
}

TEST_F(OutputPaths, ASymlinkAtANameThatClewChoseIsNotFollowed) {
  std::ofstream(at("victim")) << "untouched";
  for (const char* name : {"job-run.tar.gz", "my.toml"}) fs::create_symlink("victim", at(name));
  EXPECT_EQ(bash("clew export job/run --to bundle").exit_code, 4);
  EXPECT_EQ(bash("clew new my").exit_code, 254);
  EXPECT_EQ(read_file(at("victim")), "untouched");
}

TEST_F(OutputPaths, ABundleInsideItsRunFolderDoesNotContainItself) {
  EXPECT_EQ(
      bash("clew export job/run --to bundle -o job/run/x.tgz >log; tar tzf job/run/x.tgz").out,
      "run/history.jsonl\n");
}

TEST_F(OutputPaths, TheStepSummaryMayBeAFifo) {
  ASSERT_EQ(::mkfifo(at("fifo").c_str(), 0600), 0);
  const Fd reader(::open(at("fifo").c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  std::ofstream(at("summary.md")) << "x";
  ::setenv("GITHUB_STEP_SUMMARY", at("fifo").c_str(), 1);
  Ci("github").summary(at("summary.md"), false);
  // More than a pipe holds, for a reader that leaves.
  std::ofstream(at("summary.md")) << std::string(900'000, 'y');
  std::string got(2, '\0');
  EXPECT_EQ(::read(reader.get(), got.data(), got.size()), 2);
  EXPECT_EQ(got, "x\n");
  ASSERT_EQ(::mkfifo(at("second").c_str(), 0600), 0);
  ::setenv("GITHUB_STEP_SUMMARY", at("second").c_str(), 1);
  const std::jthread leaving([&] { bash("head -c 1 second"); });
  ::testing::internal::CaptureStderr();
  Ci("github").summary(at("summary.md"), false);
  EXPECT_NE(::testing::internal::GetCapturedStderr().find("warning: cannot append"),
            std::string::npos);
  ::unsetenv("GITHUB_STEP_SUMMARY");
}

}  // namespace
}  // namespace clew
