#pragma once

#include <vector>

#include "checkers/transactions/finding.h"

namespace clew::txn {

// Ends beyond the transactions are hubs: every reader before one precedes every writer after it,
// in a linear number of edges.
struct Dependency {
  Id from = 0, to = 0;
  Id step = none;
  Dep kind = Dep::through;
};

// Writers of one key, each of which read the version of the one before. Unless an update is lost,
// no other write comes between them.
struct Chain {
  Id head = 0, tail = 0;
  Id step = 0;                          // The write of `head`.
  Id first_reader = 0, end_reader = 0;  // In Facts::readers: who read the last version.
};

// The chains of one key, in an order that the history does not show.
struct Contest {
  Id first_chain = 0, end_chain = 0;
};

inline constexpr Id initial_state = none - 1;

// What the reads of a history prove.
struct Facts {
  std::vector<char> committed{};  // By transaction: it is ok, or an ok read shows it.
  std::vector<Id> writer{};       // By element: the step.
  std::vector<Id> place{};        // By element of a list: its position from 1; none: never read.
  std::vector<Id> source{};  // By read: whose version it saw, or initial_state; none: not usable.
  std::vector<Id> length{};  // By read of a list: how many elements of others it saw.
  std::vector<Dependency> dependencies{};
  Id hubs = 0;
  std::vector<Contest> contests{};
  std::vector<Chain> chains{};
  std::vector<Id> readers{};        // Steps.
  std::vector<Finding> findings{};  // That need no cycle; the first of each kind.
  // With these a history cannot be shown valid: their keys were left out.
  Id written_twice = none;  // A step.
  bool forked = false;      // Reads of a list disagree.
};

// Fills in `writer` and `written_twice`. Returns by key whether a value has two writers that may
// have committed.
std::vector<char> find_writers(const TxnHistory& history, Facts& facts);

// `dirty_reads`: as read uncommitted sees it, where only ok transactions count.
Facts infer(const TxnHistory& history, bool dirty_reads);

// Adds the `atomic` and `fractured` dependencies.
void infer_atomic_visibility(const TxnHistory& history, Facts& facts);

}  // namespace clew::txn
