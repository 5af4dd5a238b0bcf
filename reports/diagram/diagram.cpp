#include "reports/diagram/diagram.h"

#include <algorithm>

#include "harness/io/activity_file.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/diagram/scene.h"
#include "reports/results/group_text.h"
#include "reports/results/node_logs.h"
#include "reports/results/node_parts.h"
#include "reports/results/reigns.h"
#include "reports/results/story.h"
#include "reports/wording.h"

namespace clew {
namespace diagram {
namespace {

std::vector<RuledFinding> subjects_of(const Results& results) {
  constexpr std::size_t most = 3;
  std::vector<RuledFinding> all = leading_findings(results);
  all.resize(std::min(all.size(), most));
  return all;
}

// Damage precedes its symptom, and a quiet stretch takes only one row. So the finding's window is
// widened to the likeliest fault and to the last election and what its node did since.
DiagramWindow window_of(const Results& results, const RuledFinding& finding) {
  constexpr Nanos lead_in = std::chrono::milliseconds(250), reach = std::chrono::seconds(3),
                  last_words = std::chrono::milliseconds(5);
  Nanos from = finding.window.from, to = finding.window.to;
  const auto include = [&](Nanos at) {
    if (at >= finding.window.from - reach) from = std::min(from, at);
  };
  const auto election = std::ranges::find(finding.node_events, "election", &ClusterEvent::kind);
  for (const ClusterEvent& event : finding.node_events)
    if (election == finding.node_events.end() || event.at >= election->at) include(event.at);
  for (const auto* ids : {&finding.faults_in_force, &finding.faults_healed})
    if (const auto faults = faults_named(results, *ids); !faults.empty())
      include(faults.front()->applied);
  // The fault behind a stall may begin after the last success.
  for (const FaultRecord* fault : faults_named(results, finding.faults_in_force))
    if (fault->due > finding.window.to) to = std::max(to, fault->applied);
  const Counterexample* shown = counterexample_of(results, finding);
  const bool has_calls = shown != nullptr && !shown->calls.empty();
  if (has_calls) {
    from = std::min(from, window(*shown).first);
    to = std::max(to, window(*shown).second);
  }
  return {std::max(from - lead_in, Nanos{0}), has_calls ? to : to + last_words, finding.window.to};
}

// Without a node of its own, a finding is about all that had clients.
std::vector<std::string> nodes_concerned(const Results& results, const RuledFinding& finding) {
  std::vector<std::string> nodes;
  if (const auto& split = finding.split_brain) {
    nodes = split->loser.nodes;
    nodes.insert(nodes.end(), split->winner.nodes.begin(), split->winner.nodes.end());
  } else if (!finding.node.empty()) {
    nodes = {finding.node};
  } else {
    for (const auto& [node, tally] : results.by_node) nodes.push_back(node);
  }
  return nodes;
}

class RunDiagrams {
 public:
  RunDiagrams(const std::filesystem::path& run_dir, const Results& results)
      : run_dir_(run_dir), results_(results) {
    try {
      activity_ = read_activity(run_dir, activity_events_file, results.zero, results.nodes.size());
      std::ranges::stable_sort(activity_, {}, &NodeActivity::from);
    } catch (const UsageError& e) { damage_ = e.what(); }
  }

  const std::vector<NodeActivity>& activity() const { return activity_; }

  Diagram draw(const std::string& title, const DiagramWindow& window,
               const RuledFinding* subject) const {
    constexpr std::size_t most_lanes = 32, most_lines = 10'000;
    if (results_.nodes.empty() || results_.nodes.size() > most_lanes)
      return {.title = title,
              .caption = "A diagram needs from 1 to " + counted(most_lanes, "node") + "."};
    Scene scene{.nodes = results_.nodes, .window = window};
    if (!results_.roles.empty())
      for (const std::string& node : scene.nodes) scene.roles.push_back(role_name(results_, node));
    if (subject != nullptr) scene.concerned = nodes_concerned(results_, *subject);
    if (subject != nullptr) scene.group = subject->group;
    scene.remarks.push_back("The diagram covers " + at_second(window.from) + " to " +
                            at_second(window.to) + ". Time runs down, in order but not to scale.");
    add_moments(scene, results_, subject, activity_);
    NodeLogs logs =
        read_node_logs(run_dir_, results_, {{window.from, window.to, window.focus}}, most_lines);
    keep_to_group(scene, logs.lines);
    add_log_lines(scene, logs.lines, usual_lines(window));
    if (logs.left_out > 0)
      scene.remarks.push_back("Only the nearest " + counted(most_lines, "line") + " were read.");
    if (!logs.undated.empty())
      scene.remarks.push_back("The logs of " + plain(join(logs.undated, ", ")) + " have no times.");
    if (const GroupSummary* group = group_named(results_, scene.group))
      add_messages(scene, activity_of(*group, scene));
    else
      add_messages(scene, activity_);
    if (std::string gap = unrecorded(window); !gap.empty()) scene.remarks.push_back(std::move(gap));
    return {title, scene_svg(scene, title, false), scene_svg(scene, title, true),
            join(scene.remarks, " ")};
  }

 private:
  void keep_to_group(Scene& scene, std::vector<LogLine>& lines) const {
    if (results_.groups.empty()) return;
    if (scene.group.empty())
      return void(
          scene.remarks.emplace_back("The finding's group is not known, so no leader is drawn."));
    const LoggedGroups groups(results_);
    std::erase_if(lines, [&](const LogLine& line) {
      const std::string group = groups.group_of(line.text);
      return !group.empty() && !is_same_group(group, scene.group);
    });
    scene.remarks.push_back(
        (results_.log_group.empty() ? "Leaders are those" : "Leaders and log lines are those") +
        of_group(scene.group) + ".");
  }

  // A store sends the messages of all its groups over the same connections, so their ends are all
  // that tells them apart.
  std::vector<NodeActivity> activity_of(const GroupSummary& group, Scene& scene) const {
    std::vector<std::string> nodes = group.replicas.empty() ? results_.nodes : group.replicas;
    nodes.insert(nodes.end(), scene.concerned.begin(), scene.concerned.end());
    for (const LeaderSpan& span : reigns(results_, group.name)) nodes.push_back(span.node);
    std::vector<std::string> drawn = results_.nodes;
    std::erase_if(drawn, [&](const std::string& node) { return !contains(nodes, node); });
    const auto is_drawn = [&](int id) {
      return id == 0 || contains(drawn, results_.nodes[static_cast<std::size_t>(id - 1)]);
    };
    std::vector<NodeActivity> kept = activity_;
    std::erase_if(
        kept, [&](const NodeActivity& it) { return !is_drawn(it.node) || !is_drawn(it.receiver); });
    if (!kept.empty())
      scene.remarks.push_back("Messages are those among " + plain(join(drawn, ", ")) +
                              ", and may also carry other groups.");
    return kept;
  }

  // A server writes the same lines at each start and election, also outside the window.
  std::vector<LogLine> usual_lines(const DiagramWindow& window) const {
    constexpr Nanos reach = std::chrono::seconds(30);
    constexpr std::size_t max_lines = 40'000;
    const LogStretch around{window.from - reach, window.to + reach, window.focus};
    return read_node_logs(run_dir_, results_, {around}, max_lines).lines;
  }

  std::string unrecorded(const DiagramWindow& window) const {
    if (!damage_.empty()) return "Messages and fsyncs are not shown: " + plain(damage_, 400) + ".";
    const auto it =
        std::ranges::find(activity_, NodeActivity::Kind::recording, &NodeActivity::kind);
    if (it == activity_.end())
      return "This run has no record of messages and fsyncs; a failure that repeats under "
             "--cluster sim has one.";
    if (it->from <= window.from && it->to >= window.to) return {};
    return "Messages and fsyncs were recorded only in " +
           span(std::max(it->from, Nanos{0}), it->to) + ".";
  }

  const std::filesystem::path& run_dir_;
  const Results& results_;
  std::vector<NodeActivity> activity_{};
  std::string damage_{};
};

}  // namespace

int Scene::lane_of(const std::string& node) const {
  const auto found = std::ranges::find(nodes, node);
  return found == nodes.end() ? no_lane : static_cast<int>(found - nodes.begin());
}

}  // namespace diagram

std::vector<Diagram> draw_findings(const std::filesystem::path& run_dir, const Results& results) {
  const std::vector<RuledFinding> subjects = diagram::subjects_of(results);
  if (subjects.empty() || results.system.empty()) return {};
  const diagram::RunDiagrams run(run_dir, results);
  std::vector<Diagram> all;
  for (const RuledFinding& subject : subjects) {
    const DiagramWindow whole = diagram::window_of(results, subject);
    all.push_back(run.draw(subject.headline, whole, &subject));
    if (all.size() > 1) continue;
    const Nanos symptom = subject.op >= 0 ? subject.window.to : whole.to;
    if (const DiagramWindow near = diagram::close_up(run.activity(), symptom);
        near.from > whole.from)
      all.push_back(run.draw(
          "Close-up of the last " + format_duration(near.to - near.from) + " up to the symptom",
          near, &subject));
  }
  return all;
}

Diagram draw_diagram(const std::filesystem::path& run_dir, const Results& results,
                     const DiagramWindow& window) {
  const std::vector<RuledFinding> subjects = diagram::subjects_of(results);
  return diagram::RunDiagrams(run_dir, results)
      .draw("The nodes from " + at_second(window.from) + " to " + at_second(window.to), window,
            subjects.empty() ? nullptr : &subjects.front());
}

// The record is bounded, so a much later finding must not push the first one out of it.
Nanos last_moment_to_record(const Results& results) {
  constexpr Nanos soon = std::chrono::seconds(10), margin = std::chrono::milliseconds(500);
  std::optional<Nanos> first;
  Nanos last{};
  for (const RuledFinding& subject : diagram::subjects_of(results)) {
    const Nanos end = diagram::window_of(results, subject).to;
    if (!first) first = end;
    if (end <= *first + soon) last = std::max(last, end);
  }
  return last + margin;
}

}  // namespace clew
