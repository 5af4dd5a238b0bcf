#include "workloads/query_load.h"

#include <algorithm>
#include <array>
#include <string>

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

Value any_query(std::span<const std::int64_t> revisions, Rng& rng) {
  Value::Object condition = any_bounds(rng);
  const std::string field = one_of(std::array{"modified", "created", "version"}, rng);
  const std::string relation = one_of(std::array{"=", "!=", "<", ">"}, rng);
  condition.emplace_back("each", any_test(field, relation, revisions, rng));

  Value::List filters;
  for (const char* filtered : {"modified", "created"})
    for (const char* side : {"<", ">"})
      if (!revisions.empty() && rng.chance(0.15))
        filters.push_back(any_test(filtered, side, revisions, rng));

  Value::Object query = wide_bounds(rng);
  query.emplace_back("if", Value::object(std::move(condition)));
  query.emplace_back("where", std::move(filters));
  query.emplace_back("sort",
                     one_of(std::array{"key", "key", "modified", "created", "version"}, rng));
  query.emplace_back("descending", rng.chance(0.4));
  query.emplace_back("limit", rng.between(0, 3));
  query.emplace_back("returns", one_of(std::array{"values", "values", "keys", "count"}, rng));
  return Value::object(std::move(query));
}

}  // namespace clew
