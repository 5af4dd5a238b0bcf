#include "checkers/transactions/facts.h"

#include <algorithm>
#include <numeric>

#include "checkers/transactions/key_inference.h"
#include "harness/util/huge_pages.h"

namespace clew::txn {
namespace {

// A transaction of unknown outcome that nobody saw may as well have failed.
void commit_what_was_read(const TxnHistory& history, const std::vector<char>& ambiguous,
                          Facts& facts) {
  for (Id element = 0; element < history.elements.size(); ++element) {
    if (history.elements[element].version == none || facts.writer[element] == none) continue;
    const MicroOp& write = history.steps[facts.writer[element]];
    if (facts.committed[write.txn] == 0 && ambiguous[write.key] == 0 &&
        history.txns[write.txn].outcome == Kind::info)
      facts.committed[write.txn] = 1;
  }
}

}  // namespace

std::vector<char> find_writers(const TxnHistory& history, Facts& facts) {
  assign_on_huge_pages(facts.writer, history.elements.size(), none);
  std::vector<char> ambiguous(history.keys.size(), 0);
  const auto failed = [&](Id step) {
    return history.txns[history.steps[step].txn].outcome == Kind::fail;
  };
  for (Id step = 0; step < history.steps.size(); ++step) {
    const MicroOp& op = history.steps[step];
    if (!op.write) continue;
    Id& writer = facts.writer[op.item];
    if (writer == none || failed(writer)) {
      writer = step;
    } else if (!failed(step)) {
      ambiguous[op.key] = 1;
      facts.written_twice = std::min(facts.written_twice, step);
    }
  }
  for (const Id step : history.writes_of_initial) {
    if (failed(step)) continue;
    ambiguous[history.steps[step].key] = 1;
    facts.written_twice = std::min(facts.written_twice, step);
  }
  return ambiguous;
}

Facts infer(const TxnHistory& history, bool dirty_reads) {
  Facts facts;
  facts.committed.assign(history.txns.size(), 0);
  for (const Id txn : history.acknowledged) facts.committed[txn] = 1;
  assign_on_huge_pages(facts.place, history.elements.size(), none);
  assign_on_huge_pages(facts.source, history.steps.size(), none);
  assign_on_huge_pages(facts.length, history.steps.size(), none);
  reserve_on_huge_pages(facts.dependencies, 2 * history.steps.size());
  const std::vector<char> ambiguous = find_writers(history, facts);
  if (!dirty_reads) commit_what_was_read(history, ambiguous, facts);

  std::vector<Id> ends(history.keys.size() + 1, 0), by_key;
  assign_on_huge_pages(by_key, history.steps.size(), none);
  for (const MicroOp& op : history.steps) ++ends[op.key + 1];
  std::partial_sum(ends.begin(), ends.end(), ends.begin());
  for (Id step = 0; step < history.steps.size(); ++step)
    by_key[ends[history.steps[step].key]++] = step;

  KeyInference inference(history, facts);
  for (Id key = 0, first = 0; key < history.keys.size(); first = ends[key++]) {
    if (ambiguous[key] != 0 || first == ends[key]) continue;
    const Steps steps = Steps(by_key).subspan(first, ends[key] - first);
    if (history.lists()) {
      inference.infer_list(steps);
    } else {
      inference.infer_register(steps);
    }
  }
  return facts;
}

void infer_atomic_visibility(const TxnHistory& history, Facts& facts) {
  std::vector<Id> read_of(history.keys.size(), none), seen_by(history.txns.size(), none);
  const auto compare = [&](Id reader, const MicroOp& write) {
    const Id read = read_of[write.key];
    if (read == none || history.steps[read].txn != reader) return;
    const Id source = facts.source[read];
    if (history.lists() ? facts.length[read] < facts.place[write.item] : source == initial_state) {
      facts.dependencies.push_back({reader, write.txn, read, Dep::fractured});
    } else if (!history.lists() && source != write.txn) {
      facts.dependencies.push_back({write.txn, source, read, Dep::atomic});
    }
  };
  for (const Id reader : history.acknowledged) {
    const Txn& txn = history.txns[reader];
    for (Id step = txn.first_step; step < txn.end_step; ++step)
      if (facts.source[step] != none) read_of[history.steps[step].key] = step;
    for (Id step = txn.first_step; step < txn.end_step; ++step) {
      const Id source = facts.source[step];
      if (source >= initial_state || std::exchange(seen_by[source], reader) == reader) continue;
      for (Id at = history.txns[source].first_step; at < history.txns[source].end_step; ++at)
        if (history.steps[at].write) compare(reader, history.steps[at]);
    }
  }
}

}  // namespace clew::txn
