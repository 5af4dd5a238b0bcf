#include "checkers/directories/query.h"

#include <gtest/gtest.h>

#include "harness/error.h"

namespace clew {
namespace {

// b and d tie in their version.
const std::string key_a = R"(["a", 10, 7, 2, 3])", key_b = R"(["b", 11, 4, 4, 1])",
                  key_d = R"(["d", 12, 9, 9, 1])";

Op with(const std::string& usual, const std::string& changes) {
  const Value changed = parse_json("{" + changes + "}");
  Value::Object members = parse_json(usual).as_object();
  for (auto& [name, value] : members)
    if (const Value* other = changed.find(name)) value = *other;
  return {.f = "query", .value = Value::object(std::move(members))};
}

// "" if the response is right. The arguments replace members of a plain query and its result.
std::string judge_query(const std::string& request, const std::string& response) {
  const std::string all = "[" + key_a + "," + key_b + "," + key_d + "]";
  return wrong_in_query(
             with(R"({"if": {"from": "a", "to": "b", "each": ["version", "=", 3]}, "from": "a",
                      "to": "f", "where": [], "sort": "key", "descending": false, "limit": 0,
                      "returns": "values"})",
                  request),
             with(R"({"succeeded": true, "count": 3, "more": false, "all": )" + all +
                      R"(, "found": )" + all + "}",
                  response))
      .value_or("");
}

std::string found(const std::string& entries) { return R"("found": [)" + entries + "]"; }

TEST(Query, AcceptsWhatItsOptionsSelect) {
  EXPECT_EQ(judge_query("", ""), "");
  EXPECT_EQ(judge_query(R"("from": "b", "to": "d")", found(key_b) + R"(, "count": 1)"), "");
  EXPECT_EQ(judge_query(R"("returns": "count", "limit": 1)", found("")), "");
  EXPECT_EQ(judge_query(R"("returns": "keys", "where": [["created", ">", 4]], "limit": 1)",
                        found(R"(["d", null, 9, 9, 1])")),
            "");
  EXPECT_EQ(judge_query(R"("sort": "modified", "descending": true, "limit": 2)",
                        found(key_d + "," + key_a) + R"(, "more": true)"),
            "");
  for (const std::string& tied : {key_b, key_d})
    EXPECT_EQ(judge_query(R"("sort": "version", "limit": 1)", found(tied) + R"(, "more": true)"),
              "");
}

TEST(Query, FindsALimitThatIsAppliedBeforeTheSortTheFilterOrTheCount) {
  const std::string other_keys = "returns other keys or values than its options select";
  EXPECT_EQ(judge_query(R"("sort": "modified", "limit": 1)", found(key_a) + R"(, "more": true)"),
            other_keys);
  EXPECT_EQ(judge_query(R"("where": [["modified", ">", 7]], "limit": 1)", found("")), other_keys);
  EXPECT_EQ(judge_query(R"("limit": 1)", found(key_a) + R"(, "more": true, "count": 2)"),
            "has the wrong count");
  EXPECT_EQ(judge_query(R"("sort": "version", "limit": 2)",
                        found(key_b + "," + key_b) + R"(, "more": true)"),
            other_keys);
  EXPECT_EQ(judge_query(R"("limit": 3)", R"("more": true)"), "claims that there are more keys");
  EXPECT_EQ(judge_query(R"("limit": 1)", found(key_a)), "denies that there are more keys");
}

TEST(Query, AConditionMustHoldForEachKeyOrForZeroWhereThereIsNone) {
  EXPECT_EQ(judge_query(R"("if": {"from": "a", "to": "c", "each": ["modified", ">", 4]})", ""),
            "takes the wrong branch");
  EXPECT_EQ(judge_query(R"("if": {"from": "c", "to": "d", "each": ["created", "=", 0]})", ""), "");
  EXPECT_EQ(judge_query(R"("if": {"from": "c", "to": "d", "each": ["created", "!=", 0]})", ""),
            "takes the wrong branch");
}

TEST(Query, AResponseOfAnotherFormIsRefused) {
  EXPECT_THROW(judge_query("", found(R"(["a", 10])")), UsageError);
  EXPECT_THROW(judge_query("", R"("count": null)"), UsageError);
}

}  // namespace
}  // namespace clew
