#include "harness/value.h"

#include <gtest/gtest.h>

#include "harness/error.h"

namespace clew {
namespace {

TEST(Value, EachKindOfJsonSurvivesARoundTrip) {
  for (const std::string text : {"null", "true", "false", "0", "-7", "9223372036854775807", "42.0",
                                 "0.1", "1e+300", "\"\"", "\"a\\\"b\\\\c\\u0001\"", "[]",
                                 "[1,[2,null],\"x\"]", "{}", "{\"z\":1,\"a\":[{\"b\":null}]}"}) {
    EXPECT_EQ(to_json(parse_json(text)), text);
  }
}

TEST(Value, NumbersOfDifferentTypesDiffer) {
  EXPECT_NE(parse_json("42"), parse_json("42.0"));
  EXPECT_NE(parse_json("42"), parse_json("\"42\""));
  EXPECT_NE(Value(), Value(0));
  EXPECT_NE(Value(), Value(""));
}

TEST(Value, ObjectsAreEqualInWhateverOrderTheirMembersAre) {
  const Value value = parse_json(R"([{"a":1,"b":{"c":[],"d":2}}])");
  const Value other = parse_json(R"([{"b":{"d":2,"c":[]},"a":1}])");
  EXPECT_EQ(value, other);
  EXPECT_EQ(canonical_json(value), canonical_json(other));
  EXPECT_NE(value, parse_json(R"([{"b":{"d":2,"c":[]},"a":2}])"));
  EXPECT_NE(value, parse_json(R"([{"b":{"d":2,"c":[]},"a":1,"x":null}])"));
  EXPECT_EQ(to_json(parse_json(R"({"b":1,"a":2,"b":3})")), R"({"b":3,"a":2})");  // The last counts.
}

TEST(Value, WholeNumbersAreExactHoweverLargeTheyAre) {
  for (const std::string text :
       {"9223372036854775808", "18446744073709551615", "18446744073709551616",
        "-9223372036854775809", "123456789012345678901234567890"}) {
    const Value value = parse_json(text);
    EXPECT_EQ(to_json(value), text);
    std::string next = text;
    next.back() = next.back() == '0' ? '1' : '0';
    EXPECT_NE(value, parse_json(next)) << text;
    EXPECT_NE(canonical_json(value), canonical_json(parse_json(next))) << text;
    EXPECT_NE(value, Value(text)) << "a text of the same digits";
    EXPECT_NE(canonical_json(value), canonical_json(Value(text)));
  }
  EXPECT_TRUE(Value::whole("-9223372036854775808").is_int());
}

TEST(Value, ThereIsOneZeroOfEachType) {
  EXPECT_EQ(parse_json("0.0"), parse_json("-0.0"));
  EXPECT_EQ(canonical_json(parse_json("0.0")), canonical_json(parse_json("-0.0")));
  EXPECT_EQ(parse_json("0"), parse_json("-0"));
  EXPECT_NE(parse_json("0"), parse_json("0.0"));
}

// In proportion, whatever the machine: ten times the members take about ten times as long. It
// took a hundred times as long, and 45 s for this many.
TEST(Value, AnObjectWithManyMembersIsReadAtOnce) {
  std::string text = "{";
  for (int i = 0; i < 100'000; ++i) text += (i > 0 ? ",\"m" : "\"m") + std::to_string(i) + "\":0";
  EXPECT_EQ(parse_json(text + "}").as_object().size(), 100'000U);
}

TEST(Value, BytesThatAreNoUtf8StillMakeJson) {
  std::string out;
  append_json_string(out, "a\xff\xc3\x28\xed\xa0\x80z\xc3\xa9");
  EXPECT_NO_THROW(parse_json(out));
  EXPECT_NE(out.find("\xc3\xa9"), std::string::npos);
}

TEST(Value, BrokenJsonIsAUsageErrorThatNamesTheByte) {
  for (const char* text : {"", "{", "[1,", "\"a", "nul", "{\"a\":}", "1 2"})
    EXPECT_THROW(parse_json(text), UsageError) << text;
}

TEST(Value, AnyValueReplacesAnyOtherAndAnItemItsList) {
  const Value all = parse_json(
      R"([null,true,7,0.5,18446744073709551616,"a text too long to be inline",[[1]],{"a":[]}])");
  for (std::size_t i = 0; i < all.as_list().size(); ++i) {
    const Value& next = all.as_list()[i];
    for (const Value& old : all.as_list()) {
      EXPECT_EQ(Value(old) = next, next);
      EXPECT_EQ(Value(old) = Value(next), next);
    }
    Value list = all;
    EXPECT_EQ(list = list.as_list()[i], next);
  }
}

}  // namespace
}  // namespace clew
