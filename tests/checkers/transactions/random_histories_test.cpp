#include <gtest/gtest.h>

#include "checkers/transactions/window_stream.h"
#include "tests/checkers/transactions/certified.h"
#include "tests/checkers/transactions/simulated_database.h"
#include "tests/checkers/transactions/txn_fuzz.h"
#include "tests/support/property.h"

namespace clew::testing {
namespace {

TEST(RandomTransactions, EveryLevelAgreesWithBruteForce) {
  TxnFuzzCount count;
  const std::uint64_t histories = property_cases(600);
  for (std::uint64_t i = 0; i < histories; ++i) {
    Rng rng = Rng::stream(property_seed(1), std::to_string(i));
    ASSERT_EQ(compare_with_brute_force(rng, i % 2 == 0, count), "") << "history " << i;
  }
  ASSERT_EQ(count.by_level.size(), 15U);
  for (auto& [level, outcomes] : count.by_level) {
    EXPECT_GT(outcomes[Outcome::valid], histories / 6) << level;
    EXPECT_GT(outcomes[Outcome::invalid], histories / 60) << level;
  }
}

TEST(RandomTransactions, LongerHistoriesGetVerifiedCertificates) {
  TxnFuzzCount count;
  const std::uint64_t histories = property_cases(100);
  // Proofs by cases are rare, so some seeds need more histories to have enough of them.
  for (std::uint64_t i = 0; i < (count.with_cases > histories / 80 ? 1U : 10U) * histories; ++i) {
    Rng rng = Rng::stream(property_seed(2), std::to_string(i));
    ASSERT_EQ(certify_simulation(rng, count), "") << "history " << i;
  }
  EXPECT_GT(count.with_cases, histories / 80);
}

TEST(RandomTransactions, ThousandsOfBlindWritesAreOrdered) {
  Rng rng(3);
  const History history(
      simulated({.datatype = Datatype::rw_register, .txns = 3000, .unknown = 0.01}, rng));
  EXPECT_EQ(certify(history, Datatype::rw_register, "strict-serializable").verified(),
            "valid as strict-serializable: verified");
}

TEST(TransactionStream, ItsMemoryDoesNotGrow) {
  Rng rng(4);
  const auto stream = txn::window_stream(Datatype::list_append, {}, 512);
  std::size_t early = 0, late = 0;
  simulate({.txns = 20'000, .unknown = 0.01}, rng, [&](const Op& op) {
    stream->feed(op);
    std::size_t& most = op.index < 4000 ? early : late;
    if (op.index % 256 == 254) most = std::max(most, stream->bytes());
  });
  stream->finish();
  EXPECT_FALSE(stream->violation());
  EXPECT_EQ(stream->judged(), 20'000U);
  EXPECT_LT(late, early * 3 / 2);
}

TEST(TransactionStream, ItFindsALateViolationBeforeTheEnd) {
  Rng rng(5);
  std::vector<Op> ops = simulated({.txns = 3000}, rng);
  std::size_t stale = 4000;
  const auto long_read = [&](const Value& step) {
    return step.as_list()[2].is_list() && step.as_list()[2].as_list().size() > 15;
  };
  while (!long_read(ops.at(stale).value.as_list()[0])) ++stale;
  Value::List steps = ops[stale].value.as_list();
  steps[0] = Value::List{"r", steps[0].as_list()[1], Value()};
  ops[stale].value = steps;

  const auto stream = txn::window_stream(Datatype::list_append, {}, 1024);
  std::size_t fed = 0;
  while (!stream->violation()) stream->feed(ops.at(fed++));
  EXPECT_GT(fed, stale);
  EXPECT_LE(fed, stale + 513);
  EXPECT_EQ(stream->outcome(), Outcome::invalid);
}

}  // namespace
}  // namespace clew::testing
