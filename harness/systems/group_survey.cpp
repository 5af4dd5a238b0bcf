#include "harness/systems/group_survey.h"

#include <algorithm>
#include <future>
#include <map>
#include <set>

#include "harness/roles.h"
#include "harness/util/nearest.h"

namespace clew {

GroupSurvey::GroupSurvey(Cluster& cluster, System& system, Deadline deadline) {
  auto& primary = dynamic_cast<HasPrimary&>(system);
  const auto names = primary.group_names();
  lists_all_ = !names;
  if (names) wanted_ = *names;
  std::vector<std::pair<Node, std::future<std::optional<std::vector<GroupStatus>>>>> requests;
  for (const Node& node : leading_nodes(system, cluster))
    if (cluster.status(node).life == Life::running)
      requests.emplace_back(node, std::async(std::launch::async, [&] {
                              return primary.groups(cluster, node, wanted_, deadline);
                            }));
  for (auto& [node, request] : requests)
    if (auto found = request.get()) reports_.push_back({node, *std::move(found)});
}

std::vector<GroupStatus> GroupSurvey::led() const {
  std::map<std::string, const GroupStatus*> newest;
  for (const auto& [node, groups] : reports_)
    for (const GroupStatus& it : groups) {
      if (it.leadership.leader != node.name) continue;
      const GroupStatus*& known = newest[it.name];
      if (known == nullptr || known->leadership.term < it.leadership.term) known = &it;
    }
  std::vector<GroupStatus> all;
  all.reserve(newest.size());
  for (const auto& [name, status] : newest) all.push_back(*status);
  return all;
}

std::string GroupSurvey::obstacle() const {
  std::set<std::string> leaderless(wanted_.begin(), wanted_.end());
  for (const Report& report : reports_)
    for (const GroupStatus& it : report.groups) leaderless.insert(it.name);
  if (lists_all_ && leaderless.empty()) return "no node lists a group";
  for (const GroupStatus& it : led()) {
    // Nothing would ever be demanded of such a group.
    if (!it.replicas.empty() && !contains(it.replicas, it.leadership.leader))
      return it.leadership.leader + " leads the group " + it.name + ", but is none of its replicas";
    leaderless.erase(it.name);
  }
  if (leaderless.empty()) return {};
  return "the group " + *leaderless.begin() + " has no leader" +
         (leaderless.size() == 1 ? ""
                                 : ", nor have " + std::to_string(leaderless.size() - 1) + " more");
}

}  // namespace clew
