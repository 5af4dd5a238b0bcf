// The example passes; each mistake that is planted in it is found, and told in one line.

#include "harness/systems/external/client_check.h"

#include <gtest/gtest.h>

#include <fstream>
#include <future>
#include <memory>
#include <thread>

#include "harness/io/atomic_file.h"
#include "harness/node/process.h"
#include "tests/support/small_store.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

struct Mistake {
  std::string right{}, wrong{};  // In the example's text.
  std::string found{};           // The beginning of a finding, as "where: problem".
};

// Written by the page of the protocol alone. The library sends a GET or PUT again when the
// connection ends before an answer: whoever uses it does not see that.
constexpr const char* perl_client = R"pl(
use strict; use HTTP::Tiny; use JSON::PP; $| = 1;
my $json = JSON::PP->new->allow_nonref;
my ($process, $http) = (-1);
print $json->encode({clew => 1, verbs => ["read", "write", "cas"]}), "\n";
while (my $line = <STDIN>) {
  my $op = $json->decode($line);
  my ($f, $value) = ($op->{f}, $op->{value});
  $http = HTTP::Tiny->new(timeout => $op->{timeout}) if $op->{process} != $process;
  $process = $op->{process};
  $value = {old => $value->[0], new => $value->[1]} if $f eq "cas";
  my $said = $http->request({read => "GET", write => "PUT", cas => "POST"}->{$f},
    "http://$ENV{CLEW_ADDRESS}/kv/$op->{key}", $f eq "read" ? {} : {content => $json->encode($value)});
  my %answer = (type => "info", error => "$said->{status} $said->{content}");
  %answer = (type => "ok", value => $f eq "read" ? $json->decode($said->{content})->{value} : undef)
    if $said->{status} == 200;
  %answer = (type => "ok", value => undef) if $said->{status} == 404 && $f eq "read";
  %answer = (type => "fail", error => "compare-failed") if $said->{status} == 409;
  print $json->encode({id => $op->{id}, %answer}), "\n";
}
)pl";

class ClientCheck : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!std::filesystem::exists("/usr/bin/python3"))
      GTEST_SKIP() << "python3 is missing: apt-get install python3";
    std::ofstream(folder_.path() / "store.py") << small_store;
    store_ = std::make_unique<Process>(
        SpawnOptions{.argv = {"/usr/bin/python3", "store.py", "127.0.0.1", "0"},
                     .env = {"PATH=/usr/bin"},
                     .log = folder_.path() / "port",
                     .cwd = folder_.path()});
    const Deadline end = Clock::now() + std::chrono::seconds(20);
    while (!(std::ifstream(folder_.path() / "port") >> port_) && left(end) > Nanos{0})
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    ASSERT_NE(port_, 0);
  }

  // The findings about the example with that mistake, a line each.
  std::string check(int number, const Mistake& mistake) const {
    const auto path = std::filesystem::path(CLEW_SOURCE_DIR) / "harness/systems/examples/client.py";
    std::string text = read_file(path);
    const std::size_t at = text.find(mistake.right);
    if (at == std::string::npos) return "the example has no '" + mistake.right + "'";
    text.replace(at, mistake.right.size(), mistake.wrong);
    const auto file = folder_.path() / ("client" + std::to_string(number) + ".py");
    std::ofstream(file) << text;
    const ClientReport report =
        check_client({.argv = {"/usr/bin/python3", file.string()}}, "127.0.0.1", port_);
    std::string lines;
    for (const ClientFinding& each : report.findings)
      lines += each.where + ": " + each.problem + "\n";
    return lines;
  }

  TemporaryFolder folder_;
  std::unique_ptr<Process> store_;
  std::uint16_t port_ = 0;
};

TEST_F(ClientCheck, FindsEachMistakeThatIsPlantedInTheExampleAndNoneWithoutOne) {
  const std::vector<Mistake> mistakes{
      {},
      {R"("info", "error": f"{type)", R"("fail", "error": f"{type)",
       "write, when the store does not respond: reported fail ("},
      {R"("value": said["value"])", R"("value": str(said["value"]))",
       "read of what was written: reported ok \""},
      {R"(+ op["timeout"])", "+ 60",
       "read, when the store does not respond: client /usr/bin/python3 "},
      {"answer = store.getresponse()",
       "try: answer = store.getresponse()\n"
       "    except OSError: store = None; return ask(method, path, body, deadline)",
       "write, when the store hangs up: sent the request "},
      {R"("error": "compare-failed")", R"("error": "no")",
       "cas of a value that is not there: reported fail 'no' instead of fail 'compare-failed'"},
      {"status, said = ask(", "print('asking')\n    status, said = ask(",
       "read, when nothing listens: client /usr/bin/python3 "},
      {"status, said = ask(", "print('x\\n' * 20000, file=sys.stderr)\n    status, said = ask(",
       "standard error: more than 256 KiB arrived"},
      {R"({"id": op["id"])", R"({"id": 1)", "read, when the store does not respond: client "},
      {R"("info", "error": f"{type)", R"("ok", "value": 7, "error": f"{type)",
       "read, when the store does not respond: reported ok, but there was no response"},
  };
  std::vector<std::future<std::string>> checks;
  for (std::size_t i = 0; i < mistakes.size(); ++i)
    checks.push_back(std::async(std::launch::async, [this, i, &mistakes] {
      return check(static_cast<int>(i), mistakes[i]);
    }));
  EXPECT_EQ(checks[0].get(), "");
  for (std::size_t i = 1; i < mistakes.size(); ++i)
    EXPECT_NE(("\n" + checks[i].get()).find("\n" + mistakes[i].found), std::string::npos)
        << mistakes[i].wrong;
}

// This client keeps the lists itself, and ignores the key that scopes them.
TEST_F(ClientCheck, PlaysListAppendAndNeverSendsItsStepsAsATxn) {
  std::ofstream(folder_.path() / "client.py") << R"py(
import json, sys
print(json.dumps({"clew": 1, "verbs": ["list-append", "txn"]}), flush=True)
items = []
for op in map(json.loads, sys.stdin):
    assert op["f"] == "list-append"
    response = {"type": "info"}
    if len(op["value"]) == 2:
        items.append(op["value"][0][2])
        response = {"type": "ok", "value": [op["value"][0], ["r", 1, items]]}
    print(json.dumps({"id": op["id"], **response}), flush=True)
)py";
  const ClientSample sample{.op = {.f = "txn", .value = parse_json(R"([["append",1,1]])")},
                            .verb = {.name = "txn", .shows = true, .changes = true}};
  const ClientReport report =
      check_client({.argv = {"/usr/bin/python3", "client.py"}, .folder = folder_.path()},
                   "127.0.0.1", port_, {sample});
  ASSERT_EQ(report.findings.size(), 1U);
  EXPECT_EQ(report.findings[0].where, "list-append with another key, which shares nothing");
}

TEST_F(ClientCheck, FindsThatALibraryOfPerlSendsWritesTwice) {
  if (run_command({"/usr/bin/env", "perl", "-MHTTP::Tiny", "-MJSON::PP", "-e", "1"},
                  Clock::now() + std::chrono::seconds(20))
          .exit_code != 0)
    GTEST_SKIP() << "perl is missing: apt-get install perl";
  std::ofstream(folder_.path() / "client.pl") << perl_client;
  const ClientReport report =
      check_client({.argv = {"perl", "client.pl"}, .folder = folder_.path()}, "127.0.0.1", port_);
  ASSERT_EQ(report.findings.size(), 1U);
  EXPECT_EQ(report.findings[0].where, "write, when the store hangs up");
  EXPECT_EQ(report.findings[0].problem,
            "sent the request 2 times: switch off the retries of the library");
}

}  // namespace
}  // namespace clew
