#include "workloads/unusual_values.h"

#include <array>
#include <string>

namespace clew {
namespace {

constexpr std::int64_t first_inexact_double = (std::int64_t{1} << 53) + 1;

}  // namespace

Value sometimes_unusual(std::int64_t number) {
  const std::string digits = std::to_string(number);
  switch (number % 31) {
    case 1: return -number;
    case 9: return first_inexact_double + 4 * number;
    case 17: return " " + digits + R"( <a&b> "%s" \ [,] )";
    case 25: return digits + '\0' + "\n\u00e9\u2028\U0001F511";
    default: return number;
  }
}

std::optional<Value> zero_value_at(std::int64_t operation) {
  switch (operation) {
    case 4: return Value("");
    case 12: return Value(0);
    case 20: return Value(false);
    default: return std::nullopt;
  }
}

Value near_miss_of(const Value& value) {
  if (value.is_nil()) return "";
  if (value.is_text()) return value.as_text().empty() ? Value(0) : Value(value.as_text() + " ");
  if (!value.is_int()) return 0;
  if (value.as_int() == 0) return false;
  return value.as_int() >= first_inexact_double ? value.as_int() - 1 : value.as_int() / 10;
}

std::int64_t step_of_counter(std::int64_t counter) {
  constexpr std::array<std::int64_t, 4> steps{1, -3, first_inexact_double, 1'000'000'007};
  return steps.at(static_cast<std::size_t>(counter) % steps.size());
}

}  // namespace clew
