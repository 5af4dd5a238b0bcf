#include "workloads/unusual_keys.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "checkers/models/directory.h"
#include "harness/records/key_kinds.h"
#include "harness/systems/convert_strings.h"

namespace clew {
namespace {

using StoredKeys =
    std::array<std::string_view, Directory::keys + 1>;  // The last is only an upper bound.

// The bare prefix, a key and its child, one that needs escapes in URLs, and one beyond 16 bits.
constexpr StoredKeys escaped_keys{"", "K", "K/x y", "k%2F+?#&=;", "\U0001F511", "\U0010FFFD"};
// They collide if a store trims slashes, ignores case, or takes a key for a folder or a pattern.
constexpr StoredKeys similar_keys{"K", "K/", "K/x", "_", "k", "\U0010FFFD"};

const StoredKeys& stored_keys_of(const Op& op) {
  return op.key.ends_with('3') || op.key.ends_with('9') ? similar_keys : escaped_keys;
}

bool is_history_key(std::string_view text) {
  return text.size() == 1 && text[0] >= 'a' && text[0] <= 'a' + Directory::keys;
}

}  // namespace

bool has_unusual_keys(const Op& op) {
  const bool uses_other_keys = op.f == "transact-nested" || op.f == "watch-versions" ||
                               op.f == "check-api" || tests_expiry(op.f);
  return kind_of_key(op.key) == KeyKind::directory && (op.key.back() - '0') % 2 == 1 &&
         !uses_other_keys;
}

// No value in a directory looks like a key.
Value with_stored_keys(const Op& op) {
  const bool has_open_end = op.f == "scan" || op.f == "delete-range";
  return convert_strings(op.value, [&](std::string_view text) -> std::optional<std::string> {
    if (!is_history_key(text)) return std::nullopt;
    const auto key = static_cast<std::size_t>(text[0] - 'a');
    return std::string(key == Directory::keys && has_open_end ? "" : stored_keys_of(op).at(key));
  });
}

Value with_history_keys(const Op& op, const Value& response) {
  const StoredKeys& stored_keys = stored_keys_of(op);
  return convert_strings(response, [&](std::string_view text) -> std::optional<std::string> {
    if (is_history_key(text)) return "unexpected " + std::string(text);
    const auto* found = std::ranges::find(stored_keys, text);
    if (found == stored_keys.end()) return std::nullopt;
    return Directory::key_name(static_cast<std::size_t>(found - stored_keys.begin()));
  });
}

}  // namespace clew
