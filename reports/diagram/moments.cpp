// The frame of a diagram: the counterexample's operations, faults, elections and crashes.

#include <algorithm>
#include <array>
#include <utility>

#include "harness/fault_effects.h"
#include "harness/io/activity_file.h"
#include "harness/records/code_stall.h"
#include "harness/util/nearest.h"
#include "reports/diagram/scene.h"
#include "reports/results/group_text.h"
#include "reports/results/node_parts.h"
#include "reports/results/reigns.h"
#include "reports/results/story.h"
#include "reports/wording.h"

namespace clew::diagram {
namespace {

constexpr std::size_t most_calls = 6, most_faults = 6, most_reigns = 7, most_exits = 6,
                      most_stalls = 4;

// Keeps the `most` that begin or end nearest to the focus, an operation or a mark.
template <class T, class Ends>
void keep_closest(Scene& scene, std::vector<T>& all, std::size_t most, const char* noun,
                  Ends ends) {
  if (all.size() <= most) return;
  std::ranges::stable_sort(all, {}, [&](const T& it) {
    Nanos least = never;
    for (const Nanos at : ends(it)) {
      if (at == never) continue;
      least = std::min(least, std::chrono::abs(at - scene.window.focus));
      for (const Note& note : scene.notes)
        if (note.kind == Note::Kind::call || note.kind == Note::Kind::mark ||
            note.kind == Note::Kind::symptom)
          least = std::min(least, std::chrono::abs(at - note.at));
    }
    return least;
  });
  scene.remarks.push_back("It omits " + counted(all.size() - most, noun) + ".");
  all.resize(most);
}

void add_note(Scene& scene, Note note) {
  if (scene.covers(note.at)) scene.notes.push_back(std::move(note));
}

void add_call(Scene& scene, const ShownCall& call, const std::string& key,
              const std::string& wrong) {
  const int lane = scene.lane_of(call.node);
  const std::string who = client_name(call), text = call_text(call.text);
  const std::string on_key = key.empty() ? "" : " on " + plain(key, 24);
  if (lane != no_lane && scene.covers(call.invoked, call.returned))
    scene.periods.push_back({wrong.empty() ? Period::Kind::call : Period::Kind::wrong_call,
                             call.invoked, call.returned, lane, who + ": " + text});
  add_note(scene, {Note::Kind::call, call.invoked, lane,
                   who + " invokes " +
                       (call.returned == never ? text + on_key + "; its outcome is unknown"
                                               : plain(call.f, 24) + on_key)});
  add_note(scene, {wrong.empty() ? Note::Kind::call : Note::Kind::symptom, call.returned, lane,
                   who + " completes " + text + (wrong.empty() ? "" : ": " + wrong)});
}

void add_subject(Scene& scene, const Results& results, const RuledFinding& finding) {
  bool has_symptom = false;
  if (const Counterexample* shown = counterexample_of(results, finding)) {
    const auto [first, last] = shown_range(*shown, most_calls);
    for (std::size_t i = first; i < last; ++i) {
      const ShownCall& call = shown->calls[i];
      add_call(scene, call, shown->key, call.index == finding.op ? finding.name : "");
      has_symptom = has_symptom || call.index == finding.op;
    }
    if (finding.op >= 0 && std::ranges::count(shown->calls, finding.op, &ShownCall::index) == 0)
      scene.remarks.emplace_back(
          "The counterexample ends with a later operation than the first symptom.");
    if (const std::size_t rest = shown->calls.size() - (last - first); rest > 0)
      scene.remarks.push_back("It omits " + counted(rest, "operation") + " of the counterexample.");
  }
  if (std::ranges::count(scene.notes, finding.window.from, &Note::at) == 0)
    add_note(scene, {Note::Kind::mark, finding.window.from, no_lane, "last known to be good"});
  if (const auto& split = finding.split_brain)
    add_note(scene, {Note::Kind::mark, split->from, no_lane,
                     "both sides take writes, until " + at_second(split->to)});
  if (!has_symptom)
    add_note(scene, {Note::Kind::symptom, finding.window.to, scene.lane_of(finding.node),
                     (finding.at == never ? "by now: " : "first symptom: ") + finding.name});
}

// `knows_exits`: the simulator has recorded when servers were really down.
void add_faults(Scene& scene, const Results& results, const FaultRecord* suspect,
                bool knows_exits) {
  std::vector<const FaultRecord*> faults;
  for (const FaultRecord& fault : results.faults)
    if (in_force(fault, scene.window.from, scene.window.to) && !only_observes(fault) &&
        !is_subsumed(results, fault))
      faults.push_back(&fault);
  keep_closest(scene, faults, most_faults, "fault", [&](const FaultRecord* it) {
    return std::array{it == suspect ? scene.window.focus : it->applied, it->healed};
  });
  for (const FaultRecord* fault : faults) {
    const std::string label = fault_label(*fault);
    // A fault and its heal take effect before they are confirmed.
    const bool was_prompt =
        fault->due <= fault->applied && fault->applied - fault->due < std::chrono::milliseconds(5);
    const Nanos begin = was_prompt ? fault->due : fault->applied;
    const Nanos end = std::max(fault->applied, std::min(fault->healing, fault->healed));
    scene.periods.push_back({Period::Kind::fault, begin, end, no_lane, label, fault->fault});
    add_note(scene,
             {Note::Kind::fault, std::max(begin, scene.window.from), no_lane,
              label + (scene.covers(fault->applied) ? "" : ", since " + at_second(fault->applied)),
              fault->fault});
    add_note(scene, {Note::Kind::heal, end, no_lane, "healing " + label, fault->fault});
    const FaultEffects effects = effects_of(*fault);
    if (!effects.stops_nodes || !stalls_in(fault->hit).empty()) continue;
    for (const std::string& node : nodes_hit(fault->hit)) {
      const Period::Kind kind = !part_hit(*fault, node).empty() ? Period::Kind::partly_stopped
                                : effects.freezes               ? Period::Kind::paused
                                                                : Period::Kind::down;
      if (scene.lane_of(node) != no_lane && !(knows_exits && kind == Period::Kind::down))
        scene.periods.push_back({kind, begin, end, scene.lane_of(node), label});
    }
  }
}

void add_stalls(Scene& scene, const Results& results) {
  std::vector<Period> stalls;
  for (const FaultRecord& fault : results.faults)
    for (const CodeStall& it : stalls_in(fault.hit)) {
      if (fault.applied == never || scene.lane_of(it.node) == no_lane) continue;
      const Nanos from = fault.applied + it.after;
      if (scene.covers(from, from + it.length))
        stalls.push_back(
            {Period::Kind::paused, from, from + it.length, scene.lane_of(it.node),
             plain(it.node + " stalled for " +
                       format_duration(std::chrono::ceil<std::chrono::milliseconds>(it.length)) +
                       " at " + CodePlace::of(it.place).brief(),
                   120),
             fault.fault});
    }
  keep_closest(scene, stalls, most_stalls, "stall", [](const Period& it) {
    return std::array{it.from, it.to};
  });
  for (const Period& it : stalls) {
    scene.periods.push_back(it);
    add_note(scene,
             {Note::Kind::fault, std::max(it.from, scene.window.from), it.lane, it.text, it.fault});
  }
}

void add_reigns(Scene& scene, const Results& results) {
  std::vector<LeaderSpan> all = reigns(results, scene.group);
  std::erase_if(all, [&](const LeaderSpan& it) {
    return !scene.covers(it.from, it.to) || scene.lane_of(it.node) == no_lane;
  });
  keep_closest(scene, all, most_reigns, "election", [](const LeaderSpan& it) {
    return std::array{it.from, it.to};
  });
  for (const LeaderSpan& span : all) {
    const int lane = scene.lane_of(span.node);
    const bool is_polled = std::ranges::count(results.leaders, span.from, &LeaderSpan::from) > 0;
    const bool is_win = scene.covers(span.from) && !is_polled;
    const std::string text = plain(span.node, 40) +
                             (is_win                    ? " wins"
                              : scene.covers(span.from) ? " is seen to lead"
                                                        : " leads") +
                             (span.term == 0 ? "" : " term " + std::to_string(span.term)) +
                             of_group(span.group);
    scene.periods.push_back({Period::Kind::leads, span.from, span.to, lane, text});
    // A leader that missed a poll was not elected again.
    if (span.term != 0 && std::ranges::any_of(all, [&](const LeaderSpan& it) {
          return it.term == span.term && it.node == span.node && it.from < span.from;
        }))
      continue;
    add_note(scene, {is_win ? Note::Kind::election : Note::Kind::leader,
                     std::max(span.from, scene.window.from), lane, text});
  }
}

void add_exits(Scene& scene, const Results& results, const std::vector<NodeActivity>& activity) {
  std::vector<const NodeActivity*> exits;
  for (const NodeActivity& it : activity)
    if (it.kind == NodeActivity::Kind::down && scene.covers(it.from, it.to)) exits.push_back(&it);
  keep_closest(scene, exits, most_exits, "exit", [](const NodeActivity* it) {
    return std::array{it->from, it->to};
  });
  for (const NodeActivity* it : exits) {
    const int lane = it->node - 1;
    const std::string node = plain(scene.nodes[static_cast<std::size_t>(lane)], 40);
    add_note(scene, {Note::Kind::stop, it->from, lane, node + ": " + plain(it->what, 80)});
    const bool spares_rest = std::ranges::any_of(results.faults, [&](const FaultRecord& fault) {
      const std::string& name = scene.nodes[static_cast<std::size_t>(lane)];
      return std::min(fault.due, fault.applied) <= it->from && it->from <= fault.healed &&
             !effects_of(fault).freezes && has_flag(fault, "first-process") &&
             contains(nodes_hit(fault.hit), name);
    });
    if (it->to == it->from || spares_rest) continue;  // Another service, or a child, runs on.
    scene.periods.push_back({Period::Kind::down, it->from, it->to, lane, node + " is down"});
    add_note(scene, {Note::Kind::start, it->to, lane, node + " starts"});
  }
}

}  // namespace

void add_moments(Scene& scene, const Results& results, const RuledFinding* subject,
                 const std::vector<NodeActivity>& activity) {
  std::vector<const FaultRecord*> likeliest;
  if (subject != nullptr) {
    add_subject(scene, results, *subject);
    likeliest = faults_of(results, *subject);
  }
  add_reigns(scene, results);
  add_faults(scene, results, likeliest.empty() ? nullptr : likeliest.front(),
             !activity.empty() && activity.front().from <= Nanos{0} &&
                 activity.front().to >= scene.window.to);
  add_stalls(scene, results);
  add_exits(scene, results, activity);
}

}  // namespace clew::diagram
