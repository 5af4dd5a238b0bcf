// The diagnosis assumes that a node applies the writes of all keys in one order. A node is up to
// date once it has returned a write, on any key, that began after the first miss, and has not
// restarted since. A write is lost if a majority of the nodes miss it, one of them up to date; or
// if a later CAS or append succeeded without it, and a second node agrees. Where only a primary
// serves, it stands for all nodes.

#include "harness/analysis/later_reads.h"

#include <algorithm>
#include <iterator>

#include "checkers/oracles/fault_facts.h"
#include "harness/analysis/assemble.h"
#include "harness/analysis/split_brain.h"
#include "harness/fault_effects.h"
#include "harness/util/nearest.h"
#include "reports/results/findings.h"
#include "reports/results/group_text.h"
#include "reports/results/split_brain_text.h"
#include "reports/wording.h"

namespace clew {
namespace {

using Shape = KeyReads::Shape;
using Sight = KeyReads::Sight;

constexpr std::uint64_t most_comparisons = 30'000'000;  // Of a read with a write.
constexpr std::size_t most_traced = 32;                 // Writes that one read missed.
constexpr Nanos same_incident = std::chrono::seconds(1);
constexpr Nanos long_enough = std::chrono::seconds(5);  // For a miss after the last write.

std::string through(const std::set<std::string>& nodes) {
  return nodes.contains("") || nodes.empty() ? ""
                                             : " on " + names_listed({nodes.begin(), nodes.end()});
}

// "the write of 7", "the CAS to 8"
std::string write_words(const KeyWrite& write) {
  const Op& op = *write.request;
  if (op.f == "cas" && op.value.is_list() && op.value.as_list().size() == 2)
    return "the CAS to " + plain(to_text(op.value.as_list()[1]), 60);
  return "the " + op.f + " of " + plain(to_text(op.value), 60);
}

// "a read on n2 at 1.5 s"
std::string read_words(const KeyRead& read) {
  return (read.request->f == "cas" ? "a CAS" : "a read") + through({read.server()}) + " at " +
         format_duration(read.returned);
}

// The acknowledgements of a counter's increments, ascending.
std::vector<Nanos> acknowledgements(const KeyReads& key) {
  std::vector<Nanos> times;
  for (const KeyWrite& write : key.writes())
    if (write.acknowledged != never) times.push_back(write.acknowledged);
  std::ranges::sort(times);
  return times;
}

std::int64_t count_before(const std::vector<Nanos>& times, Nanos time) {
  return std::ranges::lower_bound(times, time) - times.begin();
}

// Whether `read` returns a value whose write had been seen, but not acknowledged, before `missed`.
bool returns_pending_write(const KeyReads& key, const KeyRead& read, const KeyWrite& missed) {
  if (key.shape() != Shape::cell) return false;
  const KeyWrite& older = key.writes()[key.writes()[read.sources.front()].root];
  return older.request != nullptr && older.done < missed.invoked &&
         older.acknowledged > missed.invoked;
}

const KeyRead* read_of(const KeyReads& key, std::int64_t op) {
  for (const KeyRead& read : key.reads())
    if (read.request->index == op) return &read;
  return nullptr;
}

}  // namespace

LaterReads::LaterReads(const History& history, const Verdict& verdict, const Results& run)
    : run_(run), primaries_(history, !is_incomplete(run)) {
  std::map<std::string_view, std::vector<std::size_t>> invocations;
  const auto ops = history.ops();
  for (std::size_t i = 0; i < ops.size(); ++i)
    if (ops[i].process >= 0 && ops[i].kind == Kind::invoke) invocations[ops[i].key].push_back(i);
  Nanos last_write = Nanos::min();
  for (const auto& [name, positions] : invocations) {
    const KeyReads& key = keys_.try_emplace(name, history, positions, verdict.model).first->second;
    for (const KeyWrite& write : key.writes()) {
      last_write = std::max(last_write, write.invoked);
      counts_.acknowledged += write.acknowledged != never ? 1U : 0U;
    }
  }
  build_views(run.faults);
  nodes_ = run.nodes.empty() ? views_.size() : run.nodes.size();
  for (const auto& [role, nodes] : run.roles)
    if (!invocations.empty() && contains(nodes, ops[invocations.begin()->second.front()].node))
      nodes_ = nodes.size();
  if (!is_incomplete(run)) last_write_ = last_write;
  for (const KeyVerdict& key : verdict.keys)
    if (const auto found = keys_.find(key.key);
        key.outcome == Outcome::invalid && found != keys_.end())
      examine(found->second);
  std::ranges::stable_sort(gone_, {}, [](const GoneWrite& gone) { return gone.write->invoked; });
}

// A restarted node may be behind what it had returned before.
void LaterReads::build_views(const std::vector<FaultRecord>& faults) {
  for (const auto& [name, key] : keys_)
    for (const KeyRead& read : key.reads())
      views_[read.request->node].emplace_back(read.returned, read.newest);
  for (const FaultRecord& fault : faults) {
    if (fault.applied == never || !effects_of(fault).restarts_servers) continue;
    for (const std::string& node : nodes_hit(fault.hit))
      for (const Nanos time : {fault.applied, fault.healing})
        if (time != never) views_[node].emplace_back(time, never);
  }
  for (auto& [node, view] : views_) {
    std::ranges::sort(view);
    Nanos newest = Nanos::min();
    for (auto& [time, shown] : view)
      shown = newest = shown == never ? Nanos::min() : std::max(newest, shown);
  }
}

Nanos LaterReads::view(const std::string& node, Nanos time) const {
  const auto& seen = views_.at(node);
  const auto after = std::ranges::upper_bound(seen, std::pair(time, never));
  return after == seen.begin() ? Nanos::min() : std::prev(after)->second;
}

// After the last write there is no newer one to wait for: one that is newer than `done` must do.
bool LaterReads::lasting(const KeyRead& read, Nanos done, Nanos first_miss) const {
  const Op& request = *read.request;
  if (std::max(view(request.node, request.time), read.newest) > first_miss) return true;
  return request.time > last_write_ &&
         (std::max(view(request.node, request.time), read.newest) > done ||
          request.time - first_miss >= long_enough);
}

LaterReads::Trace LaterReads::trace(const KeyReads& key, std::size_t write) const {
  struct Last {
    bool misses = false, lasting = false;
  };
  const KeyWrite& wanted = key.writes()[write];
  std::map<std::string_view, Last> by_node;
  Trace out;
  Nanos first_miss = never;
  bool built_upon = false;  // A later write took effect on a state without it.
  for (const KeyRead& read : key.reads()) {
    const Sight sight = key.sight(read, write);
    if (sight == Sight::neither || (sight == Sight::shows && first_miss == never)) continue;
    if (sight == Sight::shows) {
      out.seen_again = &read;
    } else {
      first_miss = std::min(first_miss, read.request->time);
      if (out.first_miss == nullptr) out.first_miss = &read;
      out.last_miss = &read;
      ++out.misses;
      built_upon = built_upon || read.request->f == "cas" ||
                   (key.shape() == Shape::list && read.newest > wanted.done);
    }
    by_node[read.request->node] = {sight == Sight::misses, lasting(read, wanted.done, first_miss)};
  }
  bool lasts = false;
  for (const auto& [node, last] : by_node) {
    if (last.misses) out.missing.emplace(node);
    if (!last.misses && last.lasting) out.holding.emplace(node);
    lasts = lasts || (last.misses && last.lasting);
  }
  const bool seen_last = out.seen_again != nullptr && out.seen_again > out.last_miss;
  const bool enough = (lasts && 2 * out.missing.size() > nodes_) ||
                      (built_upon && out.missing.size() >= std::min<std::size_t>(nodes_, 2));
  if (lasts && !out.holding.empty()) {
    out.fate = Fate::diverged;
  } else if (enough && !seen_last && (out.misses > 1 || key.shape() != Shape::cell)) {
    out.fate = Fate::lost;
  } else if (!lasts && !built_upon && out.seen_again != nullptr &&
             (seen_last || out.seen_again->request->node != wanted.request->node)) {
    out.fate = Fate::late;  // The node that took it may be the only one that has it.
  }
  if (out.misses > 0 && out.fate != Fate::lost) ask_primaries(key, write, out);
  return out;
}

// A write is lost if a primary misses it although it has a newer one, and it does not come back.
// What a deposed rival had returned does not count.
void LaterReads::ask_primaries(const KeyReads& key, std::size_t write, Trace& trace) const {
  const KeyWrite& wanted = key.writes()[write];
  if (wanted.request == nullptr) return;
  const std::string& writer = wanted.request->node;
  const Primaries::Tenure *own = primaries_.tenure_of(writer, wanted.invoked), *lacking = nullptr;
  std::uint64_t misses = 0;
  bool lasts = false;
  trace.only_deposed_miss = own != nullptr;
  for (const KeyRead& read : key.reads()) {
    const Op& request = *read.request;
    const Sight sight = key.sight(read, write);
    if (sight == Sight::shows && lacking != nullptr &&
        (request.node == lacking->node || request.time > lacking->alone_from))
      return;
    if (sight != Sight::misses) continue;
    if (own != nullptr && (request.node == writer || request.time > own->alone_from))
      trace.only_deposed_miss = false;
    const Primaries::Tenure* tenure = primaries_.tenure_of(request.node, request.time);
    if (tenure == nullptr) continue;
    if (lacking == nullptr) lacking = tenure;
    ++misses;
    lasts = lasts || request.f == "cas" ||
            std::max(view(request.node, request.time), read.newest) > wanted.done ||
            lasting(read, wanted.done, trace.first_miss->request->time);
  }
  // One miss of a register may be a stale read, unless the write is not known to have arrived.
  if (lasts && (misses > 1 || key.shape() != Shape::cell ||
                (writer != lacking->node && !wanted.seen_elsewhere)))
    trace.fate = Fate::lost;
}

// Increments have no identity, so this compares sums, from the first read that is short.
LaterReads::Trace LaterReads::trace_count(const KeyReads& key, const KeyRead& first,
                                          std::int64_t& lost) const {
  const std::vector<Nanos> acknowledged = acknowledgements(key);
  std::map<std::string_view, const KeyRead*> last;
  for (const KeyRead& read : key.reads())
    if (&read >= &first) last[read.request->node] = &read;
  const Op& latest = *key.reads().back().request;
  const bool by_primary = primaries_.tenure_of(latest.node, latest.time) != nullptr;
  if (by_primary) last = {{latest.node, &key.reads().back()}};
  Trace out;
  lost = 0;
  for (const auto& [node, read] : last) {
    const Nanos began = read->request->time;
    // What the node cannot be waiting for any more.
    const bool settled = began > last_write_ && began - first.request->time >= long_enough;
    const Nanos known = settled ? began : std::min(began, view(read->request->node, began));
    const std::int64_t short_by = count_before(acknowledged, known) - read->count;
    if (known <= first.request->time && began <= last_write_) continue;
    if (short_by > 0) {
      lost = out.missing.empty() ? short_by : std::min(lost, short_by);
      out.missing.emplace(node);
      out.last_miss = std::max(out.last_miss, read);
    } else if (read->count >= count_before(acknowledged, began)) {
      out.holding.emplace(node);
    }
  }
  if (!out.missing.empty() && !out.holding.empty()) {
    out.fate = Fate::diverged;
  } else if (2 * out.missing.size() > (by_primary ? 1 : nodes_)) {
    out.fate = Fate::lost;
  }
  return out;
}

void LaterReads::examine(const KeyReads& key) {
  const std::uint64_t steps = key.writes().size() * key.reads().size();
  if (key.shape() == Shape::counter) {
    const std::vector<Nanos> acknowledged = acknowledgements(key);
    const auto first = std::ranges::find_if(key.reads(), [&](const KeyRead& read) {
      return read.count < count_before(acknowledged, read.request->time);
    });
    if (first == key.reads().end()) return;
    std::int64_t lost = 0;
    if (trace_count(key, *first, lost).fate == Fate::lost) {
      counts_.lost += static_cast<std::uint64_t>(lost);
      ++counts_.keys;
    } else {
      const KeyRead& last = key.reads().back();
      counts_.unconfirmed += static_cast<std::uint64_t>(
          std::max<std::int64_t>(count_before(acknowledged, last.request->time) - last.count, 0));
    }
    return;
  }
  if (key.shape() == Shape::other || steps_ + steps > most_comparisons) {
    counted_ = counted_ && key.shape() == Shape::other;
    return;
  }
  steps_ += steps;
  for (std::size_t i = 0; i < key.writes().size(); ++i) {
    const KeyWrite& write = key.writes()[i];
    if (write.acknowledged == never) continue;
    Trace traced = trace(key, i);
    if (traced.misses == 0 || traced.fate == Fate::late || traced.only_deposed_miss) continue;
    if (traced.fate == Fate::open) {
      ++counts_.unconfirmed;
      continue;
    }
    const bool under_retry = returns_pending_write(key, *traced.last_miss, write);
    gone_.push_back({&write, std::move(traced), under_retry});
  }
}

// An old value that returns looks like the loss of the newer ones. It is a second application if
// its write was still pending, and nothing else was lost at that time.
bool LaterReads::reapplied(const GoneWrite& gone) const {
  return gone.under_retry && std::ranges::none_of(gone_, [&](const GoneWrite& other) {
           return !other.under_retry &&
                  std::chrono::abs(other.write->invoked - gone.write->invoked) < same_incident;
         });
}

// The split brain that explains a miss: the write is gone with its side, or the read was on a side
// whose own writes are.
std::optional<SplitBrain> LaterReads::split_behind(const KeyRead& read,
                                                   const KeyWrite& missed) const {
  if (run_.is_leaderless || missed.acknowledged == never) return std::nullopt;
  Absences absences;
  const GoneWrite *itself = nullptr, *nearest = nullptr;
  const auto distance = [&](const GoneWrite* it) {
    return std::chrono::abs(it->write->invoked - missed.invoked);
  };
  for (const GoneWrite& gone : gone_) {
    absences[gone.write] = {gone.trace.first_miss->request->time, gone.trace.fate == Fate::lost};
    if (gone.write == &missed) itself = &gone;
    const std::string& node = gone.write->request->node;
    if ((node == read.request->node || node == missed.request->node) &&
        (nearest == nullptr || distance(&gone) < distance(nearest)))
      nearest = &gone;
  }
  if (nearest == nullptr) return std::nullopt;
  const GoneWrite& start = itself != nullptr ? *itself : *nearest;
  auto split = split_brain_around(*start.write, start.trace.missing, keys_, absences);
  if (!split) return std::nullopt;
  // A single leader can lose the writes that one follower passes on, and keep those of another.
  std::vector<std::string> sides = split->loser.nodes;
  sides.insert(sides.end(), split->winner.nodes.begin(), split->winner.nodes.end());
  if (had_one_leader(run_, group_of_key(run_, missed.request->key, split->from), sides, split->from,
                     split->to))
    return std::nullopt;
  if (itself != nullptr) return split;
  const std::string writer(missed.served_by.empty() ? missed.request->node : missed.served_by);
  const auto crosses = [&](const SplitBrain::Side& from, const SplitBrain::Side& to) {
    return contains(from.nodes, writer) && contains(to.nodes, read.server());
  };
  const bool is_inside = missed.invoked >= split->from && missed.invoked <= split->to;
  return is_inside && (crosses(split->loser, split->winner) || crosses(split->winner, split->loser))
             ? split
             : std::nullopt;
}

// When the node of `read` last showed that it was up to date, and had the write if it ever did.
Nanos LaterReads::last_good(const KeyReads& key, const KeyRead& read, std::size_t write) const {
  constexpr Nanos surely_durable = std::chrono::seconds(2);
  const Op& request = *read.request;
  const Nanos written = key.writes()[write].invoked;
  Nanos good = written;
  for (const KeyRead& earlier : key.reads())
    if (earlier.returned < request.time && earlier.request->node == request.node &&
        earlier.request->time - written > surely_durable &&
        key.sight(earlier, write) == Sight::shows)
      good = earlier.request->time;
  const auto& seen = views_.at(request.node);
  Nanos current = Nanos::min();  // Also from before a restart.
  for (auto it = seen.begin(); it != seen.end() && it->first <= request.time; ++it)
    current = std::max(current, it->second);
  return current == Nanos::min() ? good : std::min(good, current);
}

ReadDiagnosis LaterReads::describe(const KeyReads& key, const KeyRead& read, std::size_t write,
                                   const Trace& trace) const {
  const KeyWrite& wanted = key.writes()[write];
  const std::string what = write_words(wanted);
  ReadDiagnosis out{.op = read.request->index};
  const auto say = [&](const char* name, std::string evidence) {
    out.name = name;
    out.evidence = std::move(evidence);
    return out;
  };
  const auto gone = std::ranges::find(gone_, &wanted, &GoneWrite::write);
  if (gone == gone_.end() || trace.fate != Fate::lost || !reapplied(*gone))
    out.split_brain = split_behind(read, wanted);
  if (out.split_brain && gone == gone_.end())
    return say("split-brain", split_brain_sentence(*out.split_brain) + " Across the split, " +
                                  read_words(read) + " misses " + what + ".");
  if (trace.fate == Fate::open && returns_pending_write(key, read, wanted))
    return say("", "The old value's write was still pending when " + what +
                       " replaced it. Too few later reads show which of them stays.");
  if (trace.fate == Fate::open)
    return say("", "The later reads do not show whether " + what + " was lost or only late.");
  if (trace.fate == Fate::late) {
    // A newer value on the same node shows that it caught up, too.
    const bool recovered = std::ranges::any_of(key.reads(), [&](const KeyRead& later) {
      return &later > &read && later.request->node == read.request->node &&
             key.sight(later, write) != Sight::misses;
    });
    const std::string kept = "The " + std::string(read.request->f == "cas" ? "CAS" : "read") +
                             through({read.server()}) + " missed " + what + ", which " +
                             read_words(*trace.seen_again) + " shows.";
    if (recovered) return say("stale-read", kept);
    return say("", kept + " No later read shows whether " + read.server() + " caught up.");
  }
  const std::string misses = counted(trace.misses, "read") + through(trace.missing) +
                             ", the last at " + format_duration(trace.last_miss->returned) +
                             (trace.misses == 1 ? ", misses " : ", miss ") + what;
  if (trace.fate == Fate::lost && wanted.acknowledged == never)
    return say("dirty-read",
               "A write was visible but never acknowledged, and then vanished: " + misses + ".");
  if (trace.fate == Fate::lost && gone != gone_.end() && reapplied(*gone))
    return say("applied-twice",
               "The old value's write was still pending, and was seen both before and after " +
                   what + ": " + misses + ". No other write was lost at that time.");
  const std::string held = trace.fate == Fate::lost
                               ? ", and none shows it again."
                               : ", while reads" + through(trace.holding) + " show it.";
  if (out.split_brain)
    return say("split-brain", split_brain_sentence(*out.split_brain) + " " + misses + held);
  if (trace.fate == Fate::lost) return say("lost-write", misses + held);
  return say("replica-divergence", misses + held);
}

std::optional<ReadDiagnosis> LaterReads::diagnose_miss(const KeyReads& key,
                                                       const KeyRead& read) const {
  // A hot register is overwritten before anybody reads it again, so each write is a candidate that
  // is missed while the node stays at this value.
  const KeyRead* last = &read;
  for (const KeyRead& later : key.reads())
    if (key.shape() == Shape::cell && &later > last && later.sources == read.sources &&
        later.request->node == read.request->node)
      last = &later;
  std::optional<std::size_t> first;
  std::optional<std::pair<std::size_t, Trace>> best;
  const auto weight = [&](std::size_t write, const Trace& traced) {
    return std::pair(traced.fate, key.writes()[write].acknowledged != never);
  };
  std::size_t traced = 0;
  for (std::size_t i = 0; i < key.writes().size() && traced < most_traced; ++i) {
    if (!first && key.sight(read, i) == Sight::misses) first = i;
    if (!first || key.sight(*last, i) != Sight::misses) continue;
    ++traced;
    Trace one = trace(key, i);
    if (!best || weight(i, one) > weight(best->first, best->second))
      best.emplace(i, std::move(one));
  }
  if (!first || !best) return std::nullopt;
  ReadDiagnosis out = describe(key, read, best->first, best->second);
  // The counterexample is the shortest one, which need not be the earliest.
  out.first = &read;
  const KeyRead* earliest = trace(key, *first).first_miss;
  if (earliest->returned < read.returned) {
    out.first = earliest;
    if (read.returned - earliest->returned > same_incident)
      out.evidence += " The first to miss it was " + read_words(*earliest) + ".";
  }
  out.last_good = last_good(key, *out.first, *first);
  return out;
}

std::optional<ReadDiagnosis> LaterReads::diagnose_count(const KeyReads& key,
                                                        const KeyRead& read) const {
  const std::vector<Nanos> acknowledged = acknowledgements(key);
  const Nanos began = read.request->time;
  if (read.count >= count_before(acknowledged, began)) return std::nullopt;
  ReadDiagnosis out{
      .evidence = "The later reads do not show whether an increment was lost or only late.",
      .last_good = acknowledged[static_cast<std::size_t>(read.count)],
      .op = read.request->index};
  std::int64_t lost = 0;
  const Trace traced = trace_count(key, read, lost);
  if (traced.fate != Fate::open) {
    const bool all = traced.fate == Fate::lost;
    out.name = all ? "lost-write" : "replica-divergence";
    out.evidence = "The last reads" + through(traced.missing) + ", up to " +
                   format_duration(traced.last_miss->returned) + ", are still short by " +
                   counted(static_cast<std::uint64_t>(lost), "increment") +
                   (all ? "." : ", while those" + through(traced.holding) + " are not.");
    return out;
  }
  // Stale if the count then grows by more than the increments since can explain.
  std::vector<Nanos> since;
  for (const KeyWrite& write : key.writes())
    if (write.ended >= began) since.push_back(write.invoked);
  for (const KeyRead& later : key.reads()) {
    if (&later <= &read || later.request->node != read.request->node ||
        later.count - read.count <=
            std::ranges::upper_bound(since, later.returned) - since.begin() ||
        later.count < count_before(acknowledged, later.request->time))
      continue;
    out.name = "stale-read";
    out.evidence = "No increment was lost: " + read_words(later) + " has them all.";
    break;
  }
  return out;
}

std::optional<ReadDiagnosis> LaterReads::diagnose(const Counterexample& shown) const {
  const auto key = keys_.find(shown.key);
  if (key == keys_.end()) return std::nullopt;
  std::set<std::int64_t> ops;
  for (const ShownCall& call : shown.calls) ops.insert(call.index);
  std::vector<const KeyRead*> reads;
  for (const KeyRead& read : key->second.reads())
    if (ops.contains(read.request->index)) reads.push_back(&read);
  std::ranges::stable_sort(reads, std::greater(), &KeyRead::returned);
  reads.resize(std::min(reads.size(), most_traced));
  for (const KeyRead* read : reads)
    if (auto found = key->second.shape() == Shape::counter ? diagnose_count(key->second, *read)
                                                           : diagnose_miss(key->second, *read))
      return found;
  return std::nullopt;
}

std::optional<ReadDiagnosis> LaterReads::disagreement(const Counterexample& shown,
                                                      std::int64_t op) const {
  const auto key = keys_.find(shown.key);
  if (key == keys_.end() || key->second.shape() != Shape::cell) return std::nullopt;
  const KeyRead* read = read_of(key->second, op);
  if (read == nullptr || read->request->f != "read") return std::nullopt;
  const auto same = [value = read->response->value](const KeyRead& other) {
    return other.request->f == "read" && other.response->value == value;
  };
  read = &*std::ranges::find_if(key->second.reads(), same);
  const KeyRead* kept = nullptr;
  std::map<std::string_view, const KeyRead*> last;
  for (const KeyRead& later : key->second.reads())
    if (later.request->time > read->returned && lasting(later, read->returned, read->returned))
      (later.request->node == read->request->node ? kept : last[later.request->node]) = &later;
  if (kept == nullptr || !same(*kept)) return std::nullopt;
  for (const auto& [node, other] : last)
    if (other->request->f == "read" && !same(*other) && other->newest < read->request->time)
      return ReadDiagnosis{.name = "replica-divergence",
                           .evidence = "The value stays on its node: " + read_words(*kept) +
                                       " still returns it, but " + read_words(*other) +
                                       " returns an older one.",
                           .op = op};
  return std::nullopt;
}

std::optional<LostWrites> LaterReads::lost_writes() const {
  if (!counted_ || counts_.acknowledged == 0) return std::nullopt;
  LostWrites out = counts_;
  std::set<std::string_view> keys;
  for (const GoneWrite& gone : gone_) {
    if (gone.trace.fate != Fate::lost || reapplied(gone)) continue;
    ++out.lost;
    keys.insert(gone.write->request->key);
  }
  out.keys += keys.size();
  return out;
}

}  // namespace clew
