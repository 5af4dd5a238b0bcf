// Which messages and fsyncs a diagram has room for. The rest is folded.

#include <algorithm>
#include <map>
#include <set>
#include <span>

#include "harness/io/activity_file.h"
#include "harness/util/text.h"
#include "reports/diagram/scene.h"
#include "reports/wording.h"

namespace clew::diagram {
namespace {

constexpr std::size_t most_arrows = 60, most_fsyncs = 120;

using Sent = const NodeActivity*;

bool is_heartbeat(const NodeActivity& it) {
  return it.what == "heartbeat" || it.what == "heartbeat-ack" || it.what == "keepalive";
}

// "append t2 #17–19", "64 B", "etcd: vote t3"
std::string label_of(const NodeActivity& it) {
  const std::string service = it.service.empty() ? "" : plain(it.service, 16) + ": ";
  if (it.what.empty()) return service + grouped(it.bytes) + " B";
  std::string label =
      service + plain(it.what, 20) + (it.term == 0 ? "" : " t" + std::to_string(it.term));
  if (it.entries > 0) label += " #" + std::to_string(it.index + 1);
  if (it.entries > 1) label += "–" + std::to_string(it.index + it.entries);
  if (it.index > 0 && it.what != "append") label += " #" + std::to_string(it.index);
  return label;
}

class MessageChoice {
 public:
  MessageChoice(Scene& scene, const std::vector<NodeActivity>& activity) : scene_(scene) {
    std::vector<Nanos> delays;
    // Raft may be decoded for one service or role, and not for the others.
    const auto sender_of = [&](const NodeActivity& it) {
      const auto lane = static_cast<std::size_t>(it.node - 1);
      return std::pair<std::string_view, std::string_view>(
          it.service, scene.roles.empty() ? std::string_view() : scene.roles[lane]);
    };
    std::set<std::pair<std::string_view, std::string_view>> decoded;
    for (const NodeActivity& it : activity) {
      if (it.kind != NodeActivity::Kind::message) continue;
      if (it.to != never) delays.push_back(it.to - it.from);
      if (!it.what.empty()) decoded.insert(sender_of(it));
      if (scene.covers(it.from) || scene.covers(it.to)) all_.push_back(&it);
    }
    // In a long partition most messages may be held, so the median would not do.
    std::ranges::sort(delays);
    if (!delays.empty()) usual_delay_ = delays[delays.size() / 10];
    for (const Sent it : all_)
      if (it->what != "keepalive" && it->what.empty() != decoded.contains(sender_of(*it)))
        telling_.push_back(it);
  }

  // In the order of importance, until there is no more room.
  void choose() {
    for (const Period& it : scene_.periods)
      if (it.kind == Period::Kind::wrong_call) take_exchange(it, true);
    const Note* first = nullptr;
    each_note(Note::Kind::symptom, [&](const Note& it) {
      if (first == nullptr || it.at < first->at) first = &it;
    });
    if (first != nullptr) take_last_news(first->lane + 1, first->at);
    if (std::ranges::count_if(all_, [](Sent it) { return !is_heartbeat(*it); }) <=
        std::ptrdiff_t{most_arrows}) {
      room_ = most_arrows + taken_.size();
      for (const Sent it : all_)
        if (!is_heartbeat(*it)) take(it);
    }
    for (auto it = scene_.periods.rbegin(); it != scene_.periods.rend(); ++it)
      if (it->kind == Period::Kind::call) take_exchange(*it, false);
    each_note(Note::Kind::election, [&](const Note& it) { take_votes(it); });
    take_first_losses();
    take_rare_types();
    each_note(Note::Kind::log, [&](const Note& it) {
      const Sent cause = last_arrival(it.lane + 1, it.at - moment(), it.at);
      if (cause != nullptr && !is_heartbeat(*cause)) take(cause);
    });
    take_near_focus();
  }

  void add_arrows() const {
    for (const auto& [it, how] : taken_) {
      const bool is_whole = !is_held(it) || how.shows_arrival || !scene_.covers(it->from);
      scene_.arrows.push_back(
          {.from = it->node - 1,
           .to = it->receiver - 1,
           .sent = std::max(it->from, scene_.window.from),
           .arrived = is_whole && (!is_held(it) || scene_.covers(it->to)) ? it->to : never,
           .fate = it->to == never ? Arrow::Fate::dropped
                   : is_held(it)   ? Arrow::Fate::held
                                   : Arrow::Fate::delivered,
           .leads_to_symptom = how.leads_to_symptom,
           .label =
               label_of(*it) + (is_held(it) ? ", held " + format_duration(it->to - it->from) : ""),
           .has_term = it->term != 0});
    }
    if (!all_.empty())
      scene_.remarks.push_back("It draws " + grouped(taken_.size()) + " of " + summary(all_) + ".");
  }

  // Sent strictly between the two.
  std::span<const Sent> between(Nanos from, Nanos to) const {
    return {std::ranges::upper_bound(all_, from, {}, &NodeActivity::from),
            std::ranges::lower_bound(all_, to, {}, &NodeActivity::from)};
  }

  // "340 messages (120 heartbeats, 12 held)"
  std::string summary(std::span<const Sent> messages) const {
    std::uint64_t heartbeats = 0, held = 0, dropped = 0;
    for (const Sent it : messages) {
      heartbeats += is_heartbeat(*it) ? 1U : 0U;
      held += is_held(it) ? 1U : 0U;
      dropped += it->to == never ? 1U : 0U;
    }
    std::vector<std::string> parts;
    if (heartbeats > 0) parts.push_back(counted(heartbeats, "heartbeat"));
    if (held > 0) parts.push_back(grouped(held) + " held");
    if (dropped > 0) parts.push_back(grouped(dropped) + " dropped");
    return counted(messages.size(), "message") +
           (parts.empty() ? "" : " (" + join(parts, ", ") + ")");
  }

 private:
  struct Reason {
    bool leads_to_symptom = false, shows_arrival = false;
  };

  // About as long as a node takes to react.
  Nanos moment() const { return 2 * usual_delay_ + std::chrono::milliseconds(3); }
  bool is_held(Sent it) const { return it->to != never && it->to - it->from > 4 * moment(); }
  bool is_hindered(Sent it) const { return it->to == never || is_held(it); }

  // The nearest to the focus first.
  void each_note(Note::Kind kind, const std::function<void(const Note&)>& visit) const {
    std::multimap<Nanos, const Note*> notes;
    for (const Note& it : scene_.notes)
      if (it.kind == kind && it.lane != no_lane)
        notes.emplace(std::chrono::abs(it.at - scene_.window.focus), &it);
    for (const auto& [distance, note] : notes) visit(*note);
  }

  void take(Sent it, bool leads_to_symptom = false, bool shows_arrival = true) {
    if (it == nullptr || (taken_.size() >= room_ && !taken_.contains(it))) return;
    taken_[it].leads_to_symptom |= leads_to_symptom;
    taken_[it].shows_arrival |= shows_arrival;
  }

  // With its copies to the other nodes, which show who did not get it.
  void take_broadcast(Sent first) {
    std::map<int, Sent> copies;
    const auto distance = [&](Sent it) { return std::chrono::abs(it->from - first->from); };
    for (const Sent it : between(first->from - moment(), first->from + moment())) {
      if (it->node != first->node || label_of(*it) != label_of(*first)) continue;
      if (Sent& copy = copies[it->receiver]; copy == nullptr || distance(it) < distance(copy))
        copy = it;
    }
    copies[first->receiver] = first;
    for (const auto& [receiver, it] : copies) take(it, false, false);
  }

  // A heartbeat only if there is nothing else. `sender` 0: any.
  Sent last_arrival(int node, Nanos after, Nanos before, int sender = 0) const {
    const auto rank = [](Sent it) { return std::pair(!is_heartbeat(*it), it->to); };
    Sent last = nullptr;
    for (const Sent it : telling_)
      if (it->receiver == node && it->to >= after && it->to <= before &&
          (sender == 0 || it->node == sender) && (last == nullptr || rank(it) >= rank(last)))
        last = it;
    return last;
  }

  // The chain of messages that ends at an operation's response. Nothing says which message serves
  // which operation, so under concurrent load a link may belong to another one.
  void take_exchange(const Period& call, bool is_wrong) {
    constexpr int longest_chain = 4;
    const Nanos end = call.to == never ? call.from + moment() : call.to;
    Sent link = call.to == never ? nullptr : last_arrival(call.lane + 1, call.from, end);
    for (int length = 0; link != nullptr && length < longest_chain; ++length) {
      if (link->from < call.from && !is_wrong) break;
      take(link, is_wrong);
      if (link->entries > 0 || (link->what.empty() && !is_wrong && length > 0))
        take_broadcast(link);
      link = last_arrival(link->node, call.from, link->from);
    }
    const auto first = std::ranges::find_if(telling_, [&](Sent it) {
      return it->node == call.lane + 1 && it->from >= call.from && it->from <= end &&
             !is_heartbeat(*it);
    });
    if (first != telling_.end()) take_broadcast(*first);
  }

  // The edge of the causal past: of each other node, the last message that can have had an effect
  // on `node` by then, directly or through others.
  void take_last_news(int node, Nanos at) {
    std::map<int, Nanos> known_until{{node, at}};
    for (auto next = telling_.rbegin(); next != telling_.rend(); ++next) {
      const Sent it = *next;
      const auto receiver = known_until.find(it->receiver);
      if (receiver != known_until.end() && it->to <= receiver->second &&
          known_until.emplace(it->node, it->from).second)
        take(it, true);
    }
  }

  // The last round trip with each node before the victory.
  void take_votes(const Note& election) {
    const int winner = election.lane + 1;
    const Sent decisive = last_arrival(winner, election.at - 4 * moment(), election.at);
    if (decisive == nullptr) return;
    const Sent request = last_arrival(decisive->node, scene_.window.from, decisive->from, winner);
    take(decisive);
    if (request == nullptr) return;
    take(request);
    take_broadcast(request);
    for (int voter = 1; voter <= std::ssize(scene_.nodes); ++voter)
      take(last_arrival(winner, request->from, election.at, voter));
  }

  void take_nearest(std::vector<Sent> messages, std::size_t most) {
    std::ranges::stable_sort(
        messages, {}, [&](Sent it) { return std::chrono::abs(it->from - scene_.window.focus); });
    messages.resize(std::min(messages.size(), most));
    for (const Sent it : messages) take(it, false, false);
  }

  // Where a link stops delivering.
  void take_first_losses() {
    std::map<std::pair<int, int>, bool> was_hindered;
    std::vector<Sent> firsts;
    for (const Sent it : telling_)
      if (!std::exchange(was_hindered[{it->node, it->receiver}], is_hindered(it)) &&
          is_hindered(it) && scene_.covers(it->from))
        firsts.push_back(it);
    take_nearest(std::move(firsts), 4);
  }

  // Such as a snapshot or a rejection.
  void take_rare_types() {
    constexpr std::size_t rare = 3;
    std::map<std::string_view, std::vector<Sent>> by_type;
    for (const Sent it : telling_)
      if (!is_heartbeat(*it)) by_type[it->what].push_back(it);
    for (const auto& [type, messages] : by_type)
      if (messages.size() <= rare) take_nearest(messages, 1);
  }

  // A window with few moments of its own still shows what went on.
  void take_near_focus() {
    constexpr std::size_t fewest = 16;
    std::vector<Sent> messages = telling_;
    std::erase_if(messages, [](Sent it) { return is_heartbeat(*it); });
    const bool is_at_end = scene_.window.to - scene_.window.focus < 4 * moment();
    take_nearest(std::move(messages), is_at_end && taken_.size() >= fewest / 2 ? 0 : fewest);
  }

  Scene& scene_;
  std::vector<Sent> all_{};
  std::vector<Sent> telling_{};  // Where Raft is decoded, only its messages.
  Nanos usual_delay_{};
  std::size_t room_ = most_arrows;
  std::map<Sent, Reason> taken_{};
};

std::set<Nanos> drawn_times(const Scene& scene) {
  std::set<Nanos> times;
  for (const Note& it : scene.notes) times.insert(it.at);
  for (const Arrow& it : scene.arrows) times.insert({it.sent, it.arrived});
  times.erase(never);
  return times;
}

// Each fsync is drawn or counted in a fold, so that a missing one means something.
void add_folds_and_fsyncs(Scene& scene, const MessageChoice& messages,
                          const std::vector<NodeActivity>& activity) {
  constexpr std::size_t worth_a_row = 24;
  constexpr Nanos long_gap = std::chrono::milliseconds(200);
  const std::set<Nanos> times = drawn_times(scene);
  if (times.empty()) return;
  std::map<Nanos, std::vector<Sent>> inside_gap;  // By its end.
  std::vector<Sent> drawn;
  for (const NodeActivity& it : activity) {
    const auto next = times.lower_bound(it.from);
    if (it.kind != NodeActivity::Kind::fsync || next == times.end()) continue;
    if (it.to < *next)
      inside_gap[*next].push_back(&it);
    else if (it.to != never || scene.covers(it.from))
      drawn.push_back(&it);
  }
  for (auto from = times.begin(), to = std::next(from); to != times.end(); from = to++) {
    const std::span<const Sent> sent = messages.between(*from, *to);
    const std::vector<Sent>& fsyncs = inside_gap[*to];
    if (sent.size() + fsyncs.size() < (*to - *from < long_gap ? worth_a_row : 1)) {
      drawn.insert(drawn.end(), fsyncs.begin(), fsyncs.end());
      continue;
    }
    scene.folds.push_back(
        {*from, format_duration(*to - *from) + ": " + messages.summary(sent) +
                    (fsyncs.empty() ? "" : ", " + counted(fsyncs.size(), "fsync"))});
  }
  std::ranges::sort(drawn, std::greater());
  if (drawn.size() > most_fsyncs) {
    scene.remarks.push_back("It omits the fsyncs up to " + at_second(drawn[most_fsyncs]->from) +
                            ".");
    drawn.resize(most_fsyncs);
  }
  for (const Sent it : drawn) {
    const bool has_failed = it->to == never;
    scene.periods.push_back({has_failed ? Period::Kind::failed_fsync : Period::Kind::fsync,
                             it->from, has_failed ? it->from : it->to, it->node - 1,
                             "fsync " + plain(it->what, 60) +
                                 (has_failed ? "" : ", " + format_duration(it->to - it->from))});
  }
}

}  // namespace

void add_messages(Scene& scene, const std::vector<NodeActivity>& activity) {
  MessageChoice messages(scene, activity);
  messages.choose();
  messages.add_arrows();
  add_folds_and_fsyncs(scene, messages, activity);
}

DiagramWindow close_up(const std::vector<NodeActivity>& activity, Nanos end) {
  std::vector<Nanos> times;  // A window has a message if it has one of its ends.
  for (const NodeActivity& it : activity)
    if (it.kind == NodeActivity::Kind::message && !is_heartbeat(it) && it.from <= end)
      times.push_back(it.to <= end ? it.to : it.from);
  std::ranges::sort(times, std::greater());
  return {times.size() > most_arrows ? std::min(times[most_arrows] + Nanos{1}, end) : Nanos{0}, end,
          end};
}

}  // namespace clew::diagram
