#include "harness/io/history_parts.h"

#include <gtest/gtest.h>

#include <random>

#include "harness/io/history_file.h"

namespace clew {
namespace {

TEST(HistoryParts, EveryKindOfValueComesBackAsItWas) {
  const std::string json =
      R"({"z":[null,true,false,-7,42.0,18446744073709551616,"","é\n"],"":{},"a":{"b":[[]]}})";
  constexpr std::int64_t count = 3000;  // Most of them go to the disk.
  HistoryParts parts(2, {});
  for (std::int64_t i = 0; i < count; ++i)
    parts.add({.index = i, .time = Nanos(i), .f = "write", .key = "k", .value = parse_json(json)});
  const std::vector<Op> ops = parts.events_of({"k"});
  ASSERT_EQ(std::ssize(ops), count);
  for (const Op& op : ops) ASSERT_EQ(to_json(op.value), json) << op.index;
}

std::string lines_of(const std::vector<Op>& ops) {
  std::string text;
  for (const Op& op : ops) append_history_line(text, op);
  return text;
}

TEST(HistoryParts, NothingRemainsOfTheEventsThatAPartOverwrites) {
  std::mt19937_64 random(1);
  const auto number = [&] { return static_cast<std::int64_t>(random() >> random() % 64); };
  const auto text = [&] {
    return std::string(random() % 2 * (random() % 40), static_cast<char>('a' + random() % 26));
  };
  HistoryParts parts(3, {});
  std::vector<std::vector<Op>> added(parts.size());
  for (int i = 0; i < 9000; ++i) {
    const Value::List values{Value(), number(), text(), Value::List{text(), number()}};
    const Op op{.index = number(),
                .time = Nanos(number()),
                .process = i,
                .kind = static_cast<Kind>(random() % 4),
                .f = text(),
                .key = text(),
                .value = values[random() % values.size()],
                .node = text(),
                .error = text(),
                .revision = random() % 2 == 0 ? 0 : number()};
    parts.add(op);
    added[parts.part_of(op.key)].push_back(op);
  }
  std::vector<Op> ops;
  for (std::size_t part = 0; part < parts.size(); ++part) {
    ops = parts.events(part, nullptr, std::move(ops));
    ASSERT_TRUE(lines_of(ops) == lines_of(added[part])) << part;
  }
}

}  // namespace
}  // namespace clew
