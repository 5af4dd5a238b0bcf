#pragma once

#include <cctype>
#include <string>

#include "harness/cluster.h"
#include "harness/value.h"

namespace clew {

// The node whose name, address or number an answer has, perhaps within more; "" where there is
// none, or several have that address: nobody knows which is meant.
inline std::string node_named(const Value& claim, const Cluster& cluster) {
  const std::string text = claim.is_text() ? claim.as_text() : to_json(claim);
  const auto names = [&](const std::string& name) {
    const std::size_t at = text.find(name);
    const auto ends = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; };
    return at != text.npos && (at == 0 || ends(text[at - 1])) &&
           (at + name.size() == text.size() || ends(text[at + name.size()]));
  };
  std::string named;
  for (const Node& node : cluster.nodes()) {
    if (!names(node.name) && !names(node.address) && text != std::to_string(node.id)) continue;
    if (!named.empty()) return {};
    named = node.name;
  }
  return named;
}

}  // namespace clew
