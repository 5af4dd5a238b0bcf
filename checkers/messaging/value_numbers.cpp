#include "checkers/messaging/value_numbers.h"

#include <algorithm>
#include <bit>
#include <limits>

#include "harness/util/check.h"

namespace clew::messaging {

std::size_t ValueNumbers::first_slot(std::uint64_t hash) const {
  constexpr std::uint64_t golden_ratio = 0x9e3779b97f4a7c15;
  hash *= golden_ratio;
  return ((hash ^ (hash >> 32)) * golden_ratio) >> (64 - std::countr_zero(slots_.size()));
}

void ValueNumbers::grow() {
  CLEW_CHECK(slots_.size() < std::numeric_limits<std::uint32_t>::max());
  slots_.assign(std::max<std::size_t>(8, 2 * slots_.size()), 0);
  for (std::uint32_t number = 0; number < hashes_.size(); ++number) {
    std::size_t slot = first_slot(hashes_[number]);
    while (slots_[slot] != 0) slot = (slot + 1) & (slots_.size() - 1);
    slots_[slot] = number + 1;
  }
}

std::uint32_t ValueNumbers::number(const Value& value) {
  if (2 * hashes_.size() >= slots_.size()) grow();
  std::string text = value.is_int() ? std::string() : canonical_json(value);
  const std::uint64_t hash =
      value.is_int() ? static_cast<std::uint64_t>(value.as_int()) : std::hash<std::string>()(text);
  std::size_t slot = first_slot(hash);
  for (; slots_[slot] != 0; slot = (slot + 1) & (slots_.size() - 1)) {
    const std::uint32_t known = slots_[slot] - 1;
    if (hashes_[known] == hash && (known < texts_.size() ? texts_[known] == text : text.empty()))
      return known;
  }
  if (!text.empty()) {
    texts_.resize(hashes_.size());
    texts_.push_back(std::move(text));
  }
  hashes_.push_back(hash);
  slots_[slot] = static_cast<std::uint32_t>(hashes_.size());
  return slots_[slot] - 1;
}

std::string ValueNumbers::json(std::uint32_t number) const {
  if (number < texts_.size() && !texts_[number].empty()) return texts_[number];
  return std::to_string(static_cast<std::int64_t>(hashes_[number]));
}

}  // namespace clew::messaging
