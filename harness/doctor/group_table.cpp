// [leader] of a system with groups: whether each has a leader, and keys are found in them.

#include <algorithm>
#include <cstring>
#include <set>

#include "harness/doctor/stages.h"
#include "harness/records/groups.h"
#include "harness/secrets/excerpt.h"
#include "harness/systems/group_survey.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew::doctor {
namespace {

constexpr const char *groups_table = "[leader]", *key_table = "[leader.key]";
constexpr Nanos group_survey_timeout = std::chrono::seconds(5);

GroupSurvey survey_groups(Checkup& checkup) {
  return {checkup.cluster, checkup.system, Clock::now() + group_survey_timeout};
}

// With what each node responds.
Line wrong_groups(Checkup& checkup, const std::string& key, const std::string& text) {
  Line line = checkup.wrong(groups_table, "leader" + key, text);
  for (const Node& node : checkup.leading)
    if (checkup.is_up(node))
      line.evidence.push_back(text_of(node, checkup.ask(node, checkup.file.leader->request)));
  return line;
}

void check_key_request(Checkup& checkup, const std::vector<GroupStatus>& groups) {
  constexpr int sample = 20;
  const Node& via = checkup.leading.front();
  std::set<std::string> found;
  for (int i = 0; i < sample; ++i) {
    const std::string key = group_key_prefix + std::to_string(i);
    const auto group = dynamic_cast<HasPrimary&>(checkup.system)
                           .group_of(checkup.cluster, via, key, Clock::now() + request_timeout);
    if (group && std::ranges::count(groups, *group, &GroupStatus::name) > 0) {
      found.insert(*group);
      continue;
    }
    Line line = checkup.wrong(
        key_table, "leader.key.group",
        group ? "the key " + key + " would be in " + *group + ", which [leader] does not know"
              : "the response names no group for the key " + key);
    line.evidence = {text_of(via, checkup.system.requests_to(checkup.cluster, via)
                                      .ask(*checkup.file.groups->key_request, {{"key", key}},
                                           Clock::now() + request_timeout))};
    return checkup.report(std::move(line));
  }
  checkup.works(
      key_table, "leader.key",
      std::to_string(sample) + " keys are in " + std::to_string(found.size()) + " of the groups");
}

void check_group_states(Checkup& checkup, const GroupStatus& group) {
  std::string problem;
  const bool agree = eventually(settling_time, [&] {
    std::set<std::string> digests;
    for (const Node& node : checkup.leading) {
      if (!group.replicas.empty() && !contains(group.replicas, node.name)) continue;
      const MemberState state = checkup.system.group_state(group.name, checkup.cluster, node, 0,
                                                           Clock::now() + request_timeout);
      problem = state.error.empty() ? "its replicas report different states without any fault"
                                    : node.name + " reports no state: " + state.error;
      if (!state.error.empty()) return false;
      digests.insert(state.digest);
    }
    return digests.size() == 1 || checkup.is_existing();
  });
  if (agree)
    return checkup.works("[state]", "state",
                         "the replicas of the group " + group.name + " report their state");
  checkup.report(
      checkup.wrong("[state]", "state.hash", "of the group " + group.name + ", " + problem));
}

}  // namespace

std::string few_groups(std::vector<std::string> names) {
  constexpr std::size_t most = 5;
  std::ranges::sort(names, [](const std::string& one, const std::string& other) {
    return ::strverscmp(one.c_str(), other.c_str()) < 0;
  });
  const std::size_t all = names.size();
  names.resize(std::min(all, most));
  for (std::string& name : names) name = to_json(masked_excerpt(name));
  return join(names, ", ") + (all > most ? " and " + std::to_string(all - most) + " more" : "");
}

void check_groups(Checkup& checkup) {
  const GroupsQuestion& question = *checkup.file.groups;
  if (question.are_keys)  // Such a group is known once its key is.
    dynamic_cast<HasPrimary&>(checkup.system)
        .group_of(checkup.cluster, checkup.writer, question.any(), Clock::now() + request_timeout);
  std::optional<GroupSurvey> survey;
  if (!checkup.await("each group to have a leader", settling_time,
                     [&] { return (survey = survey_groups(checkup))->obstacle().empty(); }))
    return checkup.report(wrong_groups(checkup, ".leader", survey->obstacle()));
  const std::vector<GroupStatus> groups = survey->led();
  const GroupStatus& first = groups.front();
  if (!question.replicas_at.empty() && first.replicas.empty())
    return checkup.report(
        wrong_groups(checkup, ".replicas", "no list is at " + question.replicas_at.text));
  checkup.reigns.push_back({checkup.cluster.node(first.leadership.leader), first.leadership.term});
  std::vector<std::string> names;
  std::ranges::transform(groups, std::back_inserter(names), &GroupStatus::name);
  checkup.works(groups_table, "leader",
                (groups.size() == 1 ? ""
                                    : "each of " + std::to_string(groups.size()) +
                                          " groups has a leader: " + few_groups(names) + "; ") +
                    first.leadership.leader + " leads the group " + first.name +
                    (first.replicas.empty() ? "" : " on " + join(first.replicas, ", ")));
  if (question.key_request) check_key_request(checkup, groups);
  if (checkup.system.has_group_states()) check_group_states(checkup, first);
}

void check_groups_after_kill(Checkup& checkup, const Node& killed) {
  if (contains(checkup.file.facts.lacks, "failover")) return;
  std::string obstacle;
  if (checkup.await("each group to have a leader again", 2 * checkup.start_patience(),
                    [&] { return (obstacle = survey_groups(checkup).obstacle()).empty(); }))
    checkup.line_about(groups_table)->text +=
        "; after a kill of " + killed.name + ", each has a leader";
  else
    checkup.report(
        wrong_groups(checkup, ".leader", "after a kill of " + killed.name + ", " + obstacle));
}

}  // namespace clew::doctor
