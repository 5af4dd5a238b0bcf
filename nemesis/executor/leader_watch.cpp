#include "nemesis/executor/leader_watch.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "harness/capabilities/groups.h"
#include "harness/roles.h"
#include "harness/util/nearest.h"
#include "harness/util/polling.h"

namespace clew {
namespace {

constexpr auto ask_every = std::chrono::milliseconds(100);
constexpr auto ask_patience = std::chrono::milliseconds(300);
constexpr auto silence = std::chrono::seconds(1);
constexpr std::size_t many_nodes = 8;
constexpr std::size_t most_spans = 100'000;
// In one interval: groups that are asked for by name, and entries of a list of all.
constexpr std::size_t named_per_poll = 4, listed_per_poll = 32;

std::optional<std::vector<GroupStatus>> ask(HasPrimary& primary, Cluster& cluster, const Node& node,
                                            HasPrimary::GroupNames wanted) {
  try {
    return primary.groups(cluster, node, wanted, Clock::now() + ask_patience);
  } catch (const std::exception&) {  // No answer is no claim; there is a next time.
    return std::nullopt;
  }
}

}  // namespace

LeaderWatch::LeaderWatch(Cluster& cluster, System& system, std::function<Nanos()> now,
                         std::function<void(const LeaderSpan&)> on_change, Groups* groups)
    : cluster_(cluster), groups_(groups), now_(std::move(now)), on_change_(std::move(on_change)) {
  auto* primary = dynamic_cast<HasPrimary*>(&system);
  if (primary == nullptr) return;
  for (const Node& node : leading_nodes(system, cluster))
    threads_.emplace_back(
        [this, primary, &node](const std::stop_token& stop) { watch(*primary, node, stop); });
}

void LeaderWatch::watch(HasPrimary& primary, const Node& node, const std::stop_token& stop) {
  std::map<std::string, Claims> by_group;
  bool has_responded = false;
  std::size_t turn = 0;
  // Then no fault waits for these requests to learn of an election.
  const bool logs_elections =
      groups_ == nullptr && !dynamic_cast<System&>(primary).facts().elected_words.empty();
  while (!stop.stop_requested()) {
    const auto names = primary.group_names();
    const std::vector<std::string> wanted =
        names ? next_wanted(*names, turn) : std::vector<std::string>{};
    const auto intervals = [&](std::size_t groups, std::size_t per_poll) {
      return static_cast<int>(std::max<std::size_t>(groups / per_poll, 1));
    };
    const int of_list = names ? 1 : intervals(by_group.size(), listed_per_poll);
    const int of_round = names ? intervals(names->size(), named_per_poll - 1) : of_list;
    Poll poll{.asked = now_(), .longest_gap = silence};
    if (groups_ != nullptr) poll.longest_gap += 2 * of_round * routine(ask_every);
    const auto found = ask(primary, cluster_, node, wanted);
    poll.answered = now_();
    if (found && groups_ != nullptr) groups_->see(node, wanted, *found);

    bool is_unchanged = std::exchange(has_responded, found.has_value()) == found.has_value();
    bool leads = false, knows_leaders = found.has_value();
    for (std::size_t i = 0; found && i < found->size(); ++i) {
      const GroupStatus& status = (*found)[i];
      is_unchanged &= hear(by_group[status.name], node, status, poll);
      knows_leaders &= !status.leadership.leader.empty();
    }
    for (const auto& [name, claims] : by_group) leads |= claims.current.has_value();

    // Of many nodes the followers are asked more rarely, or that would be most of their load.
    const auto crowd = static_cast<int>(cluster_.nodes().size() / many_nodes);
    const Nanos pause = ask_every * of_list * (leads ? 1 : 1 + crowd);
    const bool is_settled = logs_elections || (is_unchanged && knows_leaders);
    const bool is_routine = is_unchanged || (logs_elections && !leads);
    sleep_for(is_routine ? std::max(pause, routine(ask_every) / (is_settled ? 1 : 4)) : pause,
              stop);
  }
}

// The group that faults aim at, and the next few of the others.
std::vector<std::string> LeaderWatch::next_wanted(const std::vector<std::string>& names,
                                                  std::size_t& turn) const {
  std::vector<std::string> wanted;
  if (const std::string aim = groups_ == nullptr ? "" : groups_->aim(); contains(names, aim))
    wanted.push_back(aim);
  while (wanted.size() < std::min(names.size(), named_per_poll))
    if (const std::string& name = names[turn++ % names.size()]; !contains(wanted, name))
      wanted.push_back(name);
  return wanted;
}

// True if the node had said the same before.
bool LeaderWatch::hear(Claims& claims, const Node& node, const GroupStatus& status,
                       const Poll& poll) {
  const Leadership& claim = status.leadership;
  if (claim.leader == node.name) {
    // It held at some moment between question and answer, so what is certain of several
    // is from the first answer to the last question: spans that overlap did so for real.
    const LeaderSpan seen{.node = node.name,
                          .term = claim.term,
                          .from = poll.answered,
                          .to = poll.answered,
                          .certain = claim.certain,
                          .group = status.name};
    claims.current = extend(claims.current, seen, poll);
    // The second sighting of one of many groups may be seconds away.
    if (claims.current && (claims.current->sightings > 1 || groups_ != nullptr) &&
        std::exchange(claims.told, claim.term) != claim.term) {
      const std::lock_guard lock(reporting_);
      on_change_(seen);
    }
  } else {
    claims.current.reset();                     // It said itself that it does not lead.
    if (claims.told == 0) claims.told.reset();  // Without terms, its next claim is a new election.
  }
  const std::optional<Leadership> previous = std::exchange(claims.previous, claim);
  return previous && previous->leader == claim.leader && previous->term == claim.term;
}

// Where the span is that `seen` belongs to; nothing when there is room for no more.
std::optional<LeaderWatch::Place> LeaderWatch::extend(std::optional<Place> current,
                                                      const LeaderSpan& seen, const Poll& poll) {
  const std::lock_guard lock(mutex_);
  if (current) {
    LeaderSpan& span = spans_[current->index];
    // Right after its election a node may still tell the term before it (etcd tells that of
    // the last entry it applied): what was heard only once is put right, not counted.
    const bool same = span.term == seen.term;
    const bool put_right = current->sightings == 1 && span.term < seen.term && !span.certain;
    if ((same || put_right) && poll.asked - span.to < poll.longest_gap) {
      span.term = seen.term;
      span.certain = seen.certain;
      span.to = std::max(span.to, poll.asked);
      return Place{current->index, same ? current->sightings + 1 : 1};
    }
  }
  if (spans_.size() == most_spans) return std::nullopt;
  spans_.push_back(seen);
  return Place{spans_.size() - 1, 1};
}

std::vector<LeaderSpan> LeaderWatch::stop() {
  for (std::jthread& thread : threads_) thread.request_stop();
  threads_.clear();
  const std::lock_guard lock(mutex_);
  std::stable_sort(spans_.begin(), spans_.end(),
                   [](const LeaderSpan& a, const LeaderSpan& b) { return a.from < b.from; });
  return spans_;
}

}  // namespace clew
