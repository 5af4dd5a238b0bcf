// Histories with known verdicts, from Elle, elle-cli and real servers.

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>

#include "checkers/transactions/bank.h"
#include "checkers/transactions/level.h"
#include "harness/io/input.h"
#include "harness/util/nearest.h"
#include "tests/checkers/transactions/certified.h"

namespace clew::testing {
namespace {

// Empty if the row asks for single anomalies instead of a level.
std::string level_in(const std::string& asked) {
  static const std::regex models(R"(:consistency-models \[:([a-z-]+)\])");
  if (std::smatch match; std::regex_search(asked, match, models)) return match.str(1);
  return contains(txn::level_names(), asked) ? asked : "";
}

TEST(PublishedTransactions, EachGetsItsVerdictWithAVerifiedCertificate) {
  const char* given = std::getenv("CLEW_HISTORIES");
  const auto folder = std::filesystem::path(given ? given : "$CLEW_HISTORIES") / "transactions";
  std::ifstream table(folder / "EXPECTED.tsv");
  if (!table) GTEST_SKIP() << "no recorded histories at " << folder;
  // Where Elle says unknown, or passes a read of a value that nobody wrote.
  const std::map<std::string, std::string> sharper{
      {"elle-tests/la-02-checker.edn read-uncommitted", "valid"},
      {"elle-tests/rw-26-checker.edn strict-serializable", "invalid"},
      {"elle-tests/rw-35-checker.edn read-committed", "invalid"},
      {"elle-tests/rw-38-checker.edn serializable", "invalid"}};
  int rows = 0;
  for (std::string line; std::getline(table, line);) {
    std::istringstream cells(line);
    std::string file, kind, asked, verdict;
    for (std::string* cell : {&file, &kind, &asked, &verdict}) std::getline(cells, *cell, '\t');
    const std::string level = level_in(asked);
    if (level.empty() && kind != "bank") continue;
    SCOPED_TRACE(line);
    const History history = history_in(read_input(folder / file));
    const Datatype datatype = kind == "list-append" ? Datatype::list_append : Datatype::rw_register;
    const Certified certified =
        kind == "bank" ? certify(*bank_checker({}), history) : certify(history, datatype, level);
    const auto differs = sharper.find(file + " " + level);
    EXPECT_EQ(to_string(certified.verdict.outcome),
              differs == sharper.end() ? verdict.substr(0, verdict.find(' ')) : differs->second);
    EXPECT_TRUE(certified.holds()) << certified.verified();
    ++rows;
  }
  EXPECT_GE(rows, 60);
}

}  // namespace
}  // namespace clew::testing
