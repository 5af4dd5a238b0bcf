#pragma once

#include <cstdint>
#include <string_view>

namespace clew {

// Under --operations, the name of a key says which model it has: "k3", "count3", "list3", "dir3".
enum class KeyKind : std::uint8_t { plain, counter, list, directory };

inline constexpr const char* counter_prefix = "count";
inline constexpr const char* list_prefix = "list";
inline constexpr const char* directory_prefix = "dir";

inline KeyKind kind_of_key(std::string_view key) {
  constexpr std::size_t most_digits = 15;
  if (key.empty() || key[0] == 'k') return KeyKind::plain;  // Most are; every event asks.
  const auto is = [key](std::string_view prefix) {
    return key.starts_with(prefix) && key.size() > prefix.size() &&
           key.size() <= prefix.size() + most_digits &&
           key.find_first_not_of("0123456789", prefix.size()) == std::string_view::npos;
  };
  if (is(directory_prefix)) return KeyKind::directory;
  if (is(counter_prefix)) return KeyKind::counter;
  return is(list_prefix) ? KeyKind::list : KeyKind::plain;
}

inline bool is_watch(std::string_view f) {
  return f == "watch-from" || f == "watch-progress" || f == "watch-filtered" ||
         f == "watch-versions" || f == "watch-crowded";
}

inline bool tests_expiry(std::string_view f) {
  return f == "hold-lease" || f == "renew-lease" || f == "list-leases";
}

// Operations that are recorded on a directory, but are no part of its model: their revisions relate
// them to the others, or they use keys of their own.
inline bool is_outside_model(std::string_view f) {
  return f == "range-at" || is_watch(f) || f == "compact" || f == "query" ||
         f == "transact-nested" || f == "check-api" || tests_expiry(f);
}

// The error of a `compact` that a client did not send, because its revision holds a delete and the
// release is known to get that wrong.
inline constexpr std::string_view left_out_known_bug = "left out: known bug";

}  // namespace clew
