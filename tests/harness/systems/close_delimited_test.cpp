// What a TOML-defined system makes of responses that end when the connection closes.

#include <gtest/gtest.h>

#include <fstream>

#include "harness/systems/described/described_client.h"
#include "tests/support/one_server.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

constexpr const char* store_toml = R"(
[service]
command = ["x"]
[client]
port = 80
read = { request = "GET /{key}", absent = 404 }
write = { request = "PUT /{key}", body = "{value}" }
cas = { request = "POST /{key}", body = "{old} {new}", refused = { status = 200, text = "no" } }
)";

// Runs `op` against a server that sends this status and body, without a length, and closes.
Completion run_against(const Op& op, const std::string& status, const std::string& body) {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "my.toml") << store_toml;
  const Description system = read_description(folder.path() / "my.toml");
  const testing::HttpServer server([&](testing::Peer& peer) {
    if (peer.read_request()) peer.send("HTTP/1.0 " + status + "\r\n\r\n" + body);
  });
  testing::OneServer cluster(&server);
  Completion done = DescribedClient(system, {}, cluster, cluster.nodes().front())
                        .invoke(op, Clock::now() + std::chrono::seconds(30));
  EXPECT_EQ(server.requests().size(), 1U);
  return done;
}

TEST(CloseDelimited, AStatusThatDecidesByItselfCounts) {
  EXPECT_EQ(run_against({.f = "write", .key = "k", .value = 7}, "200 OK", "").kind, Kind::ok);
  const Completion absent = run_against({.f = "read", .key = "k"}, "404 Not Found", "no such k");
  EXPECT_EQ(absent.kind, Kind::ok) << absent.error;
  EXPECT_TRUE(absent.value.is_nil());
}

TEST(CloseDelimited, AValueThatMayBeCutShortIsNotRead) {
  const Op read{.f = "read", .key = "k"};
  EXPECT_EQ(run_against(read, "200 OK", "71\n").value, Value(71));
  for (const char* body : {"7", "", "[1,"})
    EXPECT_EQ(run_against(read, "200 OK", body).kind, Kind::fail) << body;
}

TEST(CloseDelimited, ARuleAboutTheBodyNeedsAllOfIt) {
  const Op cas{.f = "cas", .key = "k", .value = Value::List{1, 2}};
  EXPECT_EQ(run_against(cas, "200 OK", "\"no\"").error, compare_failed);
  EXPECT_EQ(run_against(cas, "200 OK", "\"yes\"").kind, Kind::ok);
  for (const char* body : {"\"n", "\"no", ""})
    EXPECT_EQ(run_against(cas, "200 OK", body).kind, Kind::info) << body;
}

}  // namespace
}  // namespace clew
