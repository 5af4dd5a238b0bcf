#include "harness/verbs.h"

#include <algorithm>

namespace clew {

bool shows(const std::vector<Verb>& verbs, const std::string& f) {
  return std::any_of(verbs.begin(), verbs.end(),
                     [&](const Verb& verb) { return verb.name == f && verb.shows; });
}

bool changes(const std::vector<Verb>& verbs, const std::string& f) {
  return std::any_of(verbs.begin(), verbs.end(),
                     [&](const Verb& verb) { return verb.name == f && verb.changes; });
}

bool has_registers(const std::vector<Verb>& verbs) {
  const auto has = [&](std::string_view name) {
    return std::ranges::any_of(verbs, [&](const Verb& verb) { return verb.name == name; });
  };
  return has("read") && has("write") && has("cas");
}

}  // namespace clew
