// [log] and `broken`, against what the servers have logged.

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "harness/doctor/response_fields.h"
#include "harness/doctor/stages.h"
#include "harness/secrets/excerpt.h"
#include "harness/systems/alarm_match.h"
#include "harness/systems/elected_words.h"
#include "harness/systems/log_fields.h"
#include "harness/util/text.h"

namespace clew::doctor {
namespace {

constexpr const char* log_table = "[log]";

// The first line of any node that matches, as "n1: ..."; empty if none does.
std::string first_logged(const Checkup& checkup,
                         const std::function<bool(std::string_view)>& matches) {
  std::string found;
  for (const Node& node : checkup.cluster.nodes())
    checkup.each_log_line(node, [&](std::string_view line) {
      if (found.empty() && matches(line)) found = node.name + ": " + masked_excerpt(line);
    });
  return found;
}

// What is wrong with these words as `elected`; nothing if each election has its one line.
std::optional<Line> judge_elected(const Checkup& checkup, const std::string& words) {
  std::map<std::int64_t, std::vector<std::string>> wins;  // By term: "n1: the line".
  for (const Node& node : checkup.cluster.nodes())
    checkup.each_log_line(node, [&](std::string_view line) {
      if (const auto term = term_won(line, words))
        wins[*term].push_back(node.name + ": " + masked_excerpt(line));
    });
  Line line = checkup.wrong(log_table, "log.elected", "no line has this text before a number");
  if (wins.empty()) return line;
  for (const auto& [term, lines] : wins) {
    if (lines.size() == 1) continue;
    line.text = "several lines match for term " + std::to_string(term) +
                ", which a run would report as two leaders";
    line.evidence = {lines[0], lines[1]};
    return line;
  }
  for (const Reign& reign : checkup.reigns) {
    // The status and the log may count terms differently.
    if (!wins.contains(reign.term) || wins[reign.term][0].starts_with(reign.node.name + ": "))
      continue;
    line.text = reign.node.name + " led term " + std::to_string(reign.term) + ", not this node";
    line.evidence = wins[reign.term];
    return line;
  }
  return std::nullopt;
}

// Words that every leader has logged with its term, and nobody else; empty if there are none.
std::string guess_elected(const Checkup& checkup) {
  constexpr std::size_t most_tried = 20;
  if (checkup.reigns.empty() || checkup.reigns.back().term == 0) return {};
  std::set<std::string> candidates;
  const Reign& last = checkup.reigns.back();
  checkup.each_log_line(last.node, [&](std::string_view line) {
    if (candidates.size() < most_tried) add_elected_words(candidates, line, last.term);
  });
  for (const std::string& words : candidates) {
    const auto is_logged = [&](const Reign& reign) {
      return !first_logged(checkup, [&](auto line) {
                return term_won(line, words) == reign.term;
              }).empty();
    };
    if (std::ranges::all_of(checkup.reigns, is_logged) && !judge_elected(checkup, words))
      return "elected = " + to_json(words);
  }
  return {};
}

// The key, with the groups that its pattern finds in the logs. Empty if no line matches.
std::string matching_key(const Checkup& checkup, const std::string& key, const LogFields& fields) {
  bool is_seen = false;
  std::set<std::string> groups;
  for (const Node& node : checkup.cluster.nodes())
    checkup.each_log_line(node, [&](std::string_view line) {
      const auto values = fields.match(line);
      is_seen |= values.has_value();
      if (values && values->contains("group")) groups.insert(values->at("group"));
    });
  if (groups.empty()) return is_seen ? key : "";
  return key + " (" + few_groups({groups.begin(), groups.end()}) + ")";
}

// The keys whose lines appear in any cluster that has elected a leader and committed a write.
std::optional<Line> judge_raft_lines(const Checkup& checkup, std::vector<std::string>& matching) {
  const RaftLogPatterns& raft = checkup.file.facts.raft_log;
  using Names = std::vector<std::string>;
  for (const auto& [key, pattern, names] :
       {std::tuple{"voted", &raft.voted, Names{"term", "candidate"}},
        std::tuple{"leads", &raft.leads, Names{"term"}},
        std::tuple{"term", &raft.term, Names{"term"}},
        std::tuple{"committed", &raft.committed, Names{"term", "index"}}}) {
    if (pattern->empty()) continue;
    matching.push_back(matching_key(checkup, key, LogFields(*pattern, names, log_table)));
    if (matching.back().empty())
      return checkup.wrong(log_table, "log." + std::string(key),
                           "no line matches " + std::string(key));
  }
  return std::nullopt;
}

}  // namespace

void check_alarms(Checkup& checkup) {
  if (!checkup.file.lines.contains("broken") || checkup.is_existing()) return;
  const std::string found = first_logged(checkup, [&](std::string_view line) {
    return alarm_in(line, checkup.file.facts.alarms) != nullptr;
  });
  if (found.empty()) return checkup.works("broken", "broken", "a healthy cluster logs none of it");
  Line line =
      checkup.wrong("broken", "broken", "a healthy cluster logs this, so every run would fail");
  line.evidence = {found};
  checkup.report(std::move(line));
}

void check_log(Checkup& checkup) {
  if (checkup.is_existing() || !checkup.file.facts.roles.empty()) return;
  const SystemFacts& facts = checkup.file.facts;
  std::vector<std::string> matching, unseen;
  std::optional<Line> wrong;
  if (!facts.elected_words.empty()) {
    wrong = judge_elected(checkup, facts.elected_words);
    matching.emplace_back("elected");
  }
  const std::string guess =
      wrong || (matching.empty() && facts.raft_log.leads.empty()) ? guess_elected(checkup) : "";
  if (wrong && !guess.empty()) wrong->toml = {guess};
  if (!wrong) wrong = judge_raft_lines(checkup, matching);
  if (wrong) return checkup.report(*std::move(wrong));
  if (const std::string& pattern = facts.raft_log.group; !pattern.empty()) {
    const std::string key = matching_key(checkup, "group", LogFields(pattern, {}, log_table));
    key.empty() ? unseen.emplace_back("group") : matching.emplace_back(key);
  }
  const LogPatterns& events = facts.log_patterns;
  for (const auto& [key, pattern] : {std::pair{"snapshot-taken", &events.snapshot_taken},
                                     {"snapshot-transfer", &events.snapshot_transfer},
                                     {"snapshot-installed", &events.snapshot_installed},
                                     {"log-truncated", &events.log_truncated}}) {
    if (pattern->empty()) continue;
    const Regex regex(*pattern, log_table);
    const bool is_seen =
        !first_logged(checkup, [&](auto line) { return regex.search(line).has_value(); }).empty();
    (is_seen ? matching : unseen).emplace_back(key);
  }
  if (checkup.file.lines.contains("log"))
    checkup.report(
        {.status = matching.empty() ? Status::untried : Status::works,
         .table = log_table,
         .number = checkup.file.line_of("log"),
         .text = (matching.empty() ? "nothing matches" : "lines match " + join(matching, ", ")) +
                 (unseen.empty() ? "" : "; it takes a run to see " + join(unseen, ", "))});
  if (!facts.elected_words.empty() || !facts.raft_log.leads.empty() ||
      checkup.cluster.nodes().size() < 2)
    return;
  if (checkup.file.groups || (!checkup.file.leader && guess.empty()))
    return;  // It may have no elections.
  Line line{
      .status = Status::missing, .table = "[log] elected", .text = "finds two leaders in one term"};
  if (!guess.empty()) line.toml = {guess};
  if (!guess.empty() && !checkup.file.lines.contains("log"))
    line.toml.insert(line.toml.begin(), log_table);
  checkup.report(std::move(line));
}

}  // namespace clew::doctor
