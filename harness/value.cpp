#include "harness/value.h"

#include <algorithm>
#include <charconv>
#include <numeric>

namespace clew {
namespace {

// The places of the members, by name; of the same name in their order.
std::vector<std::size_t> by_name(const Value::Object& members) {
  std::vector<std::size_t> places(members.size());
  std::iota(places.begin(), places.end(), std::size_t{0});
  std::stable_sort(places.begin(), places.end(), [&](std::size_t a, std::size_t b) {
    return members[a].first < members[b].first;
  });
  return places;
}

// Comparing a few names in pairs is quicker than sorting them.
bool may_repeat_a_name(const Value::Object& members) {
  constexpr std::size_t few = 8;
  if (members.size() > few) return true;
  for (std::size_t i = 0; i < members.size(); ++i)
    for (std::size_t j = 0; j < i; ++j)
      if (members[i].first == members[j].first) return true;
  return false;
}

}  // namespace

Value::Value(const Value& other) : data_(other.data_) {}

// By a copy, as `other` may be an item of this value.
Value& Value::operator=(const Value& other) {
  if (other.is_nil()) return *this = Value();
  return *this = other.is_int() ? Value(other.as_int()) : Value(other);
}

[[gnu::flatten]] void Value::destroy() noexcept { data_.~Data(); }

[[gnu::flatten]] void Value::take_any(Value& other) noexcept {
  ::new (&data_) Data(std::move(other.data_));
}

Value Value::object(Object members) {
  const auto places = may_repeat_a_name(members) ? by_name(members) : std::vector<std::size_t>();
  std::vector<std::size_t> gone;
  for (std::size_t i = 0, first = 0; i < places.size(); ++i) {
    if (members[places[i]].first != members[places[first]].first) first = i;
    if (i == first) continue;
    members[places[first]].second = std::move(members[places[i]].second);
    gone.push_back(places[i]);
  }
  std::sort(gone.begin(), gone.end());
  std::size_t at = 0;
  if (!gone.empty())
    std::erase_if(members, [&, next = gone.begin()](const Member&) mutable {
      const bool goes = next != gone.end() && *next == at++;
      next += goes;
      return goes;
    });
  Value v;
  v.data_ = std::move(members);
  return v;
}

Value Value::whole(std::string digits) {
  std::int64_t number = 0;
  const char* const end = digits.data() + digits.size();
  if (std::from_chars(digits.data(), end, number).ec == std::errc{}) return number;
  Value v;
  v.data_ = Large{std::move(digits)};
  return v;
}

const Value* Value::find(std::string_view name) const {
  if (!is_object()) return nullptr;
  for (const auto& [member, value] : as_object())
    if (member == name) return &value;
  return nullptr;
}

bool Value::operator==(const Value& other) const {
  if (!is_object() || !other.is_object()) return data_ == other.data_;
  const Object &mine = as_object(), &theirs = other.as_object();
  if (mine.size() != theirs.size()) return false;
  const std::vector<std::size_t> a = by_name(mine), b = by_name(theirs);
  for (std::size_t i = 0; i < a.size(); ++i)
    if (mine[a[i]] != theirs[b[i]]) return false;
  return true;
}

}  // namespace clew
