// The client of Consul against a server that answers what the test wants. What a healthy Consul
// says is as 1.8.7 said it.

#include "harness/systems/consul/consul_client.h"

#include <gtest/gtest.h>

#include "harness/error.h"
#include "harness/io/base64.h"
#include "harness/systems/consul/consul_errors.h"
#include "tests/support/http_server.h"
#include "tests/support/one_server.h"

namespace clew {
namespace {

using namespace std::chrono_literals;
using testing::answer;
using testing::HttpServer;
using testing::OneServer;
using testing::Peer;

const std::string missing =
    "HTTP/1.1 404 Not Found\r\nVary: Accept-Encoding\r\nX-Consul-Index: 1\r\n"
    "X-Consul-Knownleader: true\r\nX-Consul-Lastcontact: 0\r\nContent-Length: 0\r\n\r\n";

std::string entry(std::string_view value, int index = 12) {
  const std::string body = R"([{"LockIndex":0,"Key":"clew/k","Flags":0,"Value":)" +
                           (value.empty() ? "null" : '"' + base64_encode(value) + '"') +
                           R"(,"CreateIndex":12,"ModifyIndex":)" + std::to_string(index) + "}]";
  return "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nX-Consul-Index: 12\r\n"
         "Content-Length: " +
         std::to_string(body.size()) + "\r\n\r\n" + body;
}

// What came of one operation, and what the server was asked.
struct Exchange {
  Completion done;
  std::vector<std::string> asked;
};

Exchange exchange(const Op& op, std::vector<std::string> answers,
                  const ConsulClientOptions& options = {}) {
  const HttpServer server([&answers](Peer& peer) {
    for (const std::string& each : answers) {
      if (!peer.read_request()) return;
      peer.send(each);
    }
  });
  OneServer cluster(&server);
  ConsulClient client(cluster, cluster.nodes()[0], options);
  Completion done = client.invoke(op, Clock::now() + 30s);
  return {.done = std::move(done), .asked = server.requests()};
}

const Op read{.f = "read", .key = "k"};
const Op write{.f = "write", .key = "k", .value = 1};
const Op cas{.f = "cas", .key = "k", .value = Value::List{1, 2}};

TEST(ConsulClient, AReadAsksInTheModeThatWasChosen) {
  const auto asked_for = [](const std::string& mode) {
    return exchange(read, {entry("42")}, {.consistency = mode}).asked.at(0);
  };
  EXPECT_TRUE(asked_for("consistent").starts_with("GET /v1/kv/clew/k?consistent HTTP/1.1"));
  EXPECT_TRUE(asked_for("stale").starts_with("GET /v1/kv/clew/k?stale HTTP/1.1"));
  EXPECT_TRUE(asked_for("default").starts_with("GET /v1/kv/clew/k HTTP/1.1"));
}

TEST(ConsulClient, AReadReturnsTheValueThatIsThere) {
  EXPECT_EQ(exchange(read, {entry("42")}).done.value, Value(42));
  EXPECT_EQ(exchange(read, {entry("")}).done.value, Value(""));
  EXPECT_EQ(exchange(read, {entry("042")}).done.value, Value("042"));
  const Completion none = exchange(read, {missing}).done;
  EXPECT_EQ(none.kind, Kind::ok) << none.error;
  EXPECT_TRUE(none.value.is_nil());
}

TEST(ConsulClient, AReadThatConsulDidNotAnswerFails) {
  std::string other_key = entry("42");
  other_key.replace(other_key.find("clew/k"), 6, "clew/j");
  for (const std::string& bytes :
       {answer("", "404 Not Found"), answer("[]"), answer(entry("42").substr(120)), other_key,
        answer("No cluster leader", "500 Internal Server Error"), std::string()}) {
    const Completion done = exchange(read, {bytes}).done;
    EXPECT_EQ(done.kind, Kind::fail) << bytes;
    EXPECT_FALSE(done.error.empty()) << bytes;
  }
}

TEST(ConsulClient, AWriteIsOkOnlyWhereConsulSaysTrue) {
  const Exchange done = exchange(write, {answer("true")});
  EXPECT_EQ(done.done.kind, Kind::ok) << done.done.error;
  EXPECT_TRUE(done.asked.at(0).starts_with("PUT /v1/kv/clew/k HTTP/1.1"));
  EXPECT_TRUE(done.asked.at(0).ends_with("\r\n\r\n1")) << done.asked[0];
  for (const char* body : {"false", "", "{}", "<html>true</html>"})
    EXPECT_EQ(exchange(write, {answer(body)}).done.kind, Kind::info) << body;
}

TEST(ConsulClient, ACasHoldsOnlyWhereTheKeyIsAsItWasRead) {
  const Exchange done = exchange(cas, {entry("1", 77), answer("true")}, {.consistency = "stale"});
  EXPECT_EQ(done.done.kind, Kind::ok) << done.done.error;
  EXPECT_TRUE(done.asked.at(0).starts_with("GET /v1/kv/clew/k?consistent ")) << "in every mode";
  EXPECT_TRUE(done.asked.at(1).starts_with("PUT /v1/kv/clew/k?cas=77 "));
  const Op create{.f = "cas", .key = "k", .value = Value::List{Value(), 1}};
  EXPECT_TRUE(exchange(create, {missing, answer("true")})
                  .asked.at(1)
                  .starts_with("PUT /v1/kv/clew/k?cas=0 "));
}

TEST(ConsulClient, ACompareFailedOnlyWhereAnotherValueWasRead) {
  const Exchange other = exchange(cas, {entry("7")});
  EXPECT_EQ(other.done.kind, Kind::fail);
  EXPECT_EQ(other.done.error, compare_failed);
  EXPECT_EQ(other.asked.size(), 1U);
  const Exchange late = exchange(cas, {entry("1"), answer("false")});
  EXPECT_EQ(late.done.kind, Kind::fail);
  EXPECT_NE(late.done.error, compare_failed) << "the old value may have come back";
}

TEST(ConsulClient, EachErrorMeansToAMutationWhatTheTableSays) {
  for (const ConsulError& row : consul_errors()) {
    const std::string text = "rpc error making call: " + std::string(row.text);
    const std::string bytes = answer(text, "500 Internal Server Error");
    const Kind kind = row.definite ? Kind::fail : Kind::info;
    EXPECT_EQ(exchange(write, {bytes}).done.kind, kind) << text;
    EXPECT_EQ(exchange(cas, {entry("1"), bytes}).done.kind, kind) << text;
    EXPECT_EQ(exchange(write, {answer(text, "502 Bad Gateway")}).done.kind, Kind::info)
        << "a proxy may say anything";
  }
}

TEST(ConsulClient, AMutationThatWasLostIsInfoAndIsNotAskedForAgain) {
  const Exchange lost = exchange(write, {""});
  EXPECT_EQ(lost.done.kind, Kind::info);
  EXPECT_EQ(lost.asked.size(), 1U);
  const Exchange half = exchange(cas, {entry("1"), answer("true").substr(0, 30)});
  EXPECT_EQ(half.done.kind, Kind::info);
  EXPECT_EQ(half.asked.size(), 2U);
  EXPECT_EQ(exchange(cas, {""}).done.kind, Kind::fail) << "nothing but a read was asked for";
}

TEST(ConsulClient, ALockIsHeldUnderASession) {
  const HttpServer server([](Peer& peer) {
    for (const char* reply : {R"({"ID":"ad0ea06e"})", "true", "true", "false"}) {
      if (!peer.read_request()) return;
      peer.send(answer(reply));
    }
  });
  OneServer cluster(&server);
  ConsulClient client(cluster, cluster.nodes()[0], {.lock_delay = 15s});
  const auto ask = [&](const char* f) {
    return client.invoke({.f = f, .key = "l"}, Clock::now() + 30s).kind;
  };
  EXPECT_EQ(ask("acquire"), Kind::ok);
  EXPECT_EQ(ask("release"), Kind::ok);
  EXPECT_EQ(ask("acquire"), Kind::fail) << "somebody else has it";
  const auto asked = server.requests();
  ASSERT_EQ(asked.size(), 4U);
  EXPECT_TRUE(asked[0].starts_with("PUT /v1/session/create ")) << asked[0];
  EXPECT_NE(asked[0].find(R"("LockDelay":"15000000000ns")"), std::string::npos) << asked[0];
  EXPECT_TRUE(asked[1].starts_with("PUT /v1/kv/clew/l?acquire=ad0ea06e ")) << asked[1];
  EXPECT_TRUE(asked[2].starts_with("PUT /v1/kv/clew/l?release=ad0ea06e ")) << asked[2];
}

// It would lock again what is still locked: as if it had let go of it.
TEST(ConsulClient, AReleaseNeverFails) {
  OneServer nobody(nullptr);
  ConsulClient client(nobody, nobody.nodes()[0], {});
  EXPECT_EQ(client.invoke({.f = "release", .key = "l"}, Clock::now() + 1s).kind, Kind::info);
  EXPECT_EQ(client.invoke({.f = "acquire", .key = "l"}, Clock::now() + 1s).kind, Kind::fail);
}

TEST(ConsulClient, AValueIsReplacedOnlyIfItStillHasTheIndexThatWasRead) {
  const Op append{.f = "append", .key = "k", .value = 3};
  const Exchange taken = exchange(append, {entry("[1,2]", 15), answer("true")});
  EXPECT_EQ(taken.done.kind, Kind::ok) << taken.done.error;
  ASSERT_EQ(taken.asked.size(), 2U);
  EXPECT_TRUE(taken.asked[1].starts_with("PUT /v1/kv/clew/k?cas=15 ")) << taken.asked[1];
  EXPECT_TRUE(taken.asked[1].ends_with("[1,2,3]")) << taken.asked[1];
  const Completion late = exchange(append, {entry("[1,2]"), answer("false")}).done;
  EXPECT_EQ(late.kind, Kind::fail);
  EXPECT_NE(late.error, compare_failed);
  EXPECT_EQ(exchange(append, {entry("[1,2]"), ""}).done.kind, Kind::info);
}

TEST(ConsulClient, AnInstanceIsAnnouncedOnlyOnceTheCatalogHasIt) {
  const Op announce{.f = "announce", .key = "web", .value = Value::List{"i1", 3}};
  const auto with = [&](const std::string& status) {
    const std::string checks = R"([{"ServiceID":"web-i1","Status":")" + status + R"("}])";
    return exchange(announce, {answer(""), answer(""), answer(checks)}).done.kind;
  };
  EXPECT_EQ(with("passing"), Kind::ok);
  EXPECT_EQ(with("critical"), Kind::info) << "the agent may tell it later";
}

TEST(ConsulClient, ARangeFailsIfAclsHideAPartOfIt) {
  const Op range{.f = "range", .key = "d/"};
  const std::string head = "HTTP/1.1 404 Not Found\r\nX-Consul-Index: 1\r\nContent-Length: 0\r\n";
  EXPECT_EQ(exchange(range, {head + "\r\n"}).done.kind, Kind::ok);
  EXPECT_EQ(exchange(range, {head + "X-Consul-Results-Filtered-By-ACLs: true\r\n\r\n"}).done.kind,
            Kind::fail);
}

TEST(ConsulClient, ARangeKeepsTheOrderAndTheDuplicatesOfItsResponse) {
  std::string body;
  for (const std::string name : {"b", "a", "a"})
    body += R"(,{"Key":"clew/d/)" + name + R"(","Value":"MQ==","ModifyIndex":12})";
  body = "[" + body.substr(1) + "]";
  const Completion done = exchange({.f = "range", .key = "d/"},
                                   {"HTTP/1.1 200 OK\r\nX-Consul-Index: 12\r\nContent-Length: " +
                                    std::to_string(body.size()) + "\r\n\r\n" + body})
                              .done;
  EXPECT_EQ(to_json(done.value), R"([["b",1],["a",1],["a",1]])") << done.error;
}

}  // namespace
}  // namespace clew
