#include "harness/analysis/node_events.h"

#include <algorithm>
#include <set>

#include "harness/regex.h"
#include "reports/results/findings.h"
#include "reports/results/group_text.h"
#include "reports/results/node_logs.h"

namespace clew {
namespace {

struct LoggedKind {
  std::string kind, pattern;
  std::optional<Regex> regex{};  // None for plain words, which are found far sooner without.

  bool matches(std::string_view line) const {
    return regex ? regex->search(line).has_value() : line.find(pattern) != line.npos;
  }
};

void note_node_event(Results& results, const ClusterEvent& event) {
  for (RuledFinding& finding : results.findings) {
    if (!event.group.empty() && !is_same_group(event.group, finding.group)) continue;
    if (finding.node != event.node || event.at > finding.window.to || event.at < Nanos{0}) continue;
    const auto known = std::ranges::find(finding.node_events, event.kind, &ClusterEvent::kind);
    if (known == finding.node_events.end()) {
      finding.node_events.push_back(event);
    } else {
      known->at = std::max(known->at, event.at);
    }
  }
}

}  // namespace

void add_node_events(Results& results, const std::filesystem::path& run_dir,
                     const LogPatterns& patterns) {
  std::vector<LoggedKind> kinds{{"snapshot-taken", patterns.snapshot_taken},
                                {"snapshot-installed", patterns.snapshot_installed},
                                {"log-truncated", patterns.log_truncated}};
  std::erase_if(kinds, [](const LoggedKind& it) { return it.pattern.empty(); });
  if (kinds.empty()) return;
  for (LoggedKind& it : kinds)
    if (it.pattern.find_first_of("\\^$.|?*+()[]{}") != std::string::npos)
      it.regex.emplace(it.pattern, "the log pattern " + it.kind);
  const auto is_event = [&](const std::string& line) {
    return std::ranges::any_of(kinds, [&](const LoggedKind& it) { return it.matches(line); });
  };
  const LoggedGroups groups(results);
  std::set<std::string> nodes;
  for (const RuledFinding& finding : leading_findings(results)) nodes.insert(finding.node);
  nodes.erase("");
  for (const std::string& node : nodes)
    each_log_line(run_dir, results, node, is_event, [&](const std::string& line, Nanos at) {
      for (const LoggedKind& it : kinds)
        if (it.matches(line))
          note_node_event(
              results, {.at = at, .kind = it.kind, .node = node, .group = groups.group_of(line)});
    });
}

}  // namespace clew
