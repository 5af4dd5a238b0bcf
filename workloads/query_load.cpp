#include "workloads/query_load.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "checkers/models/directory.h"

namespace clew {
namespace {

template <std::size_t Size>
std::string one_of(const std::array<const char*, Size>& words, Rng& rng) {
  return words.at(rng.below(Size));
}

Value any_test(const std::string& field, const std::string& relation,
               std::span<const std::int64_t> revisions, Rng& rng) {
  constexpr std::size_t recent = 8;
  const auto latest = revisions.last(std::min(revisions.size(), recent));
  const bool is_small = field == "version" || latest.empty();
  return Value::List{field, relation,
                     is_small ? rng.between(0, 3) : latest[rng.below(latest.size())]};
}

// Few, so that comparisons tie; of two digits, so that their text sorts as they do.
std::int64_t any_short_value(Rng& rng) { return rng.between(10, 13); }

Value any_condition(std::span<const std::int64_t> revisions, bool short_values, Rng& rng) {
  Value::Object condition = any_bounds(rng);
  const std::string field = one_of(std::array{"modified", "created", "version"}, rng);
  const std::string relation = one_of(std::array{"=", "!=", "<", ">"}, rng);
  condition.emplace_back("each", short_values && rng.chance(0.5)
                                     ? Value(Value::List{"value", relation, any_short_value(rng)})
                                     : any_test(field, relation, revisions, rng));
  return Value::object(std::move(condition));
}

Value::Object any_read(std::span<const std::int64_t> revisions, bool short_values, Rng& rng) {
  Value::List filters;
  for (const char* filtered : {"modified", "created"})
    for (const char* side : {"<", ">"})
      if (!revisions.empty() && rng.chance(0.15))
        filters.push_back(any_test(filtered, side, revisions, rng));
  const std::array orders{"key", short_values ? "value" : "key", "modified", "created", "version"};
  Value::Object read = wide_bounds(rng);
  read.emplace_back("where", std::move(filters));
  read.emplace_back("sort", one_of(orders, rng));
  read.emplace_back("descending", rng.chance(0.4));
  read.emplace_back("limit", rng.between(0, 3));
  read.emplace_back("returns", one_of(std::array{"values", "values", "keys", "count"}, rng));
  return read;
}

// A transaction may delete a key twice, but put it only once, and not do both.
struct Writable {
  std::size_t first_deleted = 0, deleted = 0;
  std::vector<std::size_t> unwritten{};
};

Value::Object any_transaction(std::span<const std::int64_t> revisions, Writable& writable,
                              int levels, Rng& rng);

Value any_step(std::span<const std::int64_t> revisions, Writable& writable, int levels, Rng& rng) {
  const auto step = [](const char* does, Value::Object members) {
    members.emplace(members.begin(), "do", does);
    return Value::object(std::move(members));
  };
  if (levels > 0 && rng.chance(0.15 * levels))
    return step("transact", any_transaction(revisions, writable, levels - 1, rng));
  if (!writable.unwritten.empty() && rng.chance(0.5)) {
    Value::Object put{{"key", Directory::key_name(writable.unwritten.back())}};
    writable.unwritten.pop_back();
    if (rng.chance(0.85)) put.emplace_back("value", any_short_value(rng));
    return step("put", std::move(put));
  }
  if (rng.chance(0.55)) return step("get", any_read(revisions, true, rng));
  const std::size_t skipped = rng.below(writable.deleted);
  const std::size_t from = writable.first_deleted + skipped;
  const std::size_t to = from + 1 + rng.below(writable.deleted - skipped);
  return step("delete", {{"from", Directory::key_name(from)}, {"to", Directory::key_name(to)}});
}

Value::Object any_transaction(std::span<const std::int64_t> revisions, Writable& writable,
                              int levels, Rng& rng) {
  Value::List conditions(rng.below(3));
  for (Value& condition : conditions) condition = any_condition(revisions, true, rng);
  const auto branch = [&](Writable& its_own) {
    Value::List steps(rng.below(3 + static_cast<std::size_t>(levels)));
    for (Value& step : steps) step = any_step(revisions, its_own, levels, rng);
    return steps;
  };
  Writable other = writable;  // The two branches may put the same keys.
  Value::List then = branch(writable);
  Value::List otherwise = conditions.empty() ? Value::List() : branch(other);
  if (other.unwritten.size() < writable.unwritten.size()) writable = other;
  return {{"if", std::move(conditions)}, {"then", std::move(then)}, {"else", std::move(otherwise)}};
}

}  // namespace

Value::Object any_bounds(Rng& rng) {
  const std::size_t from = rng.below(Directory::keys);
  const std::size_t to = from + 1 + rng.below(Directory::keys - from);
  return {{"from", Directory::key_name(from)}, {"to", Directory::key_name(to)}};
}

Value::Object wide_bounds(Rng& rng) {
  if (rng.chance(0.5)) return any_bounds(rng);
  return {{"from", "a"}, {"to", Directory::key_name(Directory::keys)}};
}

// Never up to "a", which may be stored as the empty suffix, an open bound.
Value::Object empty_bounds(Rng& rng) {
  const std::size_t from = 1 + rng.below(Directory::keys - 1);
  return {{"from", Directory::key_name(from)}, {"to", Directory::key_name(1 + rng.below(from))}};
}

Value any_query(std::span<const std::int64_t> revisions, Rng& rng) {
  Value::Object query = any_read(revisions, false, rng);
  query.emplace_back("if", any_condition(revisions, false, rng));
  return Value::object(std::move(query));
}

Value any_nested_transaction(std::span<const std::int64_t> revisions, Rng& rng) {
  Writable writable;
  writable.first_deleted = rng.below(Directory::keys);
  writable.deleted =
      1 + rng.below(std::min<std::size_t>(3, Directory::keys - writable.first_deleted));
  for (std::size_t key = 0; key < Directory::keys; ++key)
    if (key < writable.first_deleted || key >= writable.first_deleted + writable.deleted)
      writable.unwritten.push_back(key);
  rng.shuffle(writable.unwritten);
  return Value::object(any_transaction(revisions, writable, 2, rng));
}

}  // namespace clew
