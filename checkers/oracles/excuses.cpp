#include "checkers/oracles/excuses.h"

#include <algorithm>
#include <set>

namespace clew {
namespace {

// One that failed half way names whom it got to.
bool hits(const FaultRecord& fault, const std::string& node) {
  const std::vector<std::string> hit = nodes_hit(fault.hit);
  if (hit.empty()) return fault.applied != never;
  return std::find(hit.begin(), hit.end(), node) != hit.end();
}

bool ruinous(const FaultRecord& fault) {
  return fault.fault == "damage" ||
         (fault.fault == "disk" && (fault.kind == "bit-rot" || fault.kind == "lying-fsync"));
}

// Timers that a server set while its clock was ahead fire that much later.
bool bends_timers(const FaultRecord& fault) {
  return fault.fault == "clock" && fault.applied != never &&
         std::any_of(fault.parameters.begin(), fault.parameters.end(), [](const auto& parameter) {
           return parameter.first == "monotonic" && parameter.second != "false";
         });
}

// A member that is no longer one has nothing to go on with: etcd's may panic over it. A shrink asks
// for the removal of all but one, and as a rule gets none. A wiped one runs again as it was where
// its removal was not seen to succeed.
bool may_expel(const FaultRecord& fault) {
  if (fault.fault == "wipe") return !fault.error.empty();
  if (fault.fault != "membership" || fault.kind == "transfer") return false;
  return fault.kind != "shrink" || !fault.verified_healed ||
         fault.heal_evidence.ends_with("some had been removed");
}

}  // namespace

std::string names_listed(const std::vector<std::string>& nodes) {
  std::string text;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    text += (i == 0 ? "" : i + 1 < nodes.size() ? ", " : " and ") + nodes[i];
  return text;
}

bool was_left_out(const FaultRecord& fault) {
  return fault.applied == never && fault.healing == never;
}

bool concerns_clients_only(const FaultRecord& fault) {
  return fault.fault == "ask" || fault.fault == "client-pause" || fault.fault == "large-values";
}

bool ruins_data(const FaultRecord& fault, const std::string& node) {
  return ruinous(fault) && hits(fault, node);
}

std::string excuse_for_data(const std::vector<FaultRecord>& faults) {
  for (const FaultRecord& fault : faults) {
    if (!ruinous(fault) || fault.applied == never) continue;
    const std::vector<std::string> hit = nodes_hit(fault.hit);
    return fault.id + " had ruined data" + (hit.empty() ? "" : " of " + names_listed(hit));
  }
  return "";
}

bool may_end_server(const FaultRecord& fault, const std::string& node) {
  const bool starves =
      (fault.fault == "disk" && fault.kind != "slow-fsync") || fault.fault == "memory";
  return ((starves || may_expel(fault)) && hits(fault, node)) || ruins_data(fault, node) ||
         bends_timers(fault);
}

std::string excuse_for_silence(const std::vector<FaultRecord>& faults, std::size_t nodes) {
  std::set<std::string> ruined;
  std::string by;
  for (const FaultRecord& fault : faults) {
    if (fault.applied != never && fault.healed == never) return fault.id + " was not healed";
    const bool reshapes = fault.fault == "membership" && fault.kind != "transfer";
    if ((reshapes || fault.fault == "wipe") && !fault.error.empty() && !was_left_out(fault))
      return fault.id + " may have left the cluster without a majority: " + fault.error;
    if (bends_timers(fault)) return fault.id + " bent the clocks that timers run on";
    if (!ruinous(fault) || fault.applied == never) continue;
    by += (by.empty() ? "" : ", ") + fault.id;
    const std::vector<std::string> hit = nodes_hit(fault.hit);
    if (hit.empty()) return fault.id + " may have ruined the data of a majority";
    ruined.insert(hit.begin(), hit.end());
  }
  if (nodes == 0 || ruined.size() <= (nodes - 1) / 2) return "";
  return by + " ruined the data of " + std::to_string(ruined.size()) + " of " +
         std::to_string(nodes) + " nodes";
}

}  // namespace clew
