// A correct register whose server ends once, without a word, and is restarted.

#include <gtest/gtest.h>

#include <fstream>

#include "harness/lab/process_accounting.h"
#include "harness/lab/sandbox.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

constexpr const char* ending_server = R"toml(
[service]
command = ["python3", "-c", '''
import http.server, os, pathlib, socketserver, sys
os.chdir(sys.argv[1])
class Handler(http.server.BaseHTTPRequestHandler):
    writes = 0
    def do_GET(self):
        key = pathlib.Path(self.path[1:])
        body = key.read_bytes() if key.exists() else b""
        self.send_response(200 if body else 404)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
    def do_PUT(self):
        Handler.writes += self.path.startswith("/k")  # Of the load.
        if Handler.writes == 10 and not os.path.exists("ended"):
            os.mkdir("ended")
            exec(sys.argv[2])
        *old, new = self.rfile.read(int(self.headers["Content-Length"])).split()
        key = pathlib.Path(self.path[1:])
        if old and old[0] != (key.read_bytes() if key.exists() else b"null"):
            return self.send_error(409)
        key.write_bytes(new)
        self.do_GET()
    do_POST = do_PUT
socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer.request_queue_size = 128
socketserver.TCPServer((sys.argv[3], 8000), Handler).serve_forever()
''', "{data}", "{ending}", "{address}", "{lossy}"]
[promises]
lossy = "lost-writes"
[options]
lossy = { flag = "lossy", help = "it may lose writes" }
ending = { default = "pass", help = "what the server does at its tenth write" }
[client]
port = 8000
read = { request = "GET /{key}", absent = 404 }
write = { request = "PUT /{key}", body = "{value}" }
cas = { request = "POST /{key}", body = "{old} {new}", refused = 409 }
)toml";

class ServerExits : public ::testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = testing::missing_for_clusters(); !why.empty()) GTEST_SKIP() << why;
    std::ofstream(folder_.path() / "my.toml") << ending_server;
  }
  CommandResult run(std::vector<std::string> words) const {
    words.insert(words.begin(),
                 {"test", "my.toml", "-q", "--nodes=1", "--nemesis=none", "--time-limit=3"});
    return testing::clew(words, folder_.path());
  }

  TemporaryFolder folder_;
};

TEST_F(ServerExits, ACrashFailsTheRunAndItsLaterCheck) {
  for (const CommandResult& result : {run({"--ending=os.abort()", "--verbose"}),
                                      testing::clew({"check", "store/latest"}, folder_.path())}) {
    EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
    EXPECT_NE(result.out.find("A SERVER CRASHED"), std::string::npos) << result.out;
    EXPECT_EQ(result.out.find("crashes in all"), std::string::npos) << "it is counted once";
  }
}

TEST_F(ServerExits, FailFastStopsAtACrash) {
  const CommandResult result = run({"--ending=os.abort()", "--fail-fast"});
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.out.find("ended at the first violation"), std::string::npos) << result.out;
}

TEST_F(ServerExits, AWeakPromiseExcusesNoCrash) {
  const CommandResult result = run({"--ending=os.abort()", "--lossy", "--expect=promised"});
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
}

TEST_F(ServerExits, ACrashThatCannotBeRecordedIsNoPass) {
  const std::string runs = "pathlib.Path('" + folder_.path().string() + "').glob('store/*/2*')";
  const CommandResult result =
      run({"--ending=(next(" + runs + ") / 'exits.jsonl').mkdir(); os.abort()"});
  EXPECT_EQ(result.exit_code, 4) << result.out << result.err;
  EXPECT_NE(result.err.find("could not be recorded"), std::string::npos)
      << result.out << result.err;
}

TEST_F(ServerExits, APlainExitFailsTheRun) {
  const CommandResult result = run({"--ending=os._exit(3)"});
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.out.find("exited with 3"), std::string::npos) << result.out;
}

TEST_F(ServerExits, ARuntimeErrorFailsTheRunUnlessTheFileOptsOut) {
  const std::string ending =
      R"(--ending=os.write(2, b"panic: runtime error: index out of range [1]\n"); os._exit(2))";
  const CommandResult result = run({ending});
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.out.find("index out of range [1]'"), std::string::npos) << result.out;

  std::ofstream(folder_.path() / "my.toml")
      << "broken = []\nfacts.exits-by-design = ['exited with 2']" << ending_server;
  EXPECT_EQ(run({ending}).exit_code, 0);
}

TEST_F(ServerExits, OnlyTheFatalMessageMakesAnExitOneByDesign) {
  std::ofstream(folder_.path() / "my.toml")
      << "facts.exits-by-design = ['no donor']" << ending_server;
  const auto after = [&](const std::string& log) {
    return run({R"(--ending=os.write(2, b")" + log + R"(\n"); os._exit(3))"}).exit_code;
  };
  EXPECT_EQ(after(R"(fatal: no donor\ninfo: closing)"), 0);
  EXPECT_EQ(after(R"(no donor\nthe log has a gap)"), 1);
}

TEST_F(ServerExits, TheCrashOfAChildCountsThoughItsParentReapsIt) {
  if (run_in_sandbox({}, [] { return ProcessAccounting().is_on() ? 0 : 1; }) != 0)
    GTEST_SKIP() << "process accounting needs root";
  const CommandResult result = run({R"(--ending=os.system("kill -SEGV $$"))", "--json"});
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.out.find("a child process, sh, was killed by SIGSEGV"), std::string::npos)
      << result.out;
}

TEST_F(ServerExits, AFullStoreHidesNoViolation) {
  const std::string script =
      R"(mkdir store && mount -t tmpfs -o size=1m tmpfs store && "$0" test my.toml -q --nodes=1 )"
      R"(--nemesis=none --time-limit=3 "--ending=$1")";
  const std::string ending =
      R"(os.write(2, b"\nWARNING: DATA RACE\n"); os.write(2, b"x" * 2000000); sys.stderr = open("err", "w"))";
  const CommandResult result =
      run_command({"unshare", "-rm", "sh", "-c", script, CLEW_BINARY, ending},
                  Clock::now() + std::chrono::seconds(120), folder_.path());
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.err.find("No space left on device"), std::string::npos) << result.err;
}

TEST_F(ServerExits, OtherPanicsAreACoverageGap) {
  const CommandResult result = run({R"(--ending=os.write(2, b"panic: no peer\n"))", "--json"});
  EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
  EXPECT_NE(result.out.find("the server's own panics"), std::string::npos) << result.out;
}

}  // namespace
}  // namespace clew
