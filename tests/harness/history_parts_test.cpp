#include "harness/store/history_parts.h"

#include <gtest/gtest.h>

namespace clew {
namespace {

TEST(HistoryParts, EveryKindOfValueComesBackAsItWas) {
  const std::string json =
      R"({"z":[null,true,false,-7,42.0,18446744073709551616,"","é\u000a"],"":{},"a":{"b":[[]]}})";
  constexpr std::int64_t count = 3000;  // Most of them go to the disk.
  HistoryParts parts(2, {});
  for (std::int64_t i = 0; i < count; ++i)
    parts.add({.index = i, .time = Nanos(i), .f = "write", .key = "k", .value = parse_json(json)});
  const std::vector<Op> ops = parts.events_of({"k"});
  ASSERT_EQ(std::ssize(ops), count);
  for (const Op& op : ops) ASSERT_EQ(to_json(op.value), json) << op.index;
}

}  // namespace
}  // namespace clew
