#pragma once

#include <optional>
#include <string>
#include <utility>

#include "harness/value.h"

namespace clew {

// Replaces each string, at any depth, for which `convert` has a result.
template <class Convert>
Value convert_strings(const Value& value, const Convert& convert) {
  if (value.is_text()) {
    std::optional<std::string> converted = convert(value.as_text());
    return converted ? Value(std::move(*converted)) : value;
  }
  if (value.is_list()) {
    Value::List items;
    for (const Value& item : value.as_list()) items.push_back(convert_strings(item, convert));
    return items;
  }
  if (!value.is_object()) return value;
  Value::Object members;
  for (const auto& [name, member] : value.as_object())
    members.emplace_back(name, convert_strings(member, convert));
  return Value::object(std::move(members));
}

}  // namespace clew
