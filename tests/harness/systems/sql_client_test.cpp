// The SQL client against what a real MariaDB, 10.11, said when it was recorded.

#include "harness/systems/sql/sql_client.h"

#include <gtest/gtest.h>

#include <map>

#include "harness/systems/sql/sql_errors.h"
#include "tests/support/replayed_server.h"

namespace clew {
namespace {

using namespace std::chrono_literals;
using testing::ReplayedServer;
using Steps = std::vector<ReplayedServer::Step>;
using namespace std::string_literals;

// A node behind which such a connection is; the second one is refused.
class Replayed final : public Cluster {
 public:
  explicit Replayed(Steps steps) : server_(std::move(steps)) {}
  std::span<const Node> nodes() const override { return nodes_; }
  std::string why_not(Need /*need*/) const override { return "it is a recording"; }
  Machine& machine(const Node& /*node*/) override { throw HarnessError("it is a recording"); }
  Fd dial(const Node& /*node*/, std::uint16_t /*port*/, Deadline /*deadline*/,
          std::string& why) override {
    why = "connection refused";
    return server_.dial();
  }
  Network* network() override { return nullptr; }

 private:
  ReplayedServer server_;
  std::array<Node, 1> nodes_{{{.id = 1, .name = "n1", .address = "10.0.0.1"}}};
};

const std::string done = "\x07\0\0\x01\0\x01\0\x02\0\0\0"s;
const std::string found_none =
    "0\0\0\x01\0\0\0\x02\0\0\0(Rows matched: 0  Changed: 0  Warnings: 0"s;
const std::string found_same =
    "0\0\0\x01\0\x01\0\x02\0\0\0(Rows matched: 1  Changed: 0  Warnings: 0"s;
const std::string duplicate = ".\0\0\x01\xff&\x04#23000Duplicate entry 'k' for key 'PRIMARY'"s;
const std::string columns =
    "\x01\0\0\x01\x01.\0\0\x02\x03"
    "def\x04"
    "clew\tregisters\tregisters\x01v\x01v\x0c?\0"
    "\xff\xff\xff\xff\xfc\x91\x10\0\0\0\x05\0\0\x03\xfe\0\0\x02\0"s;
const std::string no_row = columns + "\x05\0\0\x04\xfe\0\0\x02\0"s;
const std::string row_of_list = columns + "\x06\0\0\x04\x05[1,2]\x05\0\0\x05\xfe\0\0\x02\0"s;

std::string error(int code, const std::string& text) {
  const std::string body =
      "\xff"s + static_cast<char>(code & 0xff) + static_cast<char>(code >> 8) + "#HY000" + text;
  return static_cast<char>(body.size()) + "\0\0\x01"s + body;
}

std::string statement(const std::string& text) {
  return static_cast<char>(text.size() + 1) + "\0\0\0\x03"s + text;
}

const ReplayedServer::Step greeting{
    "",
    "d\0\0\0\n5.5.5-10.11.19-MariaDB-0+deb12u1\0\x03\0\0\0#M:zwh&!\0\xfe\xf7\x08\x02\0\xff"
    "\x81\x15\0\0\0\0\0\0\x1d\0\0\0q;m5__@_?]5/\0mysql_native_password\0"s};
const ReplayedServer::Step login{"<\0\0\x01\x03\xa2\x08\0\xff\xff\xff\0-"s + std::string(23, '\0') +
                                     "root\0\0mysql_native_password\0"s,
                                 "\x07\0\0\x02\0\0\0\x02\0\0\0"s};

// What `op` comes to where the server was asked exactly that, and answered so; "": not at all.
Completion after(const Op& op, const std::string& asked, const std::string& answered) {
  Replayed cluster({greeting,
                    login,
                    {statement("SET SESSION wsrep_sync_wait = 7"), "\x07\0\0\x01\0\0\0\x02\0\0\0"s},
                    {statement(asked), answered}});
  SqlClient client(
      cluster, cluster.nodes()[0],
      {.session = {"SET SESSION wsrep_sync_wait = 7"},
       .definitely_refused = [](int code) { return definitely_refused(galera_errors(), code); }});
  return client.invoke(op, Clock::now() + 20s);
}

const std::string read_it = "SELECT v FROM clew.registers WHERE k = x'6b'";
const std::string swap_it = "UPDATE clew.registers SET v = x'32' WHERE k = x'6b' AND v = x'31'";
const std::string write_it =
    "INSERT INTO clew.registers (k, v) VALUES (x'6b', x'31') ON DUPLICATE KEY UPDATE v = x'31'";
const Op read{.f = "read", .key = "k"};
const Op write{.f = "write", .key = "k", .value = 1};
const Op cas{.f = "cas", .key = "k", .value = Value::List{1, 2}};

TEST(SqlClient, AReadReturnsWhatIsThere) {
  EXPECT_EQ(after(read, read_it, row_of_list).value, Value(Value::List{1, 2}));
  const Completion none = after(read, read_it, no_row);
  EXPECT_EQ(none.kind, Kind::ok) << none.error;
  EXPECT_TRUE(none.value.is_nil());
}

TEST(SqlClient, ADeleteCountsRowsAndAScanHasItsBoundsBehindThePrefix) {
  const std::string delete_it = "DELETE FROM clew.registers WHERE k = x'6b'";
  EXPECT_EQ(after({.f = "delete", .key = "k"}, delete_it, done).value, Value(1));
  EXPECT_EQ(after({.f = "delete", .key = "k"}, delete_it, "").kind, Kind::info);
  const Op scan{
      .f = "scan", .key = "k", .value = Value::object({{"from", "a"}, {"to", "c"}, {"limit", 2}})};
  const std::string scan_it =
      "SELECT k, v FROM clew.registers WHERE k >= x'6b61' AND k < x'6b63' ORDER BY k LIMIT 2";
  EXPECT_EQ(to_json(after(scan, scan_it, no_row).value), "[]");
  EXPECT_EQ(after(scan, scan_it, row_of_list).kind, Kind::fail) << "a row without its key";
}

TEST(SqlClient, ACompareHoldsWhereItFoundARowThoughNothingChanged) {
  EXPECT_EQ(after(cas, swap_it, found_same).kind, Kind::ok);
  EXPECT_EQ(after(cas, swap_it, found_none).error, compare_failed);
  const Op first{.f = "cas", .key = "k", .value = Value::List{Value(), 1}};
  const std::string insert = "INSERT INTO clew.registers (k, v) VALUES (x'6b', x'31')";
  EXPECT_EQ(after(first, insert, done).kind, Kind::ok);
  EXPECT_EQ(after(first, insert, duplicate).error, compare_failed);
}

TEST(SqlClient, OnlyWhatWasCertainlyNotDoneFails) {
  EXPECT_EQ(after(write, write_it, done).kind, Kind::ok);
  for (const SqlError& row : galera_errors()) {
    const std::string answer = error(row.code, std::string(row.name));
    EXPECT_EQ(after(write, write_it, answer).kind, row.definite ? Kind::fail : Kind::info)
        << row.name;
    EXPECT_EQ(after(read, read_it, answer).kind, Kind::fail) << row.name;
  }
  for (const std::string& answer : {""s, error(4000, "unheard of"), "\x01\0\0\x01\0"s})
    EXPECT_EQ(after(write, write_it, answer).kind, Kind::info);
}

std::string packet(int number, const std::string& bytes) {
  return static_cast<char>(bytes.size()) + "\0\0"s + static_cast<char>(number) + bytes;
}
const std::string balance_of_a = packet(1, "\x02") + packet(2, "k") + packet(3, "v") +
                                 packet(4, "\xfe\0\0\x02\0"s) + packet(5, "\x03k/a\x01"s + "5") +
                                 packet(6, "\xfe\0\0\x02\0"s);

// What a transfer comes to whose last statement is answered so; `until`: how many are answered.
Completion transfer(const std::string& last, std::size_t until = 4) {
  Steps steps{greeting,
              login,
              {statement("BEGIN PESSIMISTIC"), done},
              {statement("SELECT k, v FROM clew.registers WHERE k IN (x'6b2f61', x'6b2f62')"
                         " FOR UPDATE"),
               balance_of_a},
              {statement("INSERT INTO clew.registers (k, v) VALUES (x'6b2f62', x'37')"
                         " ON DUPLICATE KEY UPDATE v = x'37'"),
               done},
              {statement("COMMIT"), done}};
  steps.resize(until + 2);
  steps.back().answered = last;
  Replayed cluster(std::move(steps));
  SqlClient client(
      cluster, cluster.nodes()[0],
      {.definitely_refused = [](int code) { return definitely_refused(tidb_errors(), code); },
       .begin = "BEGIN PESSIMISTIC"});
  const Op move{.f = "txn",
                .key = "k",
                .value = Value::List{Value::List{"read", "a", 5}, Value::List{"write", "b", 7}}};
  return client.invoke(move, Clock::now() + 20s);
}

TEST(SqlClient, ATransactionIsDoneOnceItIsCommitted) {
  const Completion moved = transfer(done);
  EXPECT_EQ(moved.kind, Kind::ok) << moved.error;
  EXPECT_EQ(moved.value,
            Value(Value::List{Value::List{"read", "a", 5}, Value::List{"write", "b", 7}}));
  EXPECT_EQ(transfer(error(9007, "Write conflict")).kind, Kind::fail);
  EXPECT_EQ(transfer(error(9002, "TiKV server timeout")).kind, Kind::info);
  EXPECT_EQ(transfer("").kind, Kind::info);
}

// Nobody goes on with it on another connection, where each statement would count by itself.
TEST(SqlClient, WhatWasNotCommittedNeverHappened) {
  for (const std::size_t until : {1U, 2U, 3U})
    for (const std::string& answer : {""s, error(9002, "TiKV server timeout")})
      EXPECT_EQ(transfer(answer, until).kind, Kind::fail) << until;
}

// A transaction of list-append whose statement number `failing`, from 1, gets this response.
Completion append_and_read(std::size_t failing = 0, const std::string& response = "") {
  Steps steps{
      greeting,
      login,
      {statement("BEGIN"), done},
      {statement("INSERT INTO clew.registers (k, v) VALUES (x'6b2f31', x'5b325d') ON "
                 "DUPLICATE KEY UPDATE v = CONCAT(LEFT(v, LENGTH(v) - 1), x'2c325d')"),
       done},
      {statement("SELECT v FROM clew.registers WHERE k = x'6b2f31' FOR UPDATE"), row_of_list},
      {statement("COMMIT"), done}};
  if (failing > 0) {
    steps.resize(failing + 2);
    steps.back().answered = response;
    if (!response.empty()) steps.push_back({statement("ROLLBACK"), done});
  }
  Replayed cluster(std::move(steps));
  SqlClient client(cluster, cluster.nodes()[0], {.definitely_refused = [](int code) {
                     return definitely_refused(tidb_errors(), code);
                   }});
  return client.invoke(
      {.f = "list-append", .key = "k", .value = parse_json(R"([["append",1,2],["r",1,null]])")},
      Clock::now() + 20s);
}

TEST(SqlClient, OnlyTheCommitOfAnInteractiveTransactionCanBeIndeterminate) {
  EXPECT_EQ(to_json(append_and_read().value), R"([["append",1,2],["r",1,[1,2]]])");
  EXPECT_EQ(append_and_read(4, error(9007, "Write conflict")).kind, Kind::fail);
  for (const std::size_t failing : {1U, 2U, 3U, 4U})
    for (const std::string& response : {""s, error(9002, "TiKV server timeout")})
      EXPECT_EQ(append_and_read(failing, response).kind, failing == 4 ? Kind::info : Kind::fail)
          << failing;
}

// Written down a second time, from the sources and not from the table.
TEST(TidbErrors, EachRowIsJudgedAsItsSourceSays) {
  const std::map<int, bool> expected{{9007, true},  {8005, true},  {8028, true},  {1213, true},
                                     {1062, true},  {8022, false}, {9001, false}, {9002, false},
                                     {9003, false}, {9004, false}, {9005, false}, {1205, false},
                                     {1317, false}, {1105, false}};
  EXPECT_EQ(tidb_errors().size(), expected.size());
  for (const auto& [code, definite] : expected)
    EXPECT_EQ(definitely_refused(tidb_errors(), code), definite) << code;
  EXPECT_FALSE(definitely_refused(tidb_errors(), 4000));
}

TEST(SqlClient, AStatementThatCouldNotBeginAsWantedIsNotAsked) {
  Replayed cluster({{"", error(1040, "Too many connections")}});
  SqlClient client(cluster, cluster.nodes()[0], {});
  const Completion refused = client.invoke(write, Clock::now() + 20s);
  EXPECT_EQ(refused.kind, Kind::fail);
  EXPECT_NE(refused.error.find("Too many connections"), std::string::npos) << refused.error;
}

}  // namespace
}  // namespace clew
