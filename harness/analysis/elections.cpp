#include "harness/analysis/elections.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/io/activity_file.h"
#include "harness/roles.h"
#include "harness/store/election_journal.h"
#include "harness/systems/elected_words.h"
#include "harness/systems/log_fields.h"
#include "harness/util/nearest.h"
#include "reports/results/group_text.h"
#include "reports/results/node_logs.h"

namespace clew {
namespace {

class ElectionSearch {
 public:
  using Elections = std::vector<ClusterEvent>;

  ElectionSearch(const std::filesystem::path& run_dir, const Results& results)
      : run_dir_(run_dir), results_(results) {}

  Elections by_words(const std::string& words) const {
    return in_logs([&](const std::string& line) { return term_won(line, words); });
  }

  Elections by_pattern(const LogFields& pattern) const {
    return in_logs([&](const std::string& line) -> std::optional<std::int64_t> {
      const auto found = pattern.match(std::string_view(line).substr(0, longest_line));
      if (!found || found->contains("group")) return std::nullopt;  // Not the cluster's leader.
      return term_won("=" + found->at("term"), "=");
    });
  }

  // Of a system with groups, whose lines must name one. Those without a time count too.
  Elections by_group_pattern(const LogFields& pattern) const {
    const auto match = [&](std::string_view line) {
      return pattern.match(line.substr(0, longest_line));
    };
    Elections found;
    for (const std::string& node : results_.nodes)
      each_timed_log_line(
          run_dir_, results_, node,
          [&](const std::string& line) { return match(line).has_value(); },
          [&](const std::string& line, Nanos at) {
            LogFields::Values values = *match(line);
            if (const GroupSummary* group = group_named(results_, values["group"]))
              found.push_back({at, "election", node, std::stoll(values["term"]), group->name});
          });
    std::ranges::stable_sort(found, {}, &ClusterEvent::at);
    return found;
  }

  // By words that the polled leaders have logged once with their terms, and no other node has.
  Elections by_learned_words() const {
    constexpr std::size_t most_tried = 8;
    if (results_.leaders.empty() || results_.leaders.back().term == 0) return {};
    const LeaderSpan& last = results_.leaders.back();
    std::set<std::string> candidates;
    const auto learn = [&](const std::string& line) {
      if (candidates.size() < most_tried)
        add_elected_words(candidates, std::string_view(line).substr(0, longest_line), last.term);
      return false;
    };
    each_timed_log_line(run_dir_, results_, last.node, learn, {});
    for (const std::string& words : candidates)
      if (Elections found = by_words(words); agrees_with_polls(found)) return found;
    return {};
  }

  Elections in_messages() const {
    Elections found;
    for (const FirstAppend& it : election_journal.read(run_dir_))
      found.push_back({it.time, "election", it.node, it.term});
    for (const NodeActivity& it :
         read_activity(run_dir_, activity_elections_file, results_.zero, results_.nodes.size()))
      if (it.kind == NodeActivity::Kind::election)
        found.push_back({it.from, "election", results_.nodes[static_cast<std::size_t>(it.node - 1)],
                         static_cast<std::int64_t>(it.term)});
    return may_be_of_another_service(found) ? Elections{} : found;
  }

 private:
  static constexpr std::size_t longest_line = 2000;

  Elections in_logs(
      const std::function<std::optional<std::int64_t>(const std::string&)>& term_in) const {
    Elections found;
    for (const std::string& node : results_.nodes)
      each_timed_log_line(
          run_dir_, results_, node,
          [&](const std::string& line) { return term_in(line).has_value(); },
          [&](const std::string& line, Nanos at) {
            if (at != never) found.push_back({at, "election", node, *term_in(line)});
          });
    return found;
  }

  // Such as those of the etcd beside a database. Terms may agree by chance, so the first must too.
  bool may_be_of_another_service(const Elections& decoded) const {
    if (results_.leaders.empty() || decoded.empty() ||
        services_of(run_dir_, decoded.front().node).size() < 2)
      return false;
    const auto is_decoded = [&](const LeaderSpan& span) {
      return std::ranges::any_of(decoded, [&](const ClusterEvent& it) {
        return it.node == span.node && it.term == span.term;
      });
    };
    return !is_decoded(std::ranges::min(results_.leaders, {}, &LeaderSpan::from)) ||
           2 * std::ranges::count_if(results_.leaders, is_decoded) <= std::ssize(results_.leaders);
  }

  bool agrees_with_polls(const Elections& found) const {
    std::map<std::int64_t, std::multiset<std::string>> logged, polled;
    for (const ClusterEvent& it : found) logged[it.term].insert(it.node);
    for (const LeaderSpan& it : results_.leaders)
      if (!polled[it.term].contains(it.node)) polled[it.term].insert(it.node);
    // A poll may pair an old leader with a new term.
    return 2 * std::ranges::count_if(
                   polled, [&](const auto& it) { return logged[it.first] == it.second; }) >
           std::ssize(polled);
  }

  const std::filesystem::path& run_dir_;
  const Results& results_;
};

}  // namespace

std::vector<ClusterEvent> find_elections(const std::filesystem::path& run_dir,
                                         const Results& results, const SystemFacts& facts) {
  constexpr Nanos second = std::chrono::seconds(1);
  const ElectionSearch search(run_dir, results);
  if (!results.groups.empty())
    return facts.raft_log.leads.empty()
               ? std::vector<ClusterEvent>{}
               : search.by_group_pattern({facts.raft_log.leads, {"term"}, "leads"});
  std::vector<ClusterEvent> all =
      !facts.elected_words.empty()    ? search.by_words(facts.elected_words)
      : !facts.raft_log.leads.empty() ? search.by_pattern({facts.raft_log.leads, {"term"}, "leads"})
                                      : search.by_learned_words();
  std::map<std::pair<std::string, std::int64_t>, std::size_t> places;
  for (std::size_t i = 0; i < all.size(); ++i) places.try_emplace({all[i].node, all[i].term}, i);
  // A log with whole seconds dates an election too early, into the reign of the leader before.
  const auto refine = [&](ClusterEvent& logged, Nanos seen) {
    if ((logged.at + results.zero) % second == Nanos{0} && seen < logged.at + second)
      logged.at = seen;
  };
  for (const ClusterEvent& it : search.in_messages()) {
    const auto [place, is_new] = places.try_emplace({it.node, it.term}, all.size());
    if (is_new) all.push_back(it);
    refine(all[place->second], it.at);
  }
  for (const LeaderSpan& it : results.leaders)
    if (const auto place = places.find({it.node, it.term}); place != places.end())
      refine(all[place->second], it.from);
  // Another role may have a leader of its own.
  if (const NodeRole* role = leading_role(facts.roles);
      role != nullptr && results.roles.contains(role->name))
    std::erase_if(all, [&](const ClusterEvent& it) {
      return !contains(results.roles.at(role->name), it.node);
    });
  std::ranges::stable_sort(all, {}, &ClusterEvent::at);
  return all;
}

}  // namespace clew
