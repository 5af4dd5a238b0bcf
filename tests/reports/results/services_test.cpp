// Reports keep the services and roles of a cluster apart, and clew's own doing from the system's.

#include <gtest/gtest.h>

#include <fstream>

#include "harness/analysis/elections.h"
#include "harness/io/activity_file.h"
#include "harness/store/election_journal.h"
#include "reports/diagram/diagram.h"
#include "reports/results/findings.h"
#include "reports/results/lead.h"
#include "reports/results/main_gaps.h"
#include "reports/results/performance.h"
#include "tests/support/findings.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using std::chrono::seconds;

class Services : public ::testing::Test {
 protected:
  void append(const std::filesystem::path& file, const std::string& line) const {
    std::filesystem::create_directories((folder_.path() / file).parent_path());
    std::ofstream(folder_.path() / file, std::ios::app) << line << '\n';
  }
  void log(const std::string& file, int second, const std::string& text) const {
    append("nodes/" + file, "2001-09-09 01:46:4" + std::to_string(second) + ".000 " + text);
  }
  void decoded_win(const std::string& node, std::int64_t term) const {
    append("elections.jsonl", to_json(JsonFields::encode(FirstAppend{seconds(term), node, term})));
  }
  void message(NodeActivity it) const {
    it.from = results_.zero + seconds(4);
    it.to = it.from + std::chrono::milliseconds(1);
    append("activity/events.jsonl", to_json(JsonFields::encode(it)));
  }
  void fault(const std::string& kind, const std::string& place, Parameters parameters = {}) {
    results_.faults = {{.id = "it",
                        .fault = kind,
                        .target = "all",
                        .parameters = std::move(parameters),
                        .applied = seconds(2),
                        .healed = seconds(20),
                        .hit = Value::object({{"nodes", Value::List{place}}}),
                        .verified = true}};
  }
  std::size_t elections(const SystemFacts& facts = {}) const {
    return find_elections(folder_.path(), results_, facts).size();
  }
  bool diagram_has(const std::string& text) const {
    return draw_findings(folder_.path(), testing::ruled(results_)).at(0).svg.find(text) !=
           std::string::npos;
  }
  std::string cause() const { return leading_findings(testing::ruled(results_)).at(0).headline; }

  TemporaryFolder folder_;
  Results results_{.system = "store",
                   .nodes = {"n1", "n2", "n3"},
                   .zero = seconds(1'000'000'000),
                   .outcome = Outcome::invalid,
                   .verdicts = {{.checker = "progress",
                                 .outcome = Outcome::invalid,
                                 .onset = Onset{seconds(3), seconds(9)}}},
                   .by_node = {{"n2", {}}, {"n3", {}}}};
};

TEST_F(Services, TheElectionsOfACoordinatorAreNotThoseOfTheSystem) {
  for (const char* file : {"n3/etcd.log", "n3/database.log"}) log(file, 0, "started");
  decoded_win("n3", 2);
  decoded_win("n2", 3);
  results_.leaders = {{"n1", 1, seconds(0), seconds(2)}, {"n2", 3, seconds(4), seconds(9)}};
  EXPECT_EQ(elections(), 0U);
  results_.leaders.front() = {"n3", 2, seconds(2), seconds(3)};
  EXPECT_EQ(elections(), 2U);
}

TEST_F(Services, NorAreThoseOfAnotherRole) {
  decoded_win("n1", 2);
  decoded_win("n2", 3);
  results_.roles = {{"etcd", {"n1"}}, {"database", {"n2", "n3"}}};
  EXPECT_EQ(elections({.roles = {{"etcd", 1}, {"database", 2, 1, true, true}}}), 1U);
  EXPECT_EQ(results_from_json(results_to_json(results_)).roles, results_.roles);
  EXPECT_TRUE(diagram_has(">database<"));
}

TEST_F(Services, ArrowsNameTheirService) {
  message({.node = 1, .receiver = 2, .what = "vote", .term = 7, .service = "etcd"});
  message({.node = 2, .receiver = 3, .bytes = 99, .service = "database"});
  EXPECT_TRUE(diagram_has("etcd: vote t7"));
  EXPECT_TRUE(diagram_has("database: 99 B"));
}

TEST_F(Services, ATalkativeServiceDoesNotCrowdOutAnother) {
  for (char letter = 'g'; letter <= 'z'; ++letter)
    log("n2/etcd.log", 8, " ERROR " + std::string(9, letter));
  for (int i = 0; i < 5; ++i) log("n3/database.log", 4, "stuck");
  EXPECT_TRUE(diagram_has("n3/database: stuck"));
}

TEST_F(Services, ARareWarningStandsOutAmongTheLinesOfAStart) {
  const std::string thread = "[QuorumPeer[myid=5](plain=0.0.0.0:2181)(secure=disabled)] ";
  const std::string logger = " org.apache.zookeeper.server.quorum.Learner - ";
  for (const int second : {1, 5})
    for (char letter = 'g'; letter <= 'z'; ++letter)
      log("n2/log", second, "[main] INFO " + std::string(9, letter));
  for (char letter = 'g'; letter <= 'z'; ++letter)
    log("n3/log", 4, std::string(thread).append("INFO").append(logger).append(9, letter));
  log("n3/log", 4, thread + "WARN" + logger + "Got zxid 0x60000000c");
  EXPECT_TRUE(diagram_has("n3: WARN Learner - Got zxid 0x60000000c"));
}

TEST_F(Services, ANodeIsDrawnAsPausedOnlyIfAllOfItIs) {
  const std::string whole = R"(data-kind="paused")", part = R"(data-kind="partly-stopped")";
  fault("pause", "n2");
  EXPECT_TRUE(diagram_has(whole) && !diagram_has(part));
  fault("pause", "n2/etcd");
  EXPECT_TRUE(!diagram_has(whole) && diagram_has(part));
  fault("pause", "n2", {{"first-process", "true"}});
  EXPECT_TRUE(!diagram_has(whole) && diagram_has(part));
}

TEST_F(Services, AHeadlineNamesABareMajorityAndAFaultWithoutEvidence) {
  EXPECT_TRUE(cause().ends_with("with no fault active"));
  fault("quorum", "n3");
  EXPECT_TRUE(cause().ends_with("during quorum n3 (2.0–20.0 s)")) << cause();
  fault("partition", "n3");
  results_.faults.front().verified = false;
  EXPECT_TRUE(cause().ends_with("during unconfirmed partition n3 (2.0–20.0 s)")) << cause();
}

TEST_F(Services, APauseOfTheLoadIsNoOutage) {
  std::vector<Op> ops;
  for (const int second : {2, 21})
    for (const Kind kind : {Kind::invoke, Kind::ok})
      ops.push_back({.index = std::ssize(ops),
                     .time = seconds(second),
                     .process = 0,
                     .kind = kind,
                     .f = "write",
                     .value = 1});
  ops[2].time = seconds(2);
  const auto outage_during = [&](const std::string& kind) {
    fault(kind, "n1");
    results_.performance =
        measure(History(ops), results_.faults, {{.name = "write", .changes = true}}, never);
    return results_.performance.longest_outage;
  };
  EXPECT_EQ(outage_during("pause"), seconds(19));
  EXPECT_EQ(main_gap_lines(results_).size(), 1U);
  for (const char* kind : {"write-pause", "client-pause"}) {
    EXPECT_EQ(outage_during(kind), seconds(1));
    EXPECT_EQ(results_.performance.outage_from, seconds(20));
    EXPECT_TRUE(main_gap_lines(results_).empty());
  }
  const auto outage_of_run = [&] {
    return measure(History(ops), {}, {{.name = "write", .changes = true}}, seconds(22))
        .longest_outage;
  };
  EXPECT_EQ(outage_of_run(), seconds(19)) << "the request was open all the time";
  ops[2].time = seconds(21);
  EXPECT_EQ(outage_of_run(), seconds(0)) << "clew waited for a node, and asked for nothing";
}

}  // namespace
}  // namespace clew
