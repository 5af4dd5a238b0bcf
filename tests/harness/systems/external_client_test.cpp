#include "harness/systems/external/external_client.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <fstream>
#include <sstream>
#include <thread>

#include "harness/error.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using namespace std::chrono_literals;

// Answers each operation with what `says` prints; $id is the operation's. In sh, whose `read` takes
// a line and no more.
constexpr const char* frame = R"sh(
echo '{"clew":1,"verbs":["read","write"]}'
while read -r line; do
  id=${line#*:}; id=${id%%,*}
  ANSWER
done
)sh";

ClientCommand program(const std::string& script) {
  static const TemporaryFolder folders;
  static int number = 0;
  const std::filesystem::path folder = folders.path() / std::to_string(++number);
  std::filesystem::create_directory(folder);
  std::ofstream(folder / "client") << script;
  return {.argv = {"sh", "client"}, .folder = folder, .node = "n1"};
}

ClientCommand answering(const std::string& answer) {
  std::string script = frame;
  return program(script.replace(script.find("ANSWER"), 6, answer));
}

Completion ask(Client& client, Nanos patience = 5s) {
  return client.invoke({.f = "read", .key = "k"}, Clock::now() + patience);
}

std::string told(const std::string& answer, Nanos patience = 5s) {
  ExternalClients clients;
  const auto client = clients.connect(answering(answer));
  const Completion completion = ask(*client, patience);
  EXPECT_EQ(completion.kind, Kind::info);
  return completion.error;
}

std::string refused(const std::string& script, Nanos patience = 5s) {
  try {
    verbs_of(program(script), patience);
  } catch (const EnvironmentError& e) { return e.what(); }
  return "nothing was wrong";
}

constexpr const char* ok = R"(echo "{\"id\":$id,\"type\":\"ok\",\"value\":$$}")";

TEST(ExternalClient, SaysWhatItUnderstands) {
  EXPECT_EQ(verbs_of(answering(ok)), (std::vector<std::string>{"read", "write"}));
}

TEST(ExternalClient, AnswersOkFailAndInfo) {
  ExternalClients clients;
  const auto client = clients.connect(answering(ok));
  EXPECT_EQ(ask(*client).kind, Kind::ok);
  EXPECT_TRUE(ask(*client).value.is_int());
  const Completion written =
      client->invoke({.f = "write", .key = "k", .value = 7}, Clock::now() + 5s);
  EXPECT_EQ(written.kind, Kind::ok);
  EXPECT_TRUE(written.value.is_nil()) << "what was written is known";
  const auto failing = clients.connect(
      answering(R"(echo "{\"id\":$id,\"type\":\"fail\",\"error\":\"no leader\"}")"));
  EXPECT_EQ(ask(*failing).kind, Kind::fail);
  EXPECT_EQ(ask(*failing).error, "no leader");
}

TEST(ExternalClient, ReportsARevisionIfTheResponseHasOne) {
  ExternalClients clients;
  EXPECT_EQ(ask(*clients.connect(answering(ok))).revision, 0);
  const auto client = clients.connect(
      answering(R"(echo "{\"id\":$id,\"type\":\"ok\",\"value\":1,\"revision\":7}")"));
  EXPECT_EQ(ask(*client).revision, 7);
}

TEST(ExternalClient, TheProgramStaysAliveAfterAnInfo) {
  ExternalClients clients;
  const ClientCommand command = answering(
      R"([ $id = 1 ] && type=info || type=ok; echo "{\"id\":$id,\"type\":\"$type\",\"value\":$id}")");
  EXPECT_EQ(ask(*clients.connect(command)).kind, Kind::info);
  EXPECT_EQ(ask(*clients.connect(command)).value, Value(2)) << "a new process would say 1";
}

TEST(ExternalClient, ALateAnswerIsNotTakenForTheNextOperations) {
  ExternalClients clients;
  const ClientCommand command =
      answering(R"([ $id = 1 ] && sleep 0.3; echo "{\"id\":$id,\"type\":\"ok\",\"value\":$id}")");
  EXPECT_EQ(ask(*clients.connect(command), 100ms).kind, Kind::info);
  EXPECT_EQ(ask(*clients.connect(command)).value, Value(2));
}

TEST(ExternalClient, SaysInOneLineWhatIsWrongWithAnAnswer) {
  EXPECT_EQ(told("echo hello"),
            "client sh client printed 'hello', which is not a response; log to standard error; it "
            "was replaced");
  EXPECT_EQ(told(R"(echo '{"id":9,"type":"ok","value":1}')"),
            "client sh client responded with id 9 to request id 1; it was replaced");
  EXPECT_EQ(
      told(R"(echo '{"id":1,"type":"ok"}')"),
      "client sh client printed '{\"id\":1,\"type\":\"ok\"}': ok without a \"value\"; null says "
      "that there is none; it was replaced");
  EXPECT_EQ(told("sleep 60", 200ms), "client sh client did not respond within 200 ms");
  EXPECT_EQ(told("echo bad news >&2; exit 3"),
            "client sh client exited with 3: bad news; it was replaced");
  EXPECT_EQ(told("exec >&-; sleep 60"),
            "client sh client closed its standard output; it was replaced");
}

TEST(ExternalClient, SaysInOneLineWhyItIsNone) {
  const std::string wanted = "; its first line must be like {\"clew\":1,\"verbs\":[\"read\"]}";
  EXPECT_EQ(refused("exit 1"), "client sh client exited with 1");
  EXPECT_EQ(refused("echo hello; sleep 60"), "client sh client printed 'hello'" + wanted);
  EXPECT_EQ(refused("sleep 60", 200ms), "client sh client printed no line within 200 ms" + wanted);
  EXPECT_EQ(refused(R"(echo '{"clew":2,"verbs":["read"]}'; sleep 60)"),
            "client sh client uses version 2 of the protocol, and clew 1");
  EXPECT_EQ(
      refused("sleep 60 & exit 0"),
      "client sh client exited with 0; what it started still has its output: it must stay one "
      "process");
}

// Gone, or dead and not collected by whoever has to.
bool is_over(pid_t pid) {
  std::string line;
  std::getline(std::ifstream("/proc/" + std::to_string(pid) + "/stat"), line);
  const std::size_t name_end = line.rfind(')');
  return name_end == std::string::npos || line.at(name_end + 2) == 'Z';
}
bool await_end(pid_t pid) {
  const Deadline end = Clock::now() + 20s;
  while (!is_over(pid) && left(end) > Nanos{0}) std::this_thread::sleep_for(1ms);
  return is_over(pid);
}

TEST(ExternalClient, AProgramThatEndedBetweenTwoOperationsIsReplacedAndNothingIsLost) {
  ExternalClients clients;
  const auto client = clients.connect(answering(std::string(ok) + "; exit"));
  const Completion first = ask(*client);
  ASSERT_EQ(first.kind, Kind::ok);
  ASSERT_TRUE(await_end(static_cast<pid_t>(first.value.as_int())));
  const Completion second = ask(*client);
  ASSERT_EQ(second.kind, Kind::ok) << second.error;
  EXPECT_NE(first.value, second.value) << "it tells its process number";
}

TEST(ExternalClient, WhatItComplainsIsKeptWithinBoundsAndDoesNotStopIt) {
  const TemporaryFolder folder;
  ExternalClients clients;
  ClientCommand command = answering("yes complaint | head -n 100000 >&2; " + std::string(ok));
  command.log = folder.path() / "log";
  EXPECT_EQ(ask(*clients.connect(command), 60s).kind, Kind::ok);
  std::stringstream log;
  log << std::ifstream(command.log).rdbuf();
  EXPECT_GT(log.str().size(), ClientLog::most_of_one);
  EXPECT_LT(log.str().size(), ClientLog::most_of_one + 1000);
  EXPECT_NE(log.str().find(": (more is not kept)\n"), std::string::npos);
}

TEST(ExternalClient, IsToldWhereTheStoreIs) {
  ExternalClients clients;
  ClientCommand command = answering(
      R"(echo "{\"id\":$id,\"type\":\"ok\",\"value\":\"$CLEW_NODE $CLEW_ADDRESS, $CLEW_ADDRESSES $X\"}")");
  command.env = {"X=y"};
  command.address = "10.88.0.1:80";
  command.addresses = {"10.88.0.1:80", "10.88.0.2:80"};
  EXPECT_EQ(ask(*clients.connect(command)).value,
            Value("n1 10.88.0.1:80, 10.88.0.1:80 10.88.0.2:80 y"));
}

TEST(ExternalClient, EndsWithAllThatItStartedWhenWeAreKilled) {
  const TemporaryFolder folder;
  const std::string pids = (folder.path() / "pids").string();
  const ClientCommand command = program("sleep 1000 & echo $$ $! >" + pids +
                                        R"(
    echo '{"clew":1,"verbs":["read"]}'
    exec sleep 1000)");
  int ready[2];
  ASSERT_EQ(::pipe(ready), 0);
  const pid_t we = ::fork();
  if (we == 0) {
    const ClientProgram running(command, Clock::now() + 20s);
    if (::write(ready[1], "x", 1) == 1) ::pause();
    ::_exit(1);
  }
  ::close(ready[1]);
  char byte = 0;
  ASSERT_EQ(::read(ready[0], &byte, 1), 1);
  ::close(ready[0]);
  pid_t client = 0, child = 0;
  std::ifstream(pids) >> client >> child;
  ASSERT_GT(child, 0);
  EXPECT_FALSE(is_over(client) || is_over(child));
  ::kill(we, SIGKILL);
  ::waitpid(we, nullptr, 0);
  EXPECT_TRUE(await_end(client));
  EXPECT_TRUE(await_end(child));
}

}  // namespace
}  // namespace clew
