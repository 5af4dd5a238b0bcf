#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/op.h"

// What conditions and read options mean on keys with metadata (docs/reference/client-protocol.md).
// A value of another form throws a UsageError that names `op`.
namespace clew::selection {

struct Item {
  std::string key{};
  Value value{};
  std::int64_t modified = 0, created = 0, version = 0;

  bool operator==(const Item&) const = default;
};
using Items = std::vector<Item>;  // In the order of keys.

const Value& part_of(const Op& op, const Value& object, const char* name,
                     bool (Value::*is_right)() const);
Items items_in(const Op& op, const Value& object, const char* name);

Items within(const Op& op, Items items, const Value& bounds);
bool condition_holds(const Op& op, const Items& all, const Value& condition);
// What is wrong with {"found", "count", "more"} as the result of a read of `all`.
std::optional<std::string> wrong_in_read(const Op& op, const Items& all, const Value& options,
                                         const Value& result);

}  // namespace clew::selection
