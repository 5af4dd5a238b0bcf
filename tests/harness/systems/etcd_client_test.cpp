// The client of etcd against a server that answers what the test wants: what no healthy etcd
// would say, or not on demand.

#include "harness/systems/etcd/etcd_client.h"

#include <gtest/gtest.h>

#include <thread>

#include "harness/error.h"
#include "harness/io/base64.h"
#include "harness/systems/etcd/etcd_errors.h"
#include "tests/support/http_server.h"
#include "tests/support/one_server.h"

namespace clew {
namespace {

using namespace std::chrono_literals;
using testing::answer;
using testing::HttpServer;
using testing::OneServer;
using testing::Peer;

Op read() { return {.f = "read", .key = "k"}; }
Op write(std::int64_t value) { return {.f = "write", .key = "k", .value = value}; }
Op cas(std::int64_t from, std::int64_t to) {
  return {.f = "cas", .key = "k", .value = Value::List{from, to}};
}

// What `op` comes to when the server answers it with `bytes` and then closes.
Completion after(const Op& op, std::string_view bytes, Nanos patience = 30s) {
  const HttpServer server([bytes](Peer& peer) {
    if (peer.read_request()) peer.send(bytes);
  });
  OneServer cluster(&server);
  EtcdClient client(cluster, cluster.nodes()[0], {});
  return client.invoke(op, Clock::now() + patience);
}

std::string kv(std::string_view key, std::string_view value) {
  return R"({"header":{"revision":"7"},"kvs":[{"key":")" + base64_encode(key) + R"(","value":")" +
         base64_encode(value) + R"("}],"count":"1"})";
}

TEST(EtcdClient, AnswersThatKnowTheLatestTellItsRevision) {
  const std::string empty = answer(R"({"header":{"revision":"7"}})");
  EXPECT_EQ(after(read(), empty).revision, 7);
  EXPECT_EQ(after(write(1), empty).revision, 7);
  EXPECT_EQ(after(cas(1, 2), answer(R"({"header":{"revision":"8"},"succeeded":true})")).revision,
            8);
  const Op erase{.f = "write", .key = "k"};
  EXPECT_EQ(after(erase, empty).revision, 0) << "where nothing was there, nothing was changed";
}

TEST(EtcdClient, AReadReturnsTheNumberThatIsThere) {
  EXPECT_EQ(after(read(), answer(kv("clew/k", "42"))).value, Value(42));
  EXPECT_EQ(after(read(), answer(kv("clew/k", "-9223372036854775808"))).value,
            Value(std::numeric_limits<std::int64_t>::min()));
  const auto missing = after(read(), answer(R"({"header":{"revision":"7"}})"));
  EXPECT_EQ(missing.kind, Kind::ok);
  EXPECT_TRUE(missing.value.is_nil());
}

TEST(EtcdClient, AReadGivesUpEarlierThanAWrite) {
  const HttpServer server([](Peer& peer) {
    if (peer.read_request()) peer.await_close();
  });
  OneServer cluster(&server);
  EtcdClient client(cluster, cluster.nodes()[0], {.read_timeout = 20ms});
  const Deadline deadline = Clock::now() + 60s;
  const Completion done = client.invoke(read(), deadline);
  EXPECT_EQ(done.kind, Kind::fail);
  EXPECT_GT(left(deadline), 30s);
}

TEST(EtcdClient, BytesThatNobodyWroteAreShownToTheChecker) {
  for (const std::string bytes : {"042", "+1", "1 ", "", "x"}) {
    const auto done = after(read(), answer(kv("clew/k", bytes)));
    EXPECT_EQ(done.kind, Kind::ok) << bytes << done.error;
    EXPECT_EQ(done.value, Value(bytes));
  }
  const std::string large = "9223372036854775808";
  EXPECT_EQ(after(read(), answer(kv("clew/k", large))).value, Value::whole(large));
}

TEST(EtcdClient, AReadThatWasNotUnderstoodFails) {
  for (const std::string& body :
       {std::string(R"({"header":{},"kvs":[{"key":"Y2xldy9r","value":"M!=="}]})"),
        std::string(R"({"header":{},"kvs":[{"key":"Y2xldy9r","value":1}]})"),
        std::string(R"({"header":{},"kvs":[1]})"), std::string(R"({"header":{},"kvs":{}})"),
        std::string(R"({"header":{},"kvs":[{},{}]})"), kv("clew/other", "42"), std::string("{}"),
        std::string("[]"), std::string("nonsense"), std::string()}) {
    const auto done = after(read(), answer(body));
    EXPECT_EQ(done.kind, Kind::fail) << body;
    EXPECT_FALSE(done.error.empty());
  }
}

TEST(EtcdClient, AnAcknowledgementThatIsNotEtcdsIsInfo) {
  for (const char* body : {"{}", "[]", "", "true", "<html>hello</html>", R"({"header":)"}) {
    EXPECT_EQ(after(write(1), answer(body)).kind, Kind::info) << body;
    EXPECT_EQ(after(cas(1, 2), answer(body)).kind, Kind::info) << body;
  }
  EXPECT_EQ(after(cas(1, 2), answer(R"({"header":{},"succeeded":"yes"})")).kind, Kind::info);
}

TEST(EtcdClient, ACasIsOkOrRefusedByItsCompare) {
  const auto taken = after(cas(1, 2), answer(R"({"header":{"revision":"7"},"succeeded":true})"));
  EXPECT_EQ(taken.kind, Kind::ok);
  EXPECT_EQ(taken.value, Value(Value::List{1, 2}));
  for (const char* body : {R"({"header":{}})", R"({"header":{},"succeeded":false})"}) {
    const auto refused = after(cas(1, 2), answer(body));
    EXPECT_EQ(refused.kind, Kind::fail);
    EXPECT_EQ(refused.error, compare_failed);
  }
}

TEST(EtcdClient, EachErrorMeansToAMutationWhatTheTableSays) {
  for (const EtcdError& row : etcd_errors()) {
    const std::string text(row.message);
    const std::string bytes = answer(R"({"error":")" + text + R"(","message":")" + text +
                                         R"(","code":)" + std::to_string(row.code) + "}",
                                     "503 Service Unavailable");
    const Kind kind = row.definite ? Kind::fail : Kind::info;
    for (const Op& op : {write(1), cas(1, 2)}) {
      const auto done = after(op, bytes);
      EXPECT_EQ(done.kind, kind) << text;
      EXPECT_EQ(done.error, text);
    }
    EXPECT_EQ(after(read(), bytes).kind, Kind::fail) << text;
  }
}

TEST(EtcdClient, AnErrorWithoutReasonIsInfoToAMutation) {
  for (const char* body : {"", "Service Unavailable", "{}", R"({"message":7,"code":"3"})"}) {
    const auto done = after(write(1), answer(body, "503 Service Unavailable"));
    EXPECT_EQ(done.kind, Kind::info) << body;
    EXPECT_EQ(done.error, "HTTP 503");
  }
}

TEST(EtcdClient, ALockIsHeldUnderALeaseAndReleasedByItsKey) {
  const HttpServer server([](Peer& peer) {
    for (const char* reply : {R"({"header":{},"ID":"77","TTL":"5"})",
                              R"({"header":{},"key":"bG9jay83Nw=="})", R"({"header":{}})"}) {
      if (!peer.read_request()) return;
      peer.send(answer(reply));
    }
  });
  OneServer cluster(&server);
  EtcdClient client(cluster, cluster.nodes()[0], {});
  EXPECT_EQ(client.invoke({.f = "acquire", .key = "k"}, Clock::now() + 30s).kind, Kind::ok);
  EXPECT_EQ(client.invoke({.f = "release", .key = "k"}, Clock::now() + 30s).kind, Kind::ok);
  const auto asked = server.requests();
  ASSERT_EQ(asked.size(), 3U);
  EXPECT_NE(asked[1].find(R"("lease":"77")"), std::string::npos) << asked[1];
  EXPECT_NE(asked[2].find(R"("key":"bG9jay83Nw==")"), std::string::npos) << asked[2];
}

// What `op` comes to where the server gives these answers, and what it was asked.
std::pair<Completion, std::vector<std::string>> exchange(const Op& op,
                                                         const std::vector<std::string>& replies) {
  const HttpServer server([&replies](Peer& peer) {
    for (const std::string& reply : replies)
      if (peer.read_request()) peer.send(reply);
  });
  OneServer cluster(&server);
  EtcdClient client(cluster, cluster.nodes()[0], {});
  Completion done = client.invoke(op, Clock::now() + 30s);
  return {std::move(done), server.requests()};
}

const std::string list_at_6 = R"({"header":{"revision":"7"},"kvs":[{"key":")" +
                              base64_encode("clew/k") + R"(","mod_revision":"6","value":")" +
                              base64_encode("[1,2]") + R"("}]})";

TEST(EtcdClient, AValueIsReplacedOnlyIfNobodyChangedItSinceItWasRead) {
  const std::string taken = answer(R"({"header":{"revision":"8"},"succeeded":true})");
  const auto [done, asked] = exchange({.f = "dequeue", .key = "k"}, {answer(list_at_6), taken});
  EXPECT_EQ(done.kind, Kind::ok) << done.error;
  EXPECT_EQ(done.value, Value(1));
  EXPECT_EQ(done.revision, 8);
  ASSERT_EQ(asked.size(), 2U);
  EXPECT_NE(asked[1].find(R"("modRevision":"6")"), std::string::npos) << asked[1];
  EXPECT_NE(asked[1].find(base64_encode("[2]")), std::string::npos) << asked[1];

  const Op append{.f = "append", .key = "k", .value = 3};
  const Completion late = exchange(append, {answer(list_at_6), answer(R"({"header":{}})")}).first;
  EXPECT_EQ(late.kind, Kind::fail);
  EXPECT_NE(late.error, compare_failed) << "that would tell something of the value";
  EXPECT_EQ(exchange(append, {answer(list_at_6), ""}).first.kind, Kind::info);
  EXPECT_EQ(exchange(append, {""}).first.kind, Kind::fail) << "only a read was sent";
}

TEST(EtcdClient, WhatChangesNothingIsAnsweredByTheReadAndTellsNoRevision) {
  const auto [done, asked] =
      exchange({.f = "dequeue", .key = "k"}, {answer(R"({"header":{"revision":"7"}})")});
  EXPECT_EQ(done.kind, Kind::ok);
  EXPECT_TRUE(done.value.is_nil());
  EXPECT_EQ(done.revision, 0);
  EXPECT_EQ(asked.size(), 1U);
}

TEST(EtcdClient, ATransactionReadsAndWritesAtOneMomentWhereItsConditionsHold) {
  const Op op{.f = "txn",
              .key = "bank",
              .value = Value::List{Value::List{"read", "a", 5}, Value::List{"read", "b", Value()},
                                   Value::List{"write", "a", 4}}};
  const auto kvs = [](const char* key, const char* value) {
    return R"({"response_range":{"kvs":[{"key":")" + base64_encode(key) + R"(","value":")" +
           base64_encode(value) + R"("}]}})";
  };
  const std::string reply = R"({"header":{"revision":"9"},"succeeded":true,"responses":[)" +
                            kvs("clew/bank/a", "5") + "," + kvs("clew/bank/b", "6") +
                            R"(,{"response_put":{}}]})";
  const auto [done, asked] = exchange(op, {answer(reply)});
  EXPECT_EQ(to_json(done.value), R"([["read","a",5],["read","b",6],["write","a",4]])")
      << done.error;
  EXPECT_EQ(done.revision, 9);
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_NE(asked[0].find(R"("target":"VALUE")"), std::string::npos) << asked[0];
  EXPECT_EQ(exchange(op, {answer(R"({"header":{}})")}).first.error, compare_failed);
  EXPECT_EQ(exchange(op, {""}).first.kind, Kind::info);
}

TEST(EtcdClient, WithoutALeaseNothingWasAcquiredAndALostReleaseIsInfo) {
  EXPECT_EQ(after({.f = "acquire", .key = "k"}, answer("{}", "503 Unavailable")).kind, Kind::fail);
  EXPECT_EQ(after({.f = "release", .key = "k"}, "").kind, Kind::info);
}

TEST(EtcdClient, ARefusedConnectionFailsEverything) {
  OneServer nobody(nullptr);
  for (const Op& op : {read(), write(1), cas(1, 2)}) {
    EtcdClient client(nobody, nobody.nodes()[0], {});
    const auto done = client.invoke(op, Clock::now() + 1s);
    EXPECT_EQ(done.kind, Kind::fail);
    EXPECT_EQ(done.error, "connection refused");
  }
}

TEST(EtcdClient, ASilentServerMakesAMutationInfoAndAReadFail) {
  const HttpServer server([](Peer& peer) {
    peer.read_request();
    peer.await_close();
  });
  OneServer cluster(&server);
  for (const Op& op : {read(), write(1), cas(1, 2)}) {
    EtcdClient client(cluster, cluster.nodes()[0], {});
    const auto done = client.invoke(op, Clock::now() + 200ms);
    EXPECT_EQ(done.kind, op.f == "read" ? Kind::fail : Kind::info) << op.f;
  }
  // The server may read later than the client gave up.
  for (const Deadline end = Clock::now() + 30s; server.requests().size() < 3 && left(end) > 0ns;)
    std::this_thread::sleep_for(1ms);
  EXPECT_EQ(server.requests().size(), 3U);
}

TEST(EtcdClient, AnAnswerThatIsCutMakesAMutationInfoAndIsNotAskedForAgain) {
  const std::string whole = answer(R"({"header":{"revision":"7"}})");
  for (std::size_t cut = 0; cut < whole.size(); ++cut) {
    const HttpServer server([&](Peer& peer) {
      if (peer.read_request()) peer.send(std::string_view(whole).substr(0, cut));
    });
    OneServer cluster(&server);
    EtcdClient client(cluster, cluster.nodes()[0], {});
    ASSERT_EQ(client.invoke(write(1), Clock::now() + 30s).kind, Kind::info) << cut;
    ASSERT_EQ(server.requests().size(), 1U) << cut;
  }
}

// What libcurl does here is to send the second request once more, on a new connection.
TEST(EtcdClient, ARequestLostOnAConnectionThatServedBeforeIsNotAskedForAgain) {
  for (const Op& op : {read(), write(1), cas(1, 2)}) {
    const HttpServer server([](Peer& peer) {
      if (!peer.read_request()) return;
      peer.send(answer(R"({"header":{"revision":"7"}})"));
      peer.read_request();
    });
    OneServer cluster(&server);
    EtcdClient client(cluster, cluster.nodes()[0], {});
    ASSERT_EQ(client.invoke(write(0), Clock::now() + 30s).kind, Kind::ok);
    EXPECT_EQ(client.invoke(op, Clock::now() + 30s).kind, op.f == "read" ? Kind::fail : Kind::info);
    EXPECT_EQ(server.requests().size(), 2U) << op.f;
    EXPECT_EQ(cluster.dials, 1) << op.f;
  }
}

TEST(EtcdClient, AfterAReadTimedOutTheNextRequestHasAConnectionOfItsOwn) {
  std::atomic<int> connections = 0;
  const HttpServer server([&](Peer& peer) {
    if (!peer.read_request()) return;
    if (connections++ == 0) {
      peer.await_close();  // Would have been the answer to the first read.
      peer.send(answer(kv("clew/k", "1")));
    } else {
      peer.send(answer(kv("clew/k", "2")));
      peer.await_close();
    }
  });
  OneServer cluster(&server);
  EtcdClient client(cluster, cluster.nodes()[0], {});
  EXPECT_EQ(client.invoke(read(), Clock::now() + 50ms).kind, Kind::fail);
  EXPECT_EQ(client.invoke(read(), Clock::now() + 30s).value, Value(2));
  EXPECT_EQ(cluster.dials, 2);
}

TEST(EtcdClient, AConnectionClosedWhileIdleIsReplacedBeforeAnythingIsSent) {
  const HttpServer server([](Peer& peer) {
    if (peer.read_request()) peer.send(answer(R"({"header":{"revision":"7"}})"));
    peer.close();
  });
  OneServer cluster(&server);
  EtcdClient client(cluster, cluster.nodes()[0], {});
  std::size_t unknown = 0;
  for (int i = 0; i < 50; ++i) {
    const auto done = client.invoke(write(i), Clock::now() + 30s);
    // The close may also come after our look: then the write is info, and only then.
    if (done.kind != Kind::ok) ++unknown;
    EXPECT_NE(done.kind, Kind::fail) << done.error;
  }
  EXPECT_LE(server.requests().size(), 50U);  // Never two for one call.
  EXPECT_GE(server.requests().size(), 50 - unknown);
}

TEST(EtcdClient, RequestsAreWhatEtcdExpects) {
  const HttpServer server([](Peer& peer) {
    while (peer.read_request()) peer.send(answer(R"({"header":{"revision":"7"}})"));
  });
  OneServer cluster(&server);
  {
    EtcdClient client(cluster, cluster.nodes()[0], {});
    for (const Op& op : {read(), write(41), cas(1, 2)}) client.invoke(op, Clock::now() + 30s);
    EXPECT_EQ(cluster.dials, 1);
  }
  EtcdClient stale(cluster, cluster.nodes()[0], {.serializable = true});
  stale.invoke(read(), Clock::now() + 30s);
  const auto requests = server.requests();
  ASSERT_EQ(requests.size(), 4U);
  EXPECT_NE(requests[0].find("POST /v3/kv/range"), std::string::npos);
  EXPECT_NE(requests[0].find(R"({"key":"Y2xldy9r"})"), std::string::npos) << requests[0];
  EXPECT_NE(requests[1].find(R"({"key":"Y2xldy9r","value":"NDE="})"), std::string::npos);
  EXPECT_NE(requests[2].find("POST /v3/kv/txn"), std::string::npos);
  EXPECT_NE(requests[3].find(R"("serializable":true)"), std::string::npos);
}

TEST(EtcdClient, AVerbItDoesNotKnowIsABugOfOurs) {
  OneServer nobody(nullptr);
  EtcdClient client(nobody, nobody.nodes()[0], {});
  EXPECT_THROW(client.invoke({.f = "juggle"}, Clock::now() + 1s), HarnessError);
}

// A server that keeps one key, as far as the client can tell.
TEST(EtcdClient, EveryValueReadsAsItWasWritten) {
  const std::vector<Value> values{7,
                                  -1,
                                  true,
                                  0.5,
                                  "x",
                                  "",
                                  "7",
                                  "\"x\"",
                                  "null",
                                  "[1]",
                                  " 7",
                                  Value(Value::List{1, "a", Value()}),
                                  Value::object({{"balance", 100}})};
  for (const Value& value : values) {
    const HttpServer server([](Peer& peer) {
      while (peer.read_request()) peer.send(answer(R"({"header":{"revision":"7"}})"));
    });
    OneServer cluster(&server);
    EtcdClient client(cluster, cluster.nodes()[0], {});
    EXPECT_EQ(client.invoke({.f = "write", .key = "k", .value = value}, Clock::now() + 3s).kind,
              Kind::ok);
    const std::string asked = server.requests().at(0);
    const std::string label = R"("value":")";
    const std::size_t at = asked.find(label) + label.size();
    const auto bytes = base64_decode(asked.substr(at, asked.find('"', at) - at));
    ASSERT_TRUE(bytes) << asked;
    EXPECT_EQ(after(read(), answer(kv("clew/k", *bytes))).value, value) << to_json(value);
  }
}

TEST(EtcdClient, NilIsAKeyThatIsNotThere) {
  const HttpServer server([](Peer& peer) {
    while (peer.read_request()) peer.send(answer(R"({"header":{"revision":"7"}})"));
  });
  OneServer cluster(&server);
  EtcdClient client(cluster, cluster.nodes()[0], {});
  client.invoke({.f = "write", .key = "k"}, Clock::now() + 3s);
  client.invoke({.f = "cas", .key = "k", .value = Value::List{Value(), 1}}, Clock::now() + 3s);
  const auto asked = server.requests();
  ASSERT_EQ(asked.size(), 2U);
  EXPECT_NE(asked[0].find(R"(POST /v3/kv/deleterange)"), std::string::npos) << asked[0];
  EXPECT_NE(asked[1].find(R"("target":"CREATE")"), std::string::npos) << asked[1];
}

}  // namespace
}  // namespace clew
