#pragma once

#include <cctype>
#include <charconv>
#include <string>

#include "harness/cluster.h"
#include "harness/systems/described/description.h"
#include "harness/value.h"

namespace clew {

inline std::string plain_text(const Value& value) {
  return value.is_text() ? value.as_text() : to_json(value);
}

// Not as a part of a longer name.
inline bool has_name(const std::string& text, const std::string& name) {
  const std::size_t at = text.find(name);
  const auto ends = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; };
  return at != text.npos && (at == 0 || ends(text[at - 1])) &&
         (at + name.size() == text.size() || ends(text[at + name.size()]));
}

// The node whose name, address or number an answer has, perhaps within more; "" where there is
// none, or several have that address: nobody knows which is meant.
inline std::string node_named(const Value& claim, const Cluster& cluster,
                              bool has_fresh_ids = false) {
  std::string text = plain_text(claim);
  const char* end = text.data() + text.size();
  if (std::int64_t id = 0; has_fresh_ids && std::from_chars(text.data(), end, id).ptr == end)
    text = std::to_string(id % fresh_id_step);
  std::string named;
  for (const Node& node : cluster.nodes()) {
    if (!has_name(text, node.name) && !has_name(text, node.address) &&
        text != std::to_string(node.id))
      continue;
    if (!named.empty()) return {};
    named = node.name;
  }
  return named;
}

}  // namespace clew
