#include "checkers/transactions/cores.h"

#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

#include "checkers/transactions/builder.h"
#include "checkers/transactions/decide.h"

namespace clew::txn {
namespace {

std::vector<Id> sorted_union(std::vector<Id> ids, const std::vector<Id>& more = {}) {
  ids.insert(ids.end(), more.begin(), more.end());
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

std::set<Id> keys_of(const TxnHistory& history, const Finding& finding) {
  std::set<Id> keys;
  for (const Id read : finding.reads) keys.insert(history.steps[read].key);
  for (const Case& each : finding.cases)
    for (const Link& link : each.cycle)
      if (link.step != none) keys.insert(history.steps[link.step].key);
  return keys;
}

}  // namespace

std::vector<Id> named_by(const TxnHistory& history, const Finding& finding) {
  std::set<Id> txns;
  for (const Id read : finding.reads) txns.insert(history.steps[read].txn);
  for (const Case& each : finding.cases)
    for (const Link& link : each.cycle) {
      txns.insert(link.from);
      if (link.step != none) txns.insert(history.steps[link.step].txn);
    }
  return {txns.begin(), txns.end()};
}

Cores::Cores(const TxnHistory& history, std::stop_token stop)
    : history_(history), stop_(std::move(stop)), ambiguous_(find_writers(history, writers_)) {}

std::vector<Id> Cores::of(const Finding& finding) {
  std::vector<Id> named = named_by(history_, finding);
  if (finding.element != none && writer_of(finding.element) != none)
    named = sorted_union(std::move(named), {writer_of(finding.element)});
  std::vector<Id> others = grow(named, finding);
  shrink(named, others, finding);
  return sorted_union(std::move(named), others);
}

Id Cores::writer_of(Id element) const {
  const Id write = writers_.writer[element];
  return write == none ? none : history_.steps[write].txn;
}

// The last one first.
std::vector<Id> Cores::elements_read(const MicroOp& read) const {
  std::vector<Id> elements;
  for (Id at = read.item; at != none && history_.versions[at].parent != none;
       at = history_.versions[at].parent)
    elements.push_back(history_.versions[at].element);
  return elements;
}

// Its keys and values are numbered anew.
TxnHistory Cores::part(const std::vector<Id>& txns) const {
  const auto is_foreign = [&](Id element) {
    return writer_of(element) != none && !std::ranges::binary_search(txns, writer_of(element));
  };
  Builder builder;
  std::unordered_map<Id, Token> keys;
  for (const Id id : txns) {
    const Txn& txn = history_.txns[id];
    std::vector<Event::Part> parts;
    std::vector<Token> values;
    for (Id at = txn.first_step; at < txn.end_step; ++at) {
      const MicroOp& step = history_.steps[at];
      if (ambiguous_[step.key] != 0) continue;
      std::vector<Id> elements = step.write ? std::vector<Id>{step.item} : elements_read(step);
      // Of a register nothing is left, which is not the same as nil.
      if (!step.write && std::erase_if(elements, is_foreign) > 0 && !history_.lists()) continue;
      const Id first = count_of(values);
      values.insert(values.end(), elements.rbegin(), elements.rend());
      const Token key = keys.try_emplace(step.key, std::ssize(keys)).first->second;
      parts.push_back({step.write, key, first, count_of(values)});
    }
    builder.add({Kind::invoke, txn.index, txn.process, txn.invoked, {}, parts, values});
    builder.add({txn.outcome, txn.index, txn.process, txn.completed, {}, parts, values});
  }
  return builder.finish(history_.datatype);
}

bool Cores::shows(const std::vector<Id>& txns, const Finding& finding) {
  constexpr std::size_t least_work = 2000;  // Even of a few transactions, the search may be long.
  const TxnHistory alone = part(txns);
  work_ += least_work + alone.steps.size() + alone.versions.size();
  // Another anomaly must not stand in for it. But cases are sought only where there is no other.
  return std::ranges::any_of(refute(alone, finding.level, {.stop = stop_}),
                             [&](const Finding& found) {
                               if (finding.cases.empty()) return found.name == finding.name;
                               return !found.cases.empty() || finding.cases.size() > 1;
                             });
}

// A transaction whose read shows that `txn` committed; none if there is none.
Id Cores::witness_of(Id txn) {
  if (readers_.empty()) {
    readers_.assign(history_.elements.size(), none);
    std::vector<char> visited(history_.versions.size(), 0);
    for (const MicroOp& step : history_.steps) {
      if (step.write || step.item == none || ambiguous_[step.key] != 0) continue;
      for (Id at = step.item;
           history_.versions[at].parent != none && std::exchange(visited[at], 1) == 0;
           at = history_.versions[at].parent)
        readers_[history_.versions[at].element] = step.txn;
    }
  }
  for (Id at = history_.txns[txn].first_step; at < history_.txns[txn].end_step; ++at)
    if (const MicroOp& step = history_.steps[at]; step.write && readers_[step.item] != none)
      return readers_[step.item];
  return none;
}

// Follows the reads of the finding's keys back to their writers until enough are there: an edge
// may rest on a long run of read-modify-writes. Unknown outcomes need a witness.
std::vector<Id> Cores::grow(const std::vector<Id>& named, const Finding& finding) {
  const std::set<Id> keys = keys_of(history_, finding);
  std::set<Id> taken(named.begin(), named.end());
  std::vector<Id> others, frontier = named;
  const auto take = [&](Id txn) {
    if (txn != none && taken.insert(txn).second) others.push_back(txn);
  };
  for (std::size_t tried = 0; !frontier.empty();) {
    if (others.size() >= 2 * tried) {
      if (shows(sorted_union(named, others), finding)) break;
      tried = others.size();
    }
    const std::ptrdiff_t known = std::ssize(others);
    for (const Id id : frontier) {
      const Txn& txn = history_.txns[id];
      if (txn.outcome == Kind::info) take(witness_of(id));
      for (Id at = txn.first_step; at < txn.end_step; ++at)
        if (const MicroOp& step = history_.steps[at]; !step.write && keys.contains(step.key))
          for (const Id element : elements_read(step)) take(writer_of(element));
    }
    frontier.assign(others.begin() + known, others.end());
  }
  return others;
}

// Leaves out ever smaller runs of `others`, the farthest first, as long as that is cheap.
void Cores::shrink(const std::vector<Id>& named, std::vector<Id>& others, const Finding& finding) {
  constexpr std::size_t most_work = 500'000;
  work_ = 0;
  for (auto run = std::ssize(others); run > 0; run = run == 1 ? 0 : (run + 1) / 2) {
    for (auto end = std::ssize(others); end > 0; end -= run) {
      if (work_ > most_work || stop_.stop_requested()) return;
      std::vector<Id> fewer = others;
      fewer.erase(fewer.begin() + std::max<std::ptrdiff_t>(end - run, 0), fewer.begin() + end);
      if (shows(sorted_union(named, fewer), finding)) others = std::move(fewer);
    }
  }
}

}  // namespace clew::txn
