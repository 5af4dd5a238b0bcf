// The statements that the clients of TiDB and Galera send, and what Galera's errors mean.

#include <gtest/gtest.h>

#include "harness/systems/attached_system.h"
#include "harness/systems/existing_cluster.h"
#include "tests/support/http_server.h"
#include "tests/support/plugin.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using namespace std::string_literals;
using Statements = std::vector<std::string>;

std::string mysql_packet(int number, const std::string& payload) {
  return static_cast<char>(payload.size()) + "\0\0"s + static_cast<char>(number) + payload;
}

std::string ok_packet(int number = 1) { return mysql_packet(number, "\0\x01\0\x02\0\0\0"s); }

std::string error_packet(int code) {
  return mysql_packet(
      1, "\xff"s + static_cast<char>(code & 0xff) + static_cast<char>(code >> 8) + "#HY000message");
}

std::string galera_status(const std::string& group, const std::string& ready) {
  const auto cell = [](const std::string& text) { return static_cast<char>(text.size()) + text; };
  const std::string end = "\xfe\0\0\x02\0"s;
  return mysql_packet(1, "\x02") + mysql_packet(2, "name") + mysql_packet(3, "value") +
         mysql_packet(4, end) + mysql_packet(5, cell("wsrep_cluster_conf_id") + cell(group)) +
         mysql_packet(6, cell("wsrep_ready") + cell(ready)) + mysql_packet(7, end);
}

// Writes through a client of `system`. The server acknowledges each SET SESSION and gives
// `responses` to the other statements in turn; after the last one it closes the connection.
class SqlSystems : public ::testing::Test {
 protected:
  Kind write(System& system, const Statements& responses, int times = 1) {
    settings_.clear();
    const testing::HttpServer server([&](testing::Peer& peer) {
      peer.send(mysql_packet(0, "\n8.0.11\0"s));
      peer.read_some();  // The login.
      peer.send(ok_packet(2));
      for (auto next = responses.begin(); next != responses.end();) {
        const std::string packet = peer.read_some();
        if (packet.size() < 5) return;
        const std::string statement = packet.substr(5);
        const bool sets = statement.starts_with("SET SESSION");
        if (sets) settings_.push_back(statement);
        peer.send(sets ? ok_packet() : *next++);
      }
    });
    ExistingCluster cluster({{.address = "127.0.0.1", .port = server.port()}}, folder_.path());
    const auto client = system.connect(cluster, cluster.nodes().front());
    Kind kind = Kind::invoke;
    for (int i = 0; i < times; ++i)
      kind = client
                 ->invoke({.f = "write", .key = "k", .value = 1},
                          Clock::now() + std::chrono::seconds(20))
                 .kind;
    return kind;
  }

  Statements settings_of(const std::unique_ptr<System>& system) {
    EXPECT_EQ(write(*system, {ok_packet(), ok_packet()}), Kind::ok);
    return settings_;
  }

 private:
  TemporaryFolder folder_;
  Statements settings_;
};

TEST_F(SqlSystems, AnExistingTidbKeepsItsCommitProtocol) {
  EXPECT_EQ(settings_of(attached("tidb", testing::make_plugin<System>("tidb"))), Statements{});
  EXPECT_EQ(settings_of(attached(
                "tidb", testing::make_plugin<System>("tidb", {{"read-staleness", {"2"}}}))),
            Statements{"SET SESSION tidb_read_staleness = -2"});
  EXPECT_EQ(
      settings_of(testing::make_plugin<System>("tidb")),
      (Statements{"SET SESSION tidb_enable_async_commit = 0", "SET SESSION tidb_enable_1pc = 0"}));
}

TEST_F(SqlSystems, AnExistingGaleraKeepsItsSyncWaitUnlessTheUserGivesOne) {
  const Statements seven{"SET SESSION wsrep_sync_wait = 7"};
  EXPECT_EQ(settings_of(attached("galera", testing::make_plugin<System>("galera"))), Statements{});
  EXPECT_EQ(settings_of(
                attached("galera", testing::make_plugin<System>("galera", {{"sync-wait", {"7"}}}))),
            seven);
  EXPECT_EQ(settings_of(testing::make_plugin<System>("galera")), seven);
}

TEST_F(SqlSystems, AGaleraDeadlockIsDefiniteOnlyInAnUnchangedGroup) {
  const auto galera = testing::make_plugin<System>("galera");
  const std::string before = galera_status("3", "ON");
  const std::string deadlock = error_packet(1213);
  EXPECT_EQ(write(*galera, {before, deadlock, before}), Kind::fail);
  EXPECT_EQ(write(*galera, {before, deadlock, galera_status("4", "ON")}), Kind::info);
  EXPECT_EQ(write(*galera, {before, deadlock, galera_status("-1", "OFF")}), Kind::info);
  EXPECT_EQ(write(*galera, {before, deadlock, error_packet(1205)}), Kind::info);
}

TEST_F(SqlSystems, GaleraNotReadyIsDefiniteOnlyIfTheNodeWasSoBefore) {
  const auto galera = testing::make_plugin<System>("galera");
  const std::string ready = galera_status("3", "ON");
  const std::string cut_off = galera_status("-1", "OFF");
  const std::string not_ready = error_packet(1047);
  EXPECT_EQ(write(*galera, {cut_off, not_ready}), Kind::fail);
  EXPECT_EQ(write(*galera, {ready, not_ready}), Kind::info);
  EXPECT_EQ(write(*galera, {cut_off, not_ready, ready, not_ready}, 2), Kind::info);
}

}  // namespace
}  // namespace clew
