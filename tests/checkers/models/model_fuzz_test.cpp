#include "tests/checkers/models/model_fuzz.h"

#include <gtest/gtest.h>

#include <numeric>

#include "checkers/models/models.h"
#include "tests/support/property.h"

namespace clew {
namespace {

const std::uint64_t histories = testing::property_cases(400);

class ModelFuzz : public ::testing::TestWithParam<std::string> {};

// clew_model_fuzz does the same for as long as it is told to.
TEST_P(ModelFuzz, EveryEngineSaysWhatAllOrdersOfThePlainProgramSay) {
  testing::ModelFuzzCount count;
  for (std::uint64_t i = 0; i < histories; ++i) {
    Rng rng = Rng::stream(testing::property_seed(1), GetParam() + " " + std::to_string(i));
    const std::string wrong = testing::model_fuzz_once(GetParam(), rng, count);
    ASSERT_EQ(wrong, "") << GetParam() << ", history " << i << " of seed "
                         << testing::property_seed(1);
  }
  // The comparison must have compared something.
  EXPECT_EQ(count.frontier, histories);
  // A stream cannot tell where a process did several things at one time.
  EXPECT_LT(count.unsure, count.tied + histories / 20);
  EXPECT_GT(count.valid, histories / 5);
  EXPECT_GT(count.cores, histories / 20);
  EXPECT_GT(std::accumulate(count.kin.begin(), count.kin.end(), 0U), histories / 2);
  EXPECT_EQ(count.certificates, histories);
}

TEST_P(ModelFuzz, NecessaryConditionsAndLikelyOrdersAgreeWithAllOrders) {
  constexpr std::uint64_t usual = 1000;
  const std::uint64_t cases = testing::property_cases(usual);
  testing::ShortcutCount count;
  Rng rng = Rng::stream(testing::property_seed(2), GetParam());
  for (std::uint64_t i = 0; i < cases; ++i)
    ASSERT_EQ(testing::shortcut_fuzz_once(GetParam(), rng, i < usual || i % 16 == 0, count), "")
        << GetParam() << ", history " << i << " of seed " << testing::property_seed(2);
  EXPECT_GT(count.valid, cases / 5);
  EXPECT_GT(count.likely, count.valid * 98 / 100);
  std::uint64_t refuted = 0;
  for (const auto& [rule, histories_of_rule] : count.refuted) refuted += histories_of_rule;
  if (GetParam() == "append-list") return;  // Its decider needs no search in the first place.
  EXPECT_GT(refuted, (cases - count.valid) / (GetParam() == "kv" ? 25 : 5));
  if (GetParam().find("register") == std::string::npos) return;
  EXPECT_GT(count.local_proofs, (cases - count.valid) / 10);
}

INSTANTIATE_TEST_SUITE_P(Models, ModelFuzz, ::testing::ValuesIn(testing::fuzzed_models()),
                         [](const auto& model) {
                           std::string name = model.param;
                           for (char& letter : name)
                             if (letter == '-') letter = '_';
                           return name;
                         });

TEST(ModelFuzzing, LeavesNoModelOut) {
  EXPECT_EQ(testing::fuzzed_models().size(), models().size());
}

}  // namespace
}  // namespace clew
