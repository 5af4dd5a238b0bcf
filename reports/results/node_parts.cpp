#include "reports/results/node_parts.h"

#include "harness/fault_effects.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/wording.h"

namespace clew {

std::string role_name(const Results& results, const std::string& node) {
  for (const auto& [role, nodes] : results.roles)
    if (contains(nodes, node)) return plain(role, 40);
  return {};
}

std::string node_label(const Results& results, const std::string& node) {
  const std::string role = role_name(results, node);
  return plain(node, 40) + (role.empty() ? "" : " " + role);
}

std::string part_hit(const FaultRecord& fault, const std::string& node) {
  std::vector<std::string> services;
  if (const Value* places = fault.hit.is_object() ? fault.hit.find("nodes") : nullptr;
      places != nullptr && places->is_list())
    for (const Value& place : places->as_list())
      if (place.is_text() && place.as_text().starts_with(node + "/"))
        services.push_back(place.as_text().substr(node.size() + 1));
  std::string named = plain(join(services, ", "), 60);
  if (!has_flag(fault, "first-process")) return named;
  return named.empty() ? "first process" : "first process of " + named;
}

bool only_observes(const FaultRecord& fault) {
  const FaultEffects effects = effects_of(fault);
  return effects.observes_only && !effects.partial_network;
}

}  // namespace clew
