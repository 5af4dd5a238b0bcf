// Where servers come from, by real apt and pip, from a mirror on loopback.

#include "harness/systems/servers.h"

#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <thread>

#include "harness/error.h"
#include "harness/node/process.h"
#include "harness/systems/fetch/debian_package.h"
#include "tests/support/debian_package.h"
#include "tests/support/http_server.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;
using testing::HttpServer;
using testing::Peer;

std::string run(const std::vector<std::string>& argv, const fs::path& folder) {
  const CommandResult result = run_command(argv, Clock::now() + std::chrono::seconds(60), folder);
  EXPECT_EQ(result.exit_code, 0) << argv[0] << ": " << result.err;
  return result.out;
}

std::string read_whole(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

void write(const fs::path& file, const std::string& text) {
  fs::create_directories(file.parent_path());
  std::ofstream(file, std::ios::binary) << text;
}

std::string sha256_of(const fs::path& file) {
  return run({"/usr/bin/sha256sum", file.string()}, file.parent_path()).substr(0, 64);
}

// What is below a folder, over HTTP; of files that end as `cut` says only the first half.
class FileServer {
 public:
  explicit FileServer(fs::path root) : root_(std::move(root)) {}

  std::string url() const { return "http://127.0.0.1:" + std::to_string(server_.port()) + "/"; }
  void cut(const std::string& ending) {
    const std::lock_guard lock(mutex_);
    cut_ = ending;
  }
  int times_asked_for(const std::string& ending) const {
    int times = 0;
    for (const std::string& request : server_.requests())
      times += request.substr(0, request.find(" HTTP/")).ends_with(ending) ? 1 : 0;
    return times;
  }

 private:
  void answer(Peer& peer) {
    if (!peer.read_request()) return;
    const std::string request = server_.requests().back();
    // As a proxy, it has a folder for each host.
    const std::size_t from = request.find_first_not_of('/', request.find('/'));
    const std::string path = request.substr(from, request.find(' ', from) - from);
    const fs::path file =
        fs::is_directory(root_ / path) ? root_ / path / "index.html" : root_ / path;
    if (!fs::exists(file))
      return peer.send("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
    std::string body = read_whole(file);
    const std::string size = std::to_string(body.size());
    const std::lock_guard lock(mutex_);
    if (!cut_.empty() && path.ends_with(cut_)) body.resize(body.size() / 2);
    peer.send("HTTP/1.1 200 OK\r\nContent-Type: " +
              std::string(file.extension() == ".html" ? "text/html" : "application/octet-stream") +
              "\r\nContent-Length: " + size + "\r\nConnection: close\r\n\r\n" + body);
  }

  const fs::path root_;
  std::mutex mutex_;
  std::string cut_{};
  HttpServer server_{[this](Peer& peer) { answer(peer); }};
};

constexpr std::array<ServerSource, 2> toy_sources{{
    {.versions = "1.2.3", .package = "toy", .program = "usr/bin/toy", .suite = "newer"},
    {.versions = "1.3.0-2", .package = "toy", .program = "usr/bin/toy", .suite = "newest"},
}};
constexpr ServerTable toy{.system = "toy",
                          .label = "toy version ",
                          .oldest = "1.1",
                          .newest = "1.2",
                          .sources = toy_sources};

std::string error_of(const std::function<void()>& step) {
  try {
    step();
  } catch (const std::exception& e) { return e.what(); }
  return {};
}

// A mirror of Debian with one package in one suite.
class DebianMirror : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!fs::exists("/usr/bin/apt-get")) GTEST_SKIP() << "there is no apt here";
    make_package();
    make_lists(sha256_of(root() / "debian/pool/toy.deb"));
    write(root() / "sources.list", "deb " + server_.url() + "debian/ older main\n");
    write(root() / "apt.conf",
          "Dir::Etc::sourcelist \"" + (root() / "sources.list").string() +
              "\";\nDir::Etc::sourceparts \"/dev/null\";\nDir::State::lists \"" +
              (root() / "none").string() +
              "\";\nAcquire::AllowInsecureRepositories \"1\";\n"
              "APT::Get::AllowUnauthenticated \"1\";\nAcquire::Retries \"0\";\n"
              "Acquire::http::Proxy \"DIRECT\";\nAcquire::http::Proxy::archive.debian.org \"" +
              server_.url() + "\";\n");
    ::setenv("APT_CONFIG", (root() / "apt.conf").c_str(), 1);
  }
  void TearDown() override { ::unsetenv("APT_CONFIG"); }

  const fs::path& root() const { return folder_.path(); }
  fs::path cache() const { return root() / "cache"; }

  void make_package() const {
    const fs::path tree = root() / "tree";
    write(tree / "usr/bin/toy", "#!/bin/sh\necho toy version 1.2.3, a toy\n");
    fs::permissions(tree / "usr/bin/toy", fs::perms::owner_all);
    write(
        tree / "DEBIAN/control",
        "Package: toy\nVersion: 1.2.3-4\nArchitecture: all\nMaintainer: nobody <nobody@localhost>\n"
        "Description: toy\n");
    fs::create_directories(root() / "debian/pool");
    run({"/usr/bin/dpkg-deb", "--root-owner-group", "-b", tree.string(),
         (root() / "debian/pool/toy.deb").string()},
        root());
  }

  void make_lists(const std::string& sha256) const {
    std::string architecture = run({"/usr/bin/dpkg", "--print-architecture"}, root());
    architecture.pop_back();
    const fs::path suite = root() / "debian/dists/newer";
    const std::string packages = "main/binary-" + architecture + "/Packages";
    write(suite / packages,
          "Package: toy\nVersion: 1.2.3-4\nArchitecture: all\nFilename: pool/toy.deb\nSize: " +
              std::to_string(fs::file_size(root() / "debian/pool/toy.deb")) +
              "\nSHA256: " + sha256 + "\nDescription: toy\n");
    write(suite / "Release",
          "Origin: Debian\nLabel: Debian\nSuite: newer\nCodename: newer\n"
          "Date: Thu, 01 Jan 2026 00:00:00 UTC\nArchitectures: " +
              architecture + "\nComponents: main\nSHA256:\n " + sha256_of(suite / packages) + " " +
              std::to_string(fs::file_size(suite / packages)) + " " + packages + "\n");
  }

  std::unique_ptr<Servers> fetched_toy() const {
    auto servers = std::make_unique<Servers>(toy, "");
    servers->ask("1.2.3", nodes_);
    servers->prepare(cache());
    return servers;
  }

  const std::vector<std::string> nodes_{"n1", "n2", "n3"};
  TemporaryFolder folder_;
  FileServer server_{folder_.path()};
};

TEST_F(DebianMirror, APackageOfAnotherSuiteIsFetchedOnceAndThenTakenFromTheCache) {
  const auto servers = fetched_toy();
  EXPECT_EQ(servers->text(), "1.2.3");
  const Node n2{.id = 2, .name = "n2"};
  EXPECT_EQ(run({servers->program(n2).string()}, root()), "toy version 1.2.3, a toy\n");
  fs::remove_all(root() / "debian");  // As without a network.
  EXPECT_EQ(fetched_toy()->program(n2), servers->program(n2));
  EXPECT_EQ(server_.times_asked_for("toy.deb"), 1);
}

TEST_F(DebianMirror, AMachineWithoutPackageListsFetchesFromItsOwnSources) {
  write(root() / "sources.list", "deb " + server_.url() + "debian/ newer main\n");
  EXPECT_TRUE(fs::exists(fetch_debian_package("toy", cache()) / "usr/bin/toy"));
  EXPECT_FALSE(fs::exists(root() / "none")) << "the machine's own lists stay as they are";
}

TEST_F(DebianMirror, ARetiredReleaseComesFromTheArchive) {
  fs::create_directory(root() / "archive.debian.org");
  fs::rename(root() / "debian", root() / "archive.debian.org/debian");
  EXPECT_EQ(fetched_toy()->text(), "1.2.3");
}

TEST_F(DebianMirror, AnotherSourceStandsInForADefaultThatIsTooOld) {
  write(root() / "sources.list", "deb " + server_.url() + "debian/ newer main\n");
  write(cache() / "toy-2.0.0/toy",
        "#!/bin/sh\necho toy version 2.0.0\n");  // As if it had been fetched.
  fs::permissions(cache() / "toy-2.0.0/toy", fs::perms::owner_all);
  constexpr std::array<ServerSource, 2> sources{
      {{.package = "toy", .program = "usr/bin/toy"},
       {.kind = ServerSource::Kind::conda, .versions = "2.0.0", .program = "toy"}}};
  for (const auto& [oldest, expected] : {std::pair{"1.2", "1.2.3"}, {"2.0", "2.0.0"}}) {
    Servers servers({"toy", toy.label, oldest, "2.0", sources}, "");
    servers.prepare(cache());
    EXPECT_EQ(servers.text(), expected);
    EXPECT_EQ(servers.warnings().empty(), servers.text() == "1.2.3");
  }
}

TEST_F(DebianMirror, AnUnreachableSourceIsReportedInsteadOfAnUnknownPackage) {
  const std::string error = error_of([&] { fetch_debian_package("toy", cache()); });
  EXPECT_NE(error.find("404"), std::string::npos) << error;
}

TEST_F(DebianMirror, TwoRunsAtOnceFetchOnce) {
  {
    const std::jthread one([&] { fetched_toy(); });
    const std::jthread other([&] { fetched_toy(); });
  }
  EXPECT_EQ(server_.times_asked_for("toy.deb"), 1);
}

TEST_F(DebianMirror, APackageWithAnotherHashIsRefusedAndNothingIsKept) {
  make_lists(std::string(64, 'a'));
  const std::string error = error_of([&] { fetched_toy(); });
  EXPECT_NE(error.find("cannot fetch toy 1.2.3 (Debian newer: "), std::string::npos) << error;
  EXPECT_NE(error.find("Hash"), std::string::npos) << error;
  EXPECT_EQ(error.find('\n'), std::string::npos) << "one line";
  EXPECT_FALSE(fs::exists(cache() / "toy-1.2.3"));
  make_lists(sha256_of(root() / "debian/pool/toy.deb"));
  EXPECT_EQ(fetched_toy()->text(), "1.2.3") << "what was wrong is in nobody's way";
}

TEST_F(DebianMirror, ADownloadThatBreaksOffIsNeverTakenForTheWhole) {
  server_.cut("toy.deb");
  const std::string error = error_of([&] { fetched_toy(); });
  EXPECT_NE(error.find("cannot fetch toy 1.2.3"), std::string::npos) << error;
  EXPECT_FALSE(fs::exists(cache() / "toy-1.2.3"));
  server_.cut("");
  EXPECT_EQ(fetched_toy()->text(), "1.2.3");
}

TEST_F(DebianMirror, AVersionThatTheSuiteHasNoMoreIsToldWithTheOneThatItHas) {
  Servers servers(toy, "");
  servers.ask("1.3.1", nodes_);
  fs::copy(root() / "debian/dists/newer", root() / "debian/dists/newest",
           fs::copy_options::recursive);
  const std::string error = error_of([&] { servers.prepare(cache()); });
  EXPECT_NE(error.find("it has 1.2.3 now"), std::string::npos) << error;
}

TEST(Fetched, WhatAKilledRunLeftIsGoneOnFromAndNotTakenForTheWhole) {
  const TemporaryFolder folder;
  write(folder.path() / ".thing.part/half", "1");
  bool saw_half = false;
  const fs::path ready = fetched(folder.path(), {.name = "thing",
                                                 .what = "a thing",
                                                 .patience = std::chrono::seconds(10),
                                                 .fill = [&](const fs::path& aside, Deadline) {
                                                   saw_half = fs::exists(aside / "half");
                                                   write(aside / "whole/thing", "12");
                                                   return aside / "whole";
                                                 }});
  EXPECT_TRUE(saw_half);
  EXPECT_EQ(read_whole(ready / "thing"), "12");
  EXPECT_FALSE(fs::exists(folder.path() / ".thing.part"));
}

TEST(Fetched, WhoWaitsTooLongForAnotherRunSaysSo) {
  const TemporaryFolder folder;
  const Fetch slow{
      .name = "thing",
      .what = "a thing",
      .patience = std::chrono::seconds(10),
      .fill = [&](const fs::path& aside, Deadline) {
        const std::string error = error_of([&] {
          fetched(folder.path(), {.name = "thing",
                                  .what = "a thing",
                                  .patience = std::chrono::milliseconds(150),
                                  .fill = {}});
        });
        EXPECT_NE(error.find("another clew has been fetching a thing"), std::string::npos) << error;
        fs::create_directories(aside / "whole");
        return aside / "whole";
      }};
  fetched(folder.path(), slow);
}

// An index of PyPI with one wheel.
class WheelIndex : public ::testing::Test {
 protected:
  void SetUp() override {
    if (run_command({"/usr/bin/env", "python3", "-m", "pip", "--version"},
                    Clock::now() + std::chrono::seconds(30))
            .exit_code != 0)
      GTEST_SKIP() << "there is no pip here";
    const std::string name = "toy-1.2.3-py3-none-any.whl";
    write(root() / "toy/toy", "#!/bin/sh\necho toy version 1.2.3\n");
    write(root() / "toy-1.2.3.dist-info/METADATA",
          "Metadata-Version: 2.1\nName: toy\nVersion: 1.2.3\n");
    write(root() / "toy-1.2.3.dist-info/WHEEL",
          "Wheel-Version: 1.0\nGenerator: test\nRoot-Is-Purelib: true\nTag: py3-none-any\n");
    write(root() / "toy-1.2.3.dist-info/RECORD", "");
    run({"/usr/bin/env", "python3", "-m", "zipfile", "-c", name, "toy", "toy-1.2.3.dist-info"},
        root());
    write(root() / "simple/toy/index.html", "<a href=\"/" + name + "\">" + name + "</a>\n");
    sha256_ = sha256_of(root() / name);
    ::setenv("PIP_INDEX_URL", (server_.url() + "simple/").c_str(), 1);
    ::setenv("PIP_NO_CACHE_DIR", "1", 1);
  }
  void TearDown() override {
    ::unsetenv("PIP_INDEX_URL");
    ::unsetenv("PIP_NO_CACHE_DIR");
  }

  const fs::path& root() const { return folder_.path(); }

  std::string fetch(const std::string& sha256) const {
    const std::array<ServerSource, 1> sources{{{.kind = ServerSource::Kind::wheel,
                                                .versions = "1.2.3",
                                                .package = "toy",
                                                .program = "toy/toy",
                                                .sha256 = sha256}}};
    Servers servers({.system = "toy", .label = "toy version ", .sources = sources}, "");
    servers.ask("1.2.3", std::vector<std::string>{"n1"});
    servers.prepare(root() / "cache");
    return servers.text();
  }

  TemporaryFolder folder_;
  FileServer server_{folder_.path()};
  std::string sha256_{};
};

TEST_F(WheelIndex, AServerInAWheelIsTakenOnlyWithTheRightHash) {
  const std::string error = error_of([&] { fetch(std::string(64, 'a')); });
  EXPECT_NE(error.find("DO NOT MATCH THE HASHES"), std::string::npos) << error;
  EXPECT_EQ(fetch(sha256_), "1.2.3");
}

TEST_F(WheelIndex, AWheelMayHaveAHashForEachProcessor) {
  EXPECT_EQ(fetch(std::string(64, 'a') + " " + sha256_), "1.2.3");
}

TEST(ServerEnvironment, IsSetWhenTheVersionIsAsked) {
  const TemporaryFolder folder;
  const fs::path program = folder.path() / "arch=other";
  write(program, "#!/bin/sh\n[ \"$TOY_ARCH $1\" = 'any --version' ] && echo toy version 1.2.3\n");
  fs::permissions(program, fs::perms::owner_all);
  constexpr std::array<std::string_view, 1> environment{"TOY_ARCH=any"};
  Servers servers({.system = "toy", .label = "toy version ", .environment = environment}, program);
  servers.prepare(folder.path());
  EXPECT_EQ(servers.text(), "1.2.3");
}

class Asked : public ::testing::Test {
 protected:
  std::string error(const std::string& versions, const std::string& bin = "") {
    return error_of([&] { Servers(toy, bin).ask(versions, nodes_); });
  }
  const std::vector<std::string> nodes_{"n1", "n2", "n3"};
};

TEST_F(Asked, AnUnknownVersionIsToldWithThoseThatThereAre) {
  EXPECT_EQ(error("1.2.4"), "there is no toy '1.2.4' to be had; known: 1.2.3, 1.3.0, 1.3.1, 1.3.2");
}

TEST_F(Asked, AVersionAndAProgramOfOnesOwnExcludeEachOther) {
  EXPECT_EQ(error("1.2.3", "./toy"),
            "--bin ./toy and toy@1.2.3 both name the server; give one of them");
}

TEST_F(Asked, NodesThatAreNotThereAndMissingVersionsAreTold) {
  EXPECT_NE(error("n4=1.2.3").find("unknown node 'n4'"), std::string::npos) << error("n4=1.2.3");
  EXPECT_NE(error("").find("a version is missing"), std::string::npos) << error("");
  EXPECT_NE(error("1.2.3..").find("a version is missing"), std::string::npos) << error("1.2.3..");
  EXPECT_NE(error("n1=1.2.3,n1=1.3.0").find("two versions for n1"), std::string::npos);
}

TEST_F(Asked, VersionsAreInTheOrderOfTheirNumbers) {
  EXPECT_TRUE(older("3.4.23", "3.5.1"));
  EXPECT_TRUE(older("3.9.0", "3.10.0"));
  EXPECT_FALSE(older("3.5.1", "3.5.1"));
  std::vector<std::string> known;
  for (const ServerVersion& each : known_versions(toy)) known.push_back(each.version);
  EXPECT_EQ(known, (std::vector<std::string>{"1.2.3", "1.3.0", "1.3.1", "1.3.2"}));
}

TEST_F(Asked, AProgramOfOnesOwnThatIsNewerThanWhatWasTriedIsAWarningAndAnOlderOneIsRefused) {
  const TemporaryFolder folder;
  const auto prepared = [&](const std::string& version) {
    write(folder.path() / "toy", "#!/bin/sh\necho toy version " + version + "\n");
    fs::permissions(folder.path() / "toy", fs::perms::owner_all);
    Servers servers(toy, (folder.path() / "toy").string());
    servers.prepare(folder.path());
    return servers.warnings();
  };
  EXPECT_TRUE(prepared("1.2.9").empty());
  EXPECT_EQ(prepared("2.0.0"), std::vector<std::string>{
                                   "toy 2.0.0 is newer than what clew was tried with, 1.1 to 1.2"});
  EXPECT_NE(error_of([&] { prepared("1.0.7"); }).find("toy 1.0.7 is not supported"),
            std::string::npos);
}

}  // namespace
}  // namespace clew
