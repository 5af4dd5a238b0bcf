#include "harness/analysis/split_brain.h"

#include <algorithm>
#include <vector>

namespace clew {
namespace {

class SplitSearch {
 public:
  using Nodes = std::set<std::string>;
  using Writes = std::vector<const KeyWrite*>;

  SplitSearch(const std::map<std::string_view, KeyReads>& keys, const Absences& absences)
      : keys_(keys), absences_(absences) {
    for (const auto& [name, key] : keys)
      for (const KeyWrite& write : key.writes())
        if (write.acknowledged != never) acknowledged_.push_back(&write);
    std::ranges::stable_sort(acknowledged_, {}, &KeyWrite::invoked);
  }

  std::optional<SplitBrain> around(const KeyWrite& write, Nodes missing) const {
    constexpr Nanos shortest = std::chrono::milliseconds(50);  // Less may be one round trip.
    const Nodes own{write.request->node};
    missing.erase(write.request->node);
    const Writes kept = kept_to_itself(write);
    Span proven{write.acknowledged, write.invoked}, whole{kept.front()->invoked, Nanos::min()};
    Nanos first_miss = never;
    for (const KeyWrite* each : kept) {
      whole.to = std::max(whole.to, each->acknowledged);
      const auto absence = absences_.find(each);
      if (absence == absences_.end()) continue;
      proven = {std::min(proven.from, each->acknowledged), std::max(proven.to, each->invoked)};
      first_miss = std::min(first_miss, absence->second.first_miss);
    }
    if (proven.to - proven.from < shortest || has_seen(own, missing, proven)) return std::nullopt;
    const Nodes rivals = rivals_among(missing, own, proven, first_miss);
    if (rivals.empty()) return std::nullopt;
    return measure(own, rivals, has_seen(own, missing, whole) ? proven : whole);
  }

 private:
  struct Span {
    Nanos from{}, to{};
    bool has(const KeyWrite& write) const {
      return write.invoked >= from && write.acknowledged <= to;
    }
  };

  bool is_lost(const KeyWrite* write) const {
    const auto absence = absences_.find(write);
    return absence != absences_.end() && absence->second.is_loss;
  }
  bool has_spread(const KeyWrite* write) const {
    return write->seen_elsewhere && !absences_.contains(write);
  }

  // The unbroken series of its node's writes, around `write`, of which none has spread.
  Writes kept_to_itself(const KeyWrite& write) const {
    constexpr Nanos longest_gap = std::chrono::seconds(2);
    Writes series;
    bool has_it = false;
    for (const KeyWrite* each : acknowledged_) {
      if (each->request->node != write.request->node) continue;
      if (has_spread(each) ||
          (!series.empty() && each->invoked - series.back()->acknowledged > longest_gap)) {
        if (has_it) break;
        series.clear();
      }
      if (!has_spread(each)) series.push_back(each);
      has_it = has_it || each == &write;
    }
    return series;
  }

  // Whether `readers` returned in that time what `writers` had written in it.
  bool has_seen(const Nodes& readers, const Nodes& writers, Span span) const {
    for (const auto& [name, key] : keys_)
      for (const KeyRead& read : key.reads()) {
        if (read.returned > span.to || read.newest <= span.from ||
            !readers.contains(read.request->node))
          continue;
        for (const std::size_t source : read.sources)
          if (const KeyWrite& write = key.writes()[source];
              write.invoked > span.from && writers.contains(write.request->node))
            return true;
      }
    return false;
  }

  // The writes that their own node returned after `time`.
  std::set<const KeyWrite*> read_back_after(Nanos time) const {
    std::set<const KeyWrite*> found;
    for (const auto& [name, key] : keys_)
      for (const KeyRead& read : key.reads()) {
        if (read.request->time < time) continue;
        for (const std::size_t source : read.sources)
          if (const KeyWrite& write = key.writes()[source];
              write.request != nullptr && write.request->node == read.request->node)
            found.insert(&write);
      }
    return found;
  }

  // The nodes whose writes of that time stayed. Where only a primary serves, no other node can show
  // that. It must then return them itself, although it lacks earlier ones of `own`.
  Nodes rivals_among(const Nodes& nodes, const Nodes& own, Span span, Nanos first_miss) const {
    const std::set<const KeyWrite*> read_back =
        has_seen(nodes, own, span) ? std::set<const KeyWrite*>{} : read_back_after(first_miss);
    Nodes rivals, losers;
    std::size_t stayed = 0;
    for (const KeyWrite* each : acknowledged_) {
      if (!span.has(*each) || !nodes.contains(each->request->node)) continue;
      if (is_lost(each)) {
        losers.insert(each->request->node);
      } else if (has_spread(each) || read_back.contains(each)) {
        rivals.insert(each->request->node);
        ++stayed;
      }
    }
    // One that lost writes too was probably on the side of `own`.
    if (!std::ranges::includes(losers, rivals))
      std::erase_if(rivals, [&](const std::string& node) { return losers.contains(node); });
    return stayed < 2 ? Nodes{} : rivals;
  }

  SplitBrain::Side side_of(const Nodes& nodes, Span span) const {
    SplitBrain::Side side;
    Nodes servers;
    for (const KeyWrite* each : acknowledged_) {
      if (!span.has(*each) || !nodes.contains(each->request->node)) continue;
      servers.emplace(each->served_by.empty() ? each->request->node : each->served_by);
      ++side.acknowledged;
      side.lost += is_lost(each) ? 1U : 0U;
    }
    side.nodes.assign(servers.begin(), servers.end());
    return side;
  }

  // Of `span`, the part in which the rivals took writes too.
  std::optional<SplitBrain> measure(const Nodes& own, const Nodes& rivals, Span span) const {
    constexpr Nanos goes_on = std::chrono::seconds(1);
    Span both{never, Nanos::min()};
    for (const KeyWrite* each : acknowledged_) {
      if (!rivals.contains(each->request->node) || each->acknowledged < span.from - goes_on ||
          each->invoked > span.to + goes_on)
        continue;
      both = {std::min(both.from, each->invoked), std::max(both.to, each->acknowledged)};
    }
    both = {std::max(both.from, span.from), std::min(both.to, span.to)};
    SplitBrain split{both.from, both.to, side_of(own, both), side_of(rivals, both)};
    // Clients of two nodes may have been sent on to the same leader.
    if (split.loser.acknowledged == 0 || split.loser.nodes == split.winner.nodes)
      return std::nullopt;
    if (split.loser.lost < split.winner.lost) std::swap(split.loser, split.winner);
    return split;
  }

  const std::map<std::string_view, KeyReads>& keys_;
  const Absences& absences_;
  Writes acknowledged_;  // By invocation.
};

}  // namespace

std::optional<SplitBrain> split_brain_around(const KeyWrite& write,
                                             const std::set<std::string>& missing,
                                             const std::map<std::string_view, KeyReads>& keys,
                                             const Absences& absences) {
  return SplitSearch(keys, absences).around(write, missing);
}

}  // namespace clew
