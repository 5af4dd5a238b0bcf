// The client of Kubernetes against a server that answers what the test wants, without TLS.

#include "harness/systems/kubernetes/kubernetes_client.h"

#include <gtest/gtest.h>

#include <map>

#include "harness/systems/kubernetes/kubernetes_errors.h"
#include "tests/support/http_server.h"
#include "tests/support/one_server.h"

namespace clew {
namespace {

using namespace std::chrono_literals;
using testing::answer;
using testing::HttpServer;
using testing::OneServer;
using testing::Peer;

std::string object(const std::string& kind, const std::string& fields, int version) {
  return R"({"kind":")" + kind + R"(","metadata":{"name":"clew-k","resourceVersion":")" +
         std::to_string(version) + R"("},)" + fields + "}";
}
std::string map_of(const std::string& value, int version = 12) {
  return answer(object("ConfigMap", R"("data":{"value":")" + value + "\"}", version));
}
std::string lease_of(const std::string& holder, int version) {
  return answer(object("Lease", R"("spec":{"holderIdentity":")" + holder + "\"}", version));
}
std::string status(int code, const std::string& reason) {
  return answer(R"({"kind":"Status","status":"Failure","message":"it says why","reason":")" +
                    reason + R"(","details":{"name":"clew-k"},"code":)" + std::to_string(code) +
                    "}",
                std::to_string(code) + " Some words");
}
const std::string missing = status(404, "NotFound");
const std::string conflict = status(409, "Conflict");

// What came of one operation, and what the server was asked.
struct Exchange {
  Completion done;
  std::vector<std::string> asked;
};

Exchange exchange(const Op& op, const std::vector<std::string>& answers, bool any_version = false) {
  const HttpServer server([&answers](Peer& peer) {
    for (const std::string& each : answers) {
      if (!peer.read_request()) return;
      peer.send(each);
    }
  });
  OneServer cluster(&server);
  KubernetesClient client(cluster, cluster.nodes()[0],
                          {.any_version = any_version, .tls = Tls::no});
  Completion done = client.invoke(op, Clock::now() + 30s);
  return {.done = std::move(done), .asked = server.requests()};
}

const std::string maps = "/api/v1/namespaces/default/configmaps";
const Op read{.f = "read", .key = "k"};
const Op write{.f = "write", .key = "k", .value = 1};
const Op cas{.f = "cas", .key = "k", .value = Value::List{1, 2}};

TEST(KubernetesClient, AReadAsksForTheVersionThatWasChosen) {
  const Exchange recent = exchange(read, {map_of("42")});
  EXPECT_EQ(recent.done.value, Value(42));
  EXPECT_TRUE(recent.asked.at(0).starts_with("GET " + maps + "/clew-k HTTP/1.1"));
  EXPECT_TRUE(exchange(read, {map_of("42")}, true)
                  .asked.at(0)
                  .starts_with("GET " + maps + "/clew-k?resourceVersion=0 HTTP/1.1"));
  const Completion none = exchange(read, {missing}).done;
  EXPECT_EQ(none.kind, Kind::ok) << none.error;
  EXPECT_TRUE(none.value.is_nil());
}

// A server that does not know its resources yet has not looked.
TEST(KubernetesClient, AReadThatWasNotAnsweredFails) {
  std::string of_nothing = missing;
  of_nothing.replace(of_nothing.find("clew-k"), 6, "clew-j");
  for (const std::string& bytes :
       {answer("404 page not found", "404 Not Found"), of_nothing, answer("{}"), answer("[]"),
        status(500, ""), status(429, "TooManyRequests"), std::string()}) {
    const Completion done = exchange(read, {bytes}).done;
    EXPECT_EQ(done.kind, Kind::fail) << bytes;
    EXPECT_FALSE(done.error.empty()) << bytes;
  }
}

TEST(KubernetesClient, AWriteMakesTheObjectWhereThereIsNone) {
  const Exchange there = exchange(write, {map_of("1")});
  EXPECT_EQ(there.done.kind, Kind::ok) << there.done.error;
  EXPECT_TRUE(there.asked.at(0).starts_with("PUT " + maps + "/clew-k HTTP/1.1"));
  EXPECT_EQ(there.asked[0].find("resourceVersion"), std::string::npos) << "whatever is there";
  const Exchange made = exchange(write, {missing, map_of("1")});
  EXPECT_EQ(made.done.kind, Kind::ok) << made.done.error;
  EXPECT_TRUE(made.asked.at(1).starts_with("POST " + maps + " HTTP/1.1")) << made.asked[1];
  const Exchange raced = exchange(write, {missing, status(409, "AlreadyExists"), map_of("1")});
  EXPECT_EQ(raced.done.kind, Kind::ok) << raced.done.error;
  EXPECT_EQ(exchange(write, {missing, ""}).done.kind, Kind::info);
  EXPECT_EQ(exchange(write, {missing, status(409, "AlreadyExists"), missing}).done.kind,
            Kind::fail);
}

TEST(KubernetesClient, ADeleteCountsWhatItRemoved) {
  const Op erase{.f = "delete", .key = "k"};
  const Exchange there = exchange(erase, {map_of("1")});
  EXPECT_TRUE(there.asked.at(0).starts_with("DELETE " + maps + "/clew-k HTTP/1.1"));
  EXPECT_EQ(there.done.value, Value(1));
  EXPECT_EQ(exchange(erase, {missing}).done.value, Value(0));
  EXPECT_EQ(exchange(erase, {""}).done.kind, Kind::info);
}

TEST(KubernetesClient, ACasHoldsOnlyForTheVersionThatWasRead) {
  const Exchange done = exchange(cas, {map_of("1", 77), map_of("2", 78)}, true);
  EXPECT_EQ(done.done.kind, Kind::ok) << done.done.error;
  EXPECT_EQ(done.done.revision, 78);
  EXPECT_TRUE(done.asked.at(0).starts_with("GET " + maps + "/clew-k HTTP/1.1")) << "in every mode";
  EXPECT_NE(done.asked.at(1).find(R"("resourceVersion":"77")"), std::string::npos);
  const Exchange other = exchange(cas, {map_of("7")});
  EXPECT_EQ(other.done.error, compare_failed);
  EXPECT_EQ(other.asked.size(), 1U);
  const Completion late = exchange(cas, {map_of("1"), conflict}).done;
  EXPECT_EQ(late.kind, Kind::fail);
  EXPECT_NE(late.error, compare_failed) << "the old value may have come back";
}

TEST(KubernetesClient, EachAnswerMeansToAChangeWhatTheTableSays) {
  for (const KubernetesError& row : kubernetes_errors()) {
    const std::string bytes = status(row.status, std::string(row.reason));
    const Kind kind = row.definite ? Kind::fail : Kind::info;
    EXPECT_EQ(exchange(cas, {map_of("1"), bytes}).done.kind, kind) << row.reason;
    if (row.reason == "NotFound") continue;  // A write makes one then.
    EXPECT_EQ(exchange(write, {bytes}).done.kind, kind) << row.reason;
  }
  EXPECT_EQ(exchange(write, {answer("Conflict", "409 Conflict")}).done.kind, Kind::info)
      << "a proxy may say anything";
  EXPECT_EQ(exchange(write, {answer("{}")}).done.kind, Kind::info);
}

TEST(KubernetesClient, AMutationThatWasLostIsInfoAndIsNotAskedForAgain) {
  const Exchange lost = exchange(write, {""});
  EXPECT_EQ(lost.done.kind, Kind::info);
  EXPECT_EQ(lost.asked.size(), 1U);
  EXPECT_EQ(exchange(cas, {""}).done.kind, Kind::fail) << "nothing but a read was asked for";
}

TEST(KubernetesClient, AccountsOfABankAreEntriesOfOneObject) {
  const Op move{.f = "txn",
                .key = "k",
                .value = Value::List{Value::List{"read", "a", 5}, Value::List{"write", "b", 7}}};
  const std::string before = answer(object("ConfigMap", R"("data":{"a":"5","b":"6","c":"1"})", 12));
  const Exchange moved = exchange(move, {before, map_of("1", 13)});
  EXPECT_EQ(moved.done.kind, Kind::ok) << moved.done.error;
  EXPECT_NE(moved.asked.at(1).find(R"("data":{"a":"5","b":"7","c":"1"})"), std::string::npos)
      << moved.asked[1];
  const Op wrong{.f = "txn", .key = "k", .value = Value::List{Value::List{"read", "a", 6}}};
  EXPECT_EQ(exchange(wrong, {before}).done.error, compare_failed);
}

TEST(KubernetesClient, ALeaseThatSomebodyHoldsIsNotFree) {
  const Op acquire{.process = 3, .f = "acquire", .key = "k"};
  const Exchange free = exchange(acquire, {lease_of("", 5), lease_of("client 3", 6)});
  EXPECT_EQ(free.done.kind, Kind::ok) << free.done.error;
  EXPECT_NE(free.asked.at(1).find(R"("holderIdentity":"client 3")"), std::string::npos);
  EXPECT_EQ(exchange(acquire, {lease_of("client 4", 5)}).done.kind, Kind::fail);
  EXPECT_EQ(exchange(acquire, {lease_of("", 5), conflict}).done.kind, Kind::fail);
}

// It would take again what is still taken: as if it had let go of it.
TEST(KubernetesClient, AReleaseNeverFails) {
  EXPECT_EQ(exchange({.f = "release", .key = "k"}, {conflict}).done.kind, Kind::info);
}

TEST(KubernetesClient, AWriteReportsItsRevision) {
  EXPECT_EQ(exchange(write, {map_of("1", 77)}).done.revision, 77);
}

TEST(KubernetesClient, ADeleteIsNotDoneWhereTheServerKnowsNoConfigMapsYet) {
  const Op erase{.f = "write", .key = "k"};
  EXPECT_EQ(exchange(erase, {missing}).done.kind, Kind::ok);
  const std::string no_such_path =
      answer(R"({"kind":"Status","reason":"NotFound","details":{},"code":404})", "404 Not Found");
  EXPECT_EQ(exchange(erase, {no_such_path}).done.kind, Kind::fail);
}

TEST(KubernetesClient, AWatchTellsChangesAsTheyCame) {
  const auto chunk = [](const std::string& type, const std::string& text) {
    const std::string line = R"({"type":")" + type + R"(","object":)" + text + "}\n";
    std::ostringstream size;
    size << std::hex << line.size();
    return size.str() + "\r\n" + line + "\r\n";
  };
  const std::string begin = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  const auto map = [](int version) {
    return object("ConfigMap", R"("data":{"value":"1"})", version);
  };
  const Op watch{.f = "watch", .value = 8};
  const Exchange told =
      exchange(watch, {begin + chunk("ADDED", map(8)) + chunk("DELETED", map(9)) + "0\r\n\r\n"});
  EXPECT_TRUE(told.asked.at(0).starts_with("GET " + maps + "?watch=true&resourceVersion=7 "));
  EXPECT_EQ(told.done.value,
            Value(Value::List{Value::List{8, "k", 1}, Value::List{9, "k", Value()}}));
  const std::string gone = R"({"kind":"Status","code":410,"reason":"Expired"})";
  EXPECT_EQ(exchange(watch, {begin + chunk("ERROR", gone) + "0\r\n\r\n"}).done.error,
            history_forgotten);
}

// Written down a second time, from the sources and not from the table: a slip in the table must not
// be its own proof.
TEST(KubernetesErrors, EachRowIsJudgedAsItsSourceSays) {
  const std::map<std::pair<int, std::string>, bool> expected{
      {{409, "AlreadyExists"}, true},    {{409, "Conflict"}, true},
      {{404, "NotFound"}, true},         {{422, "Invalid"}, true},
      {{400, "BadRequest"}, true},       {{413, "RequestEntityTooLarge"}, true},
      {{401, "Unauthorized"}, true},     {{403, "Forbidden"}, true},
      {{500, "ServerTimeout"}, false},   {{504, "Timeout"}, false},
      {{500, "InternalError"}, false},   {{500, ""}, false},
      {{429, "TooManyRequests"}, false}, {{503, "ServiceUnavailable"}, false}};
  EXPECT_EQ(kubernetes_errors().size(), expected.size());
  for (const auto& [row, definite] : expected)
    EXPECT_EQ(kubernetes_definitely_refused(row.first, row.second), definite) << row.second;
  EXPECT_FALSE(kubernetes_definitely_refused(500, "Conflict"));
  EXPECT_FALSE(kubernetes_definitely_refused(409, ""));
}

}  // namespace
}  // namespace clew
