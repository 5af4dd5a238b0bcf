// The client of RethinkDB against what a real server, 2.4.4, said when it was recorded.

#include "harness/systems/rethinkdb/rethinkdb_client.h"

#include <gtest/gtest.h>

#include "harness/net/scram.h"
#include "harness/systems/rethinkdb/rethinkdb_errors.h"
#include "harness/systems/rethinkdb/rethinkdb_terms.h"
#include "tests/support/replayed_server.h"

namespace clew {
namespace {

using namespace std::chrono_literals;
using testing::ReplayedServer;
using Steps = std::vector<ReplayedServer::Step>;

const std::string nonce = "Q1Y4O+uU3HSGZOhTZ08QyUL1";
const std::string zero(1, '\0');

Steps handshake() {
  return {{"\xc3\xbd\xc2\x34", R"({"max_protocol_version":0,"min_protocol_version":0,)"
                               R"("server_version":"2.4.4-fallback","success":true})" +
                                   zero},
          {R"({"protocol_version":0,"authentication_method":"SCRAM-SHA-256",)"
           R"("authentication":"n,,n=admin,r=)" +
               nonce + "\"}" + zero,
           R"({"authentication":"r=Q1Y4O+uU3HSGZOhTZ08QyUL1wzYTfOfqWmxeEU+WnU8M,)"
           R"(s=VttAq7D9C54ojlVoPHuBig==,i=1","success":true})" +
               zero},
          {R"({"authentication":"c=biws,r=Q1Y4O+uU3HSGZOhTZ08QyUL1wzYTfOfqWmxeEU+WnU8M,)"
           R"(p=WAOLd/R24BsDftgkc1OTPcD/XNVxlDQa+TpDa6fE3dw="})" +
               zero,
           R"({"authentication":"v=1mw8vi9VJHd78UcKYHWnu+kWdqqgc2HZyXDoi2hP4u4=","success":true})" +
               zero}};
}

// As both sides send them: the number of the query, the length, the text.
std::string frame(const std::string& text, char token = 1) {
  const auto size = static_cast<unsigned>(text.size());
  return token + std::string(7, '\0') + static_cast<char>(size & 0xffU) +
         static_cast<char>(size >> 8U) + std::string(2, '\0') + text;
}

// What a server that answers `term` so has said to our client.
ReqlResult answer_to(const Value& term, const std::string& text) {
  Steps steps = handshake();
  steps.push_back({frame("[1," + to_json(term) + ",{}]"), text.empty() ? "" : frame(text)});
  ReplayedServer server(std::move(steps));
  RethinkDbConnection connection(server.dial());
  EXPECT_EQ(connection.greet(Clock::now() + 20s, nonce), "");
  EXPECT_EQ(connection.version(), "2.4.4-fallback");
  return connection.ask(term, Clock::now() + 20s);
}

Completion after_write(const std::string& text) {
  return rethinkdb_written(answer_to(reql::write("a", "1"), text), {.f = "write", .value = 1});
}
Completion after_read(const std::string& text) {
  return rethinkdb_read(answer_to(reql::read("a", "majority"), text), "a");
}

TEST(Scram, AnswersAsItsStandardHasIt) {  // RFC 7677, 3.
  Scram scram("user", "pencil", "rOprNGfwEbeRWgbNEkqO");
  EXPECT_EQ(scram.first(), "n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
  const std::string both = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
  EXPECT_EQ(scram.proof(both + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"),
            "c=biws," + both + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
  EXPECT_TRUE(scram.is_confirmed_by("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
  EXPECT_FALSE(scram.is_confirmed_by("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G5="));
}

TEST(Scram, DoesNotAnswerAServerThatRepeatsNothingOfIts) {
  for (const char* first :
       {"", "r=abc,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=1", "r=abcd,s=?,i=1",
        "r=xyzd,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=1", "r=abcd,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=2000000000"})
    EXPECT_EQ(Scram("user", "", "abc").proof(first), std::nullopt) << first;
}

TEST(RethinkDbClient, SpeaksTheWordsThatAServerUnderstood) {
  EXPECT_EQ(to_json(reql::read("a", "majority")),
            R"([16,[[15,[[14,["clew"]],"registers"],{"read_mode":"majority"}],"a"]])");
  EXPECT_EQ(to_json(reql::write("a", "1")),
            R"([56,[[15,[[14,["clew"]],"registers"]],{"id":"a","v":"1"}],)"
            R"({"conflict":"replace","ignore_write_hook":true}])");
  // As the recorded ones, but for the names.
  EXPECT_EQ(
      to_json(reql::compare_and_set("a", "2", "3")),
      R"([53,[[16,[[15,[[14,["clew"]],"registers"]],"a"]],[69,[[2,[1]],[65,[[17,[[170,)"
      R"([[10,[1]],"v"]],"2"]],{"v":"3"},[12,["cas refused"]]]]]]],{"ignore_write_hook":true}])");
  EXPECT_EQ(to_json(reql::compare_and_set("q", Value(), "1")),
            R"([55,[[16,[[15,[[14,["clew"]],"registers"]],"q"]],[69,[[2,[1]],[65,[[17,[[10,[1]],)"
            R"(null]],{"id":"q","v":"1"},[12,["cas refused"]]]]]]],{"ignore_write_hook":true}])");
}

TEST(RethinkDbClient, UpdatesAreFunctionsOfTheRow) {
  EXPECT_EQ(to_json(reql::increment("a", 3)),
            R"([55,[[16,[[15,[[14,["clew"]],"registers"]],"a"]],[69,[[2,[1]],{"id":"a","v":)"
            R"([24,[[92,[[170,[[10,[1]],"v"]],0]],3]]}]]],{"ignore_write_hook":true}])");
  EXPECT_EQ(to_json(reql::set_primary("n2")),
            R"([53,[[174,[[15,[[14,["clew"]],"registers"]]]],[69,[[2,[1]],{"shards":[2,[[35,)"
            R"([[45,[[170,[[10,[1]],"shards"]],0]],{"primary_replica":"n2"}]]]]}]]]])");
}

TEST(RethinkDbClient, ADeleteCountsWhatItRemoved) {
  const ReqlResult result =
      answer_to(reql::erase("a"), R"({"t":1,"r":[{"deleted":1,"errors":0}]})");
  EXPECT_EQ(rethinkdb_written(result, {.f = "delete"}).value, Value(1));
}

TEST(RethinkDbClient, AReadReturnsWhatIsThere) {
  EXPECT_EQ(after_read(R"({"t":1,"r":[{"id":"a","v":"42"}]})").value, Value(42));
  const Completion none = after_read(R"({"t":1,"r":[null]})");
  EXPECT_EQ(none.kind, Kind::ok);
  EXPECT_TRUE(none.value.is_nil());
}

TEST(RethinkDbClient, AReadThatWasNotAnsweredFails) {
  for (const char* text :
       {"", R"({"t":1,"r":[]})", R"({"t":1,"r":[{"id":"b","v":"42"}]})", R"({"t":2,"r":[]})",
        R"({"t":18,"e":4100000,"r":["Cannot perform read: no replica is available"],"b":[]})"})
    EXPECT_EQ(after_read(text).kind, Kind::fail) << text;
}

// Of the recorded answers to a compare-and-set, and to the creation of what was not there.
TEST(RethinkDbClient, ARefusalComesAsASuccess) {
  const Op cas{.f = "cas", .value = Value::List{2, 4}};
  const auto after_cas = [&](const std::string& counted) {
    return rethinkdb_written(answer_to(reql::compare_and_set("a", "2", "4"),
                                       R"({"t":1,"r":[{"deleted":0,)" + counted + "}]}"),
                             cas);
  };
  const Completion done =
      after_cas(R"("errors":0,"inserted":0,"replaced":1,"skipped":0,"unchanged":0)");
  EXPECT_EQ(done.kind, Kind::ok) << done.error;
  for (
      const char* counted :
      {R"("errors":1,"first_error":"cas refused","inserted":0,"replaced":0,"skipped":0,"unchanged":0)",
       R"("errors":0,"inserted":0,"replaced":0,"skipped":1,"unchanged":0)"}) {
    EXPECT_EQ(after_cas(counted).kind, Kind::fail);
    EXPECT_EQ(after_cas(counted).error, compare_failed);
  }
  EXPECT_EQ(after_cas(R"("errors":1,"first_error":"interrupted","inserted":0)").kind, Kind::info);
}

TEST(RethinkDbClient, OnlyAWriteThatWasCertainlyNotDoneFails) {
  // To a primary that lost the others, to another server whose primary was killed, and to one that
  // was cut off.
  EXPECT_EQ(
      after_write(
          R"({"t":18,"e":4100000,"r":["Cannot perform write: The primary replica )"
          R"(isn't connected to a quorum of replicas. The write was not performed."],"b":[]})")
          .kind,
      Kind::fail);
  for (
      const char* text :
      {R"({"t":18,"e":4200000,"r":["Cannot perform write: lost contact with primary replica"],"b":[]})",
       R"({"t":18,"e":1000000,"r":["Unexpected exception: The attempt to read or modify the table's )"
       R"(configuration failed because none of the servers were accessible."],"b":[]})",
       R"({"t":18,"e":7777777,"r":["unheard of"],"b":[]})", R"({"t":1,"r":[7]})", "", "nonsense"})
    EXPECT_EQ(after_write(text).kind, Kind::info) << text;
}

TEST(RethinkDbClient, AQueryThatNeverLeftFails) {
  RethinkDbConnection closed{Fd()};
  const ReqlResult result = closed.ask(reql::write("a", "1"), Clock::now() + 1s);
  EXPECT_EQ(rethinkdb_written(result, {.f = "write", .value = 1}).kind, Kind::fail);
}

TEST(RethinkDbClient, IsToldWhyItMayNotLogIn) {
  Steps steps = handshake();
  steps.back().answered = R"({"error":"Wrong password","error_code":12,"success":false})" + zero;
  ReplayedServer server(std::move(steps));
  RethinkDbConnection connection(server.dial());
  EXPECT_NE(connection.greet(Clock::now() + 20s, nonce).find("Wrong password"), std::string::npos);
  EXPECT_FALSE(connection.open());
}

}  // namespace
}  // namespace clew
