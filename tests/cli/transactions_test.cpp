#include <gtest/gtest.h>

#include "harness/store/store.h"
#include "harness/value.h"
#include "tests/checkers/transactions/certified.h"
#include "tests/checkers/transactions/simulated_database.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

const char* const write_skew = R"(
{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:append :x 1]]}
{:process 0, :type :ok, :f :txn, :value [[:r :x []] [:append :y 1]]}
{:process 1, :type :ok, :f :txn, :value [[:r :y []] [:append :x 1]]}
)";

class TransactionsCommand : public ::testing::Test {
 protected:
  void write(const std::string& name, const std::string& text) {
    std::ofstream(folder_.path() / name) << text;
  }
  CommandResult run(const std::vector<std::string>& words) {
    return testing::clew(words, folder_.path());
  }
  void expect(const std::vector<std::string>& words, int exit_code, const std::string& part) {
    const CommandResult result = run(words);
    EXPECT_EQ(result.exit_code, exit_code) << result.out << result.err;
    EXPECT_NE((result.out + result.err).find(part), std::string::npos) << result.out << result.err;
  }
  TemporaryFolder folder_;
};

TEST_F(TransactionsCommand, ListAppendIsRecognizedAndCheckedAtTheGivenLevel) {
  write("h.edn", write_skew);
  expect({"check", "h.edn"}, 1, "violated by G2-item. Strongest not refuted: strong-snapshot");
  expect({"check", "h.edn"}, 1, "rw on key x: op 0 read [], without op 1's append of 1");
  expect({"check", "h.edn", "--isolation", "snapshot-isolation"}, 0, "snapshot-isolation holds");
  expect({"check", "h.edn", "--svg", "cycle.svg"}, 1, "G2-item");
  EXPECT_NE(testing::whole(folder_.path() / "cycle.svg").find("rw on key y"), std::string::npos);
}

TEST_F(TransactionsCommand, OptionsThatDoNotApplyAreRefused) {
  write("h.edn", write_skew);
  write("register.edn", "{:process 0 :type :invoke :f :write :value 1}");
  expect({"check", "h.edn", "--isolation", "serialisable"}, 254, "did you mean 'serializable'");
  expect({"check", "h.edn", "--model", "list-apend"}, 254, "did you mean 'list-append'");
  expect({"check", "h.edn", "--model", "rw-register"}, 254, "line 2: event 0: ");
  expect({"check", "h.edn", "--model", "set", "--isolation", "serializable"}, 254, "not to set");
  expect({"check", "h.edn", "--initial", "0"}, 254, "start empty");
  expect({"check", "register.edn", "--isolation", "serializable"}, 254, "this history has none");
  expect({"test", "etcd", "--dry-run", "--isolation", "serializable"}, 254, "not to register");
  expect({"check", "register.edn", "--model", "rw-register"}, 2, "UNKNOWN (vacuous");
}

TEST_F(TransactionsCommand, TheVerifierAcceptsBothVerdicts) {
  write("h.edn", write_skew);
  ASSERT_EQ(run({"convert", "h.edn", "-o", "h.jsonl"}).exit_code, 0);
  for (const auto& [level, line] :
       {std::pair{"serializable", "invalid as serializable: verified\n"},
        {"snapshot-isolation", "valid as snapshot-isolation: verified\n"}}) {
    run({"check", "h.jsonl", "--isolation", level, "--certificate", "proof.json"});
    EXPECT_EQ(run_command({CLEW_VERIFY_BINARY, "h.jsonl", "proof.json"},
                          Clock::now() + std::chrono::seconds(500), folder_.path())
                  .out,
              line);
  }
}

TEST_F(TransactionsCommand, ARunIsCheckedAtItsPromisedLevelIfThatIsExpected) {
  std::filesystem::create_directory(folder_.path() / "run");
  write("run/history.jsonl", testing::jsonl_of(testing::history_in(write_skew).ops()));
  write("run/run.json", run_info_to_json({.system = "etcd",
                                          .workload = "list-append",
                                          .nodes = {"n1"},
                                          .concurrency = 2,
                                          .promise = {.isolation = "snapshot-isolation"}}));
  const auto checked = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {"check", "./run", "--model", "list-append", "--json"});
    const Value results = parse_json(run(words).out);
    const Value& verdict = results.find("checkers")->as_list().at(0);
    return verdict.find("isolation")->as_text() + " " + verdict.find("verdict")->as_text();
  };
  EXPECT_EQ(checked({}), "strict-serializable invalid");
  EXPECT_EQ(checked({"--expect", "promised"}), "snapshot-isolation valid");
  EXPECT_EQ(checked({"--expect", "promised", "--isolation", "serializable"}),
            "serializable invalid");
}

// A gate makes `check` read the file as it reads small ones.
TEST_F(TransactionsCommand, ALargeFileGetsTheSameResultsFromBothReaders) {
  Rng rng(1);
  std::string text;
  testing::simulate({.base = txn::Base::snapshot_isolation, .txns = 6000, .unknown = 0.01}, rng,
                    [&](const Op& op) { text += testing::jepsen_line(op); });
  write("h.edn", text);
  const Value quick = parse_json(run({"check", "h.edn", "--json"}).out),
              full = parse_json(run({"check", "h.edn", "--json", "--gate", "p99<1s"}).out);
  const Value piped =
      parse_json(run_command({"/bin/sh", "-c", "\"$0\" check - --json < h.edn", CLEW_BINARY},
                             Clock::now() + std::chrono::seconds(500), folder_.path())
                     .out);
  EXPECT_EQ(*piped.find("perf"), *quick.find("perf"));
  EXPECT_EQ(quick.find("verdict")->as_text(), "invalid");
  EXPECT_TRUE(quick.find("perf")->find("bins")->as_list().empty());
  for (const char* name : {"sentence", "fingerprints", "ops", "errors", "duration_ns", "warnings"})
    EXPECT_EQ(to_json(*quick.find(name)), to_json(*full.find(name))) << name;
  for (const char* name : {"p50_ns", "p95_ns", "p99_ns", "max_ns", "ok_per_second",
                           "longest_outage_ns", "outage_from_ns"})
    EXPECT_EQ(*quick.find("perf")->find(name), *full.find("perf")->find(name)) << name;
}

}  // namespace
}  // namespace clew
