#include <gtest/gtest.h>

#include <fstream>

#include "checkers/oracles/oracle.h"
#include "harness/store/node_files.h"
#include "tests/support/ruled.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

class SdkAssertionFiles : public ::testing::Test {
 protected:
  // As the SDKs write it. `state`: "declared", "true" or "false".
  static std::string line(const std::string& type, bool must_hit, const std::string& message,
                          const std::string& state) {
    const Value assertion =
        Value::object({{"location", parse_json(R"({"file":"log.go","begin_line":12})")},
                       {"details", parse_json(R"({"text":"\\\"}}}"})")},
                       {"assert_type", type},
                       {"message", message},
                       {"id", message},
                       {"hit", state != "declared"},
                       {"must_hit", must_hit},
                       {"condition", state == "true"}});
    return to_json(Value::object({{"antithesis_assert", assertion}})) + "\n";
  }
  void plant(const std::string& node, const std::string& text, int start = 1) const {
    const auto folder = folder_.path() / "nodes" / node;
    std::filesystem::create_directories(folder);
    std::ofstream(folder / ("assertions-" + std::to_string(start) + ".jsonl")) << text;
  }
  VerdictWithFindings verdict() const { return checked(*oracle_named("assertions"), {}, run_); }

  TemporaryFolder folder_;
  RunEvidence run_{.nodes = {"n1", "n2"},
                   .read_node_files = node_files_in(folder_.path(), {"n1", "n2"})};
};

TEST_F(SdkAssertionFiles, WithoutAssertionsThereIsNoVerdict) {
  EXPECT_EQ(verdict().reason, "no verdict");
  plant("n1", "{\"antithesis_sdk\":{}}\n");
  EXPECT_EQ(verdict().reason, "no verdict");
}

TEST_F(SdkAssertionFiles, AFailureBeforeARestartCounts) {
  plant("n2", line("always", true, "no gap", "true") + line("always", true, "no gap", "false"));
  plant("n2", line("always", true, "no gap", "true"), 2);
  EXPECT_EQ(verdict().outcome, Outcome::invalid);
  EXPECT_EQ(verdict().reason, "An assertion failed: 'no gap' (log.go:12) on n2");
}

TEST_F(SdkAssertionFiles, EachFailedAssertionIsWaivedByItself) {
  plant("n1", line("always", true, "no gap", "false") + line("always", true, "one vote", "false"));
  const std::vector<RuledFinding> symptoms = verdict().findings;
  ASSERT_EQ(symptoms.size(), 2U);
  EXPECT_EQ(symptoms[0].signature.text, "no gap");
  EXPECT_EQ(symptoms[1].signature.text, "one vote");
}

TEST_F(SdkAssertionFiles, OptionalAssertionsFailOnlyWhenHit) {
  for (const char* type : {"always", "reachability"}) {
    plant("n1", line(type, false, "m", "declared"));
    EXPECT_EQ(verdict().outcome, Outcome::valid) << type;
    plant("n1", line(type, false, "m", "false"));
    EXPECT_EQ(verdict().outcome, Outcome::invalid) << type;
  }
}

TEST_F(SdkAssertionFiles, OnlyTheLastLineMayBeCut) {
  const std::string good = line("always", true, "m", "true");
  plant("n1", good + good.substr(0, 50));
  EXPECT_EQ(verdict().reason, "no assertion failed, of 1");
  plant("n1", good.substr(0, 50) + "\n" + good);
  EXPECT_EQ(verdict().outcome, Outcome::unknown);
}

TEST_F(SdkAssertionFiles, RecordsNeedNoLineBreaks) {
  std::string text = line("always", true, "m", "true") + line("always", true, "m", "false");
  std::erase(text, '\n');
  plant("n1", text);
  EXPECT_EQ(verdict().outcome, Outcome::invalid);
}

TEST_F(SdkAssertionFiles, UnmetGoalsAreGapsAndNoViolations) {
  plant("n1", line("sometimes", true, "met", "false") + line("sometimes", true, "unmet", "false") +
                  line("reachability", true, "reached", "true") +
                  line("always", true, "never run", "declared") +
                  line("always", false, "optional", "declared"));
  plant("n2", line("sometimes", true, "met", "true"));
  EXPECT_EQ(verdict().outcome, Outcome::valid);
  Coverage coverage;
  oracle_named("assertions")->cover(run_, coverage);
  std::string text;
  for (const Reached& each : coverage.situations)
    text += each.what + "=" + std::to_string(each.count) + " ";
  for (const Untested& each : coverage.untested) text += each.what + " ";
  EXPECT_EQ(text, "reached=1 met=1 unmet=0 the assertion 'never run' the assertion 'unmet' ");
}

}  // namespace
}  // namespace clew
