#include <gtest/gtest.h>

#include "tests/checkers/transactions/all_commit_orders.h"
#include "tests/checkers/transactions/certified.h"

namespace clew::testing {
namespace {

Certified certify_from(const History& history, const std::string& level, const Value& initial) {
  Options options;
  options.set(isolation_option, {level});
  return certify(*transaction_checker(Datatype::rw_register, options, initial), history);
}

std::vector<Op> with_nil_as(std::vector<Op> ops, const Value& initial) {
  for (Op& op : ops) {
    if (op.kind != Kind::ok) continue;
    Value::List steps = op.value.as_list();
    for (Value& step : steps)
      if (step.as_list()[2].is_nil()) step = Value::List{"r", step.as_list()[1], initial};
    op.value = std::move(steps);
  }
  return ops;
}

TEST(InitialState, AnyValueInPlaceOfNilGivesTheSameCertifiedVerdict) {
  for (int i = 0; i < 600; ++i) {
    Rng rng = Rng::stream(9, std::to_string(i));
    const std::vector<Op> ops = ops_of(small_history(rng, false));
    const std::string level = txn::name_of(rng.pick(all_levels()));
    const Value initial = i % 2 == 0 ? Value(0) : Value("empty");
    const Certified plain = certify_from(History(ops), level, {});
    const Certified other = certify_from(History(with_nil_as(ops, initial)), level, initial);
    ASSERT_EQ(other.verdict.outcome, plain.verdict.outcome) << other.history;
    ASSERT_EQ(other.anomalies(), plain.anomalies()) << other.history;
    ASSERT_EQ(other.holds(), plain.holds()) << other.verified() << other.history;
  }
}

Certified completions_from_zero(const std::vector<std::string>& txns) {
  std::string text;
  for (const std::string& txn : txns) text += "{:process 0 " + txn + "}\n";
  return certify_from(history_in(text), "serializable", 0);
}

TEST(InitialState, NilIsThenAValueThatNobodyWrote) {
  const Certified certified = completions_from_zero({":type :ok :value [[:r 1 nil]]"});
  EXPECT_EQ(certified.anomalies(), std::vector<std::string>{"garbage-read"});
  EXPECT_EQ(certified.verified(), "invalid as serializable from the initial value 0: verified");
}

TEST(InitialState, AWriteOfItMakesItsReadsUnknownUnlessItFailed) {
  const std::string read = ":type :ok :value [[:r 1 0]]", write = ":value [[:w 1 0]] :type ";
  EXPECT_TRUE(completions_from_zero({write + ":ok", read}).verdict.cause.is("value-written-twice"));
  for (const Certified& certified :
       {completions_from_zero({write + ":fail", read}), completions_from_zero({write + ":ok"})})
    EXPECT_EQ(certified.verified(), "valid as serializable from the initial value 0: verified");
}

TEST(InitialState, TheVerifierDoesNotTakeAnotherValueOnTrust) {
  Certified certified = completions_from_zero({":type :ok :value [[:r 1 0]]"});
  ASSERT_TRUE(certified.holds());
  const std::string member = R"("initial":0)";
  certified.certificate.replace(certified.certificate.find(member), member.size(),
                                R"("initial":1)");
  EXPECT_TRUE(certified.verified().starts_with("does not hold"));
}

}  // namespace
}  // namespace clew::testing
