// clew as a user starts it, against machines behind SSH.

#include "harness/node/clock/arch.h"
#include "harness/node/disk/fuse_disk.h"
#include "tests/harness/ssh/site.h"

namespace clew {
namespace {

using namespace std::chrono_literals;
namespace fs = std::filesystem;

CommandResult run(const std::vector<std::string>& words) {
  return run_command(words, Clock::now() + 100s);
}

TEST_F(Ssh, EtcdIsTestedWithFaultsAndItsMachinesAreAsBefore) {
  in_the_sandbox([] {
    SshSite site(3);
    const std::vector<std::string> before = site.farm.state();
    const Nanos gap = wall_clock_gap();
    const CommandResult test = run(site.clew_test(
        {std::string("--nemesis=partition,kill,pause") + (clock_patch_known() ? ",clock" : ""),
         "--nemesis-interval=2s", "--time-limit=6"}));
    EXPECT_EQ(test.exit_code, 0) << test.err << test.out;
    EXPECT_NE(test.out.find("LINEARIZABLE"), std::string::npos) << test.out;
    EXPECT_GT(fs::file_size(site.folder / "store/latest/nodes/10.88.0.2/log"), 1000U);
    EXPECT_EQ(site.farm.changes_since(before), "");
    EXPECT_LT(std::chrono::abs(wall_clock_gap() - gap), 100ms);
  });
}

// Servers, clients, SSH and what is cut: all of it.
TEST_F(Ssh, MachinesWithIPv6AreTestedByIt) {
  in_the_sandbox([] {
    SshSite site(3);
    site.farm.speak_ipv6();
    const CommandResult test = run(site.clew_test(
        {"--nemesis=partition", "--nemesis-interval=2s", "--time-limit=6", "--username=helper"}));
    EXPECT_EQ(test.exit_code, 0) << test.err << test.out;
    EXPECT_NE(test.out.find("LINEARIZABLE"), std::string::npos) << test.out;
    std::ifstream log(site.folder / "store/latest/nodes/n2/log");
    const std::string text{std::istreambuf_iterator<char>(log), {}};
    EXPECT_NE(text.find("http://[fd58::1]:2380"), std::string::npos) << text;
    EXPECT_EQ(text.find("10.88."), std::string::npos) << text;
  });
}

// A victim that served a request would make the run unknown; see harness/run/survivors.h.
TEST_F(Ssh, NoOperationSucceedsOnADaemonDuringItsFaults) {
  if (const std::string why = FuseDisk::why_not(); !why.empty()) GTEST_SKIP() << why;
  in_the_sandbox([] {
    SshSite site(1);
    std::ofstream(site.folder / "daemon.py") << R"(
import http.server, os, signal, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        path = sys.argv[1] + self.path
        self.respond(200, open(path, "rb").read()) if os.path.exists(path) else self.respond(404)
    def do_PUT(self):
        with open(sys.argv[1] + "/new", "wb") as file:
            file.write(self.rfile.read(int(self.headers["Content-Length"])))
        os.rename(file.name, sys.argv[1] + self.path)
        os.sync()
        self.respond(200)
    def respond(self, status, body=b""):
        self.wfile.write(b"HTTP/1.0 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))
if os.fork():
    signal.pause()
os.setsid()
if not os.fork():
    http.server.HTTPServer(("", 8080), Handler).serve_forever()
)";
    std::ofstream(site.folder / "daemon.toml") << R"(
single-server = true
service.command = ["/usr/bin/python3", "{here}/daemon.py", "{data}"]
client.port = 8080
client.read = { request = "GET /{key}", value = "/value", absent = 404 }
client.write = { request = "PUT /{key}", body = '{"value": {value}}' }
)";
    std::ofstream(site.folder / "faults.toml") << R"(fault = [
  { fault = "pause", target = "all", at = "1s", lasts = "1s" },
  { fault = "kill", target = "all", at = "3s", lasts = "1s" },
  { fault = "power-loss", target = "all", at = "6s", lasts = "1s" }])";
    const CommandResult test = run(site.clew(
        {"test", site.folder / "daemon.toml", "--store=" + (site.folder / "store").string(),
         "--schedule=" + (site.folder / "faults.toml").string(), "--rate=40", "--time-limit=9"}));
    EXPECT_EQ(test.exit_code, 0) << test.err << test.out;
    EXPECT_NE(test.out.find("3 faults took effect"), std::string::npos) << test.out;
  });
}

TEST_F(Ssh, APasswordIsReadFromAFile) {
  in_the_sandbox([] {
    SshSite site(1, "PubkeyAuthentication no");
    const std::string file = site.folder / "password";
    std::ofstream(file) << SshdFarm::password << "\n";
    const std::vector<std::string> visit =
        site.clew({"doctor", "--username=plain", "--password-file=" + file});
    const CommandResult right = run(visit);
    EXPECT_EQ(right.exit_code, 0) << right.out << right.err;
    EXPECT_NE(right.out.find("as a plain user"), std::string::npos) << right.out;
    std::ofstream(file) << "Theseus";
    const CommandResult wrong = run(visit);
    EXPECT_EQ(wrong.exit_code, 4);
    EXPECT_NE(wrong.out.find("does not let plain in: neither a key nor the password fits"),
              std::string::npos)
        << wrong.out;
  });
}

TEST_F(Ssh, TheDoctorTellsWhatEachMachineAllows) {
  in_the_sandbox([] {
    SshSite site(2);
    const CommandResult root = run(site.clew({"doctor"}));
    EXPECT_EQ(root.exit_code, 0) << root.err;
    EXPECT_NE(root.out.find("yes  10.88.0.2: Linux"), std::string::npos) << root.out;
    EXPECT_NE(root.out.find(
                  "hold, kill, large-values, mark, membership, memory, packet, partition, pause"),
              std::string::npos)
        << root.out;
    const CommandResult plain = run(site.clew({"doctor", "--username=plain"}));
    EXPECT_NE(plain.out.find("without: connectivity, partition: nftables"), std::string::npos)
        << plain.out;
    const CommandResult test = run(site.clew_test({"--username=plain", "--nemesis=partition"}));
    EXPECT_EQ(test.exit_code, 4);
    EXPECT_NE(test.err.find("partition cannot be used here"), std::string::npos) << test.err;
    EXPECT_EQ(left_over(), "");
  });
}

}  // namespace
}  // namespace clew
