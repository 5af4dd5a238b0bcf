#include "harness/systems/stored_value.h"

#include <charconv>
#include <utility>

#include "harness/error.h"
#include "harness/systems/large_value.h"

namespace clew {

Value observed_value(const std::string& bytes) {
  if (auto large = large_text(bytes)) return std::move(*large);
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(bytes.data(), bytes.data() + bytes.size(), number);
  if (error == std::errc{} && end == bytes.data() + bytes.size() && std::to_string(number) == bytes)
    return Value(number);
  try {
    if (Value value = parse_json(bytes); !value.is_nil() && to_json(value) == bytes) return value;
  } catch (const UsageError&) {}  // It is no JSON.
  return Value(bytes);
}

std::string stored_bytes(const Value& value) {
  if (!value.is_text()) return to_json(value);
  const std::string& text = value.as_text();
  if (auto large = large_bytes(text)) return std::move(*large);
  return observed_value(text) == value ? text : to_json(value);
}

Value range_entry(const std::string& prefix, const std::string& key, Value value) {
  return Value::List{key.starts_with(prefix) ? key.substr(prefix.size()) : key, std::move(value)};
}

}  // namespace clew
