#include "harness/run/member_agreement.h"

#include <algorithm>
#include <future>

#include "checkers/oracles/excuses.h"
#include "harness/fault_effects.h"
#include "harness/util/text.h"
#include "nemesis/schedule/recovery_check.h"
#include "nemesis/schedule/scenarios.h"

namespace clew {
namespace {

constexpr Nanos member_list_poll = std::chrono::milliseconds(50);
constexpr Nanos patient_list_timeout = std::chrono::seconds(2);

std::string member_list_text(const std::vector<Member>& members) {
  std::vector<std::string> names;
  names.reserve(members.size());
  for (const Member& member : members)
    names.push_back((member.id == member.node || member.node.empty() ? "" : member.node + "=") +
                    member.id + (member.learner ? " (learner)" : "") +
                    (member.details.empty() ? "" : " " + member.details));
  std::ranges::sort(names);
  return names.empty() ? "nobody" : join(names, ", ");
}

MemberLists member_lists(Cluster& cluster, HasMembership& system, Deadline deadline) {
  std::map<std::string, std::future<std::optional<std::vector<Member>>>> responses;
  for (const Node& node : cluster.nodes())
    responses[node.name] =
        std::async(std::launch::async, [&] { return system.members(cluster, node, deadline); });
  MemberLists lists;
  for (auto& [node, response] : responses)
    if (const auto members = response.get()) lists[node] = member_list_text(*members);
  return lists;
}

}  // namespace

bool must_agree_on_members(const std::vector<FaultRecord>& faults, std::size_t nodes) {
  bool changed = false;
  for (const FaultRecord& fault : faults) {
    // A restart or a snapshot rebuilds a node's list.
    changed = changed || (!round_of(fault).empty() && needs_recovery_check({fault}));
    if (!effects_of(fault).changes_membership || fault.hit.is_nil()) continue;
    if (!fault.error.empty()) return false;  // A node may have been left outside.
    changed = true;
  }
  return changed && excuse_for_data(faults).empty() && excuse_for_silence(faults, nodes).empty();
}

MemberLists await_equal_member_lists(Cluster& cluster, System& system, Nanos request_timeout,
                                     Deadline deadline, const std::stop_token& stop) {
  auto* membership = dynamic_cast<HasMembership*>(&system);
  if (membership == nullptr) return {};
  for (;; request_timeout = patient_list_timeout) {
    MemberLists lists = member_lists(cluster, *membership, Clock::now() + request_timeout);
    if (are_equal_lists(lists) || left(deadline) == Nanos{0} || !sleep_for(member_list_poll, stop))
      return lists;
  }
}

}  // namespace clew
