// A register store with a choice of storage bugs, in runs that never crash it.

#include <gtest/gtest.h>

#include <fstream>

#include "harness/checks/crash_states/crash_trial.h"
#include "harness/io/atomic_file.h"
#include "harness/node/disk/fuse_disk.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

constexpr const char* saving_server = R"toml(
[service]
command = ["python3", "-c", """
import http.server, json, os, socket, socketserver, sys, time
data, address, quirks = sys.argv[1:]
os.chdir(data)
if "writes-elsewhere" in quirks:
    open("../../../../../../starts", "a").write("x")
if "listens-first" in quirks:
    metrics = socket.create_server((address, 9000))
    time.sleep(0.3)
try:
    keys = json.load(open("state")) if os.path.exists("state") else dict()
except ValueError:
    if "repairs" in quirks:
        os.remove("state")
    if "asks-peer" in quirks:
        socket.socket(type=socket.SOCK_DGRAM).sendto(b"state?", ("10.88.0.254", 8000))
    sys.exit("the state is damaged")
def back_up():
    if "backup" in quirks:
        json.dump(keys, open("../backup", "w"))
def save():
    back_up()  # Also before, or a power loss could come while there is none.
    with open("new", "w") as file:
        json.dump(keys, file)
        file.flush()
        if "no-fsync" not in quirks:
            os.fsync(file.fileno())
    os.rename("new", "state")
    folder = os.open(".", os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)
    back_up()
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = keys.get(self.path, "").encode()
        self.send_response(200 if body else 404)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
    def do_PUT(self):
        *old, new = self.rfile.read(int(self.headers["Content-Length"])).decode().split()
        if old and old[0] != keys.get(self.path, "null"):
            return self.send_error(409)
        keys[self.path] = new
        save()
        self.do_GET()
    do_POST = do_PUT
socketserver.TCPServer.request_queue_size = 128
socketserver.TCPServer((address, 8000), Handler).serve_forever()
""", "{data}", "{address}", "{quirks}"]
[options]
quirks = { default = "none", help = "how the server differs from a correct one" }
[client]
port = 8000
read = { request = "GET /{key}", absent = 404 }
write = { request = "PUT /{key}", body = "{value}" }
cas = { request = "POST /{key}", body = "{old} {new}", refused = 409 }
)toml";

class CrashStates : public ::testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = testing::missing_for_clusters() + FuseDisk::why_not(); !why.empty())
      GTEST_SKIP() << why;
    std::ofstream(folder_.path() / "my.toml") << saving_server;
  }
  CommandResult run(const std::string& quirks, const std::string& seconds = "4") const {
    return testing::clew(
        {"test", "my.toml", "-q", "--nodes=1", "--nemesis=none", "--rate=50", "--fail-fast",
         "--crash-states=on", "--time-limit=" + seconds, "--quirks=" + quirks},
        folder_.path());
  }
  std::string stored(const std::string& file) const {
    return read_file(folder_.path() / "store/latest" / file);
  }
  void expect_pass_that_says(const std::string& quirks, const std::string& words) const {
    const CommandResult result = run(quirks);
    EXPECT_EQ(result.exit_code, 0) << result.out << result.err;
    EXPECT_NE(stored("results.json").find(words), std::string::npos)
        << stored("crash-states.jsonl");
  }

  TemporaryFolder folder_;
};

TEST_F(CrashStates, AnAtomicUpdatePasses) { expect_pass_that_says("none", "servers started from"); }

TEST_F(CrashStates, ARenameWithoutAnFsyncFailsTheRunAndItsLaterCheck) {
  for (const CommandResult& result :
       {run("no-fsync", "30"), testing::clew({"check", "store/latest"}, folder_.path())}) {
    EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
    EXPECT_NE(result.out.find("A SERVER CANNOT RESTART"), std::string::npos) << result.out;
    EXPECT_NE(result.out.find("the state is damaged"), std::string::npos) << result.out;
  }
  EXPECT_TRUE(stored("nodes/n1/crash-state/log").starts_with("the state is damaged"));
  EXPECT_ANY_THROW(parse_json(stored("nodes/n1/crash-state/data/state")));
  EXPECT_TRUE(exists(folder_.path() / "store/latest/nodes/n1/crash-state/data/state"));
}

TEST_F(CrashStates, AServerThatSleepsBeforeItsRecoveryHasNotStarted) {
  const CommandResult result = run("no-fsync,listens-first", "30");
  EXPECT_EQ(result.exit_code, 1) << result.out << result.err;
  EXPECT_NE(result.out.find("the state is damaged"), std::string::npos) << result.out;
}

TEST_F(CrashStates, AServerMayRepairItsFilesAndExit) {
  expect_pass_that_says("no-fsync,repairs", "servers started from");
}

TEST_F(CrashStates, AnExitAfterARequestToAPeerIsAGap) {
  expect_pass_that_says("no-fsync,asks-peer", "it may have needed another node");
}

TEST_F(CrashStates, AnExitOfAServerWithFilesElsewhereIsAGap) {
  expect_pass_that_says("no-fsync,backup", "it keeps backup outside its data folder");
}

TEST_F(CrashStates, ACopyCannotWriteOutsideItsFolder) {
  expect_pass_that_says("writes-elsewhere", "no isolated copy of a server started");
  EXPECT_EQ(read_file(folder_.path() / "starts"), "x");
}

TEST(CrashTrials, SkipTheDataOfAReplacedMemberAndCorruptedData) {
  FaultRecord fault{.fault = "membership", .kind = "replace"};
  fault.due = Nanos{10};
  EXPECT_FALSE(must_start_from("n2", Nanos{15}, {fault})) << "its target is not known yet";
  fault.applied = Nanos{11};
  fault.healed = Nanos{20};
  fault.hit = Value::object({{"nodes", Value::List{"n1"}}});
  EXPECT_TRUE(must_start_from("n2", Nanos{15}, {fault}));
  EXPECT_FALSE(must_start_from("n1", Nanos{5}, {fault})) << "its command has changed since";
  EXPECT_TRUE(must_start_from("n1", Nanos{25}, {fault}));
  fault.fault = "disk";
  fault.kind = "lying-fsync";
  EXPECT_TRUE(must_start_from("n1", Nanos{5}, {fault}));
  EXPECT_FALSE(must_start_from("n1", Nanos{25}, {fault}));
}

}  // namespace
}  // namespace clew
