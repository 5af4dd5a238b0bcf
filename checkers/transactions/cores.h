#pragma once

#include <stop_token>
#include <vector>

#include "checkers/transactions/facts.h"

namespace clew::txn {

// The transactions that the reads and cycles of `finding` name, ascending.
std::vector<Id> named_by(const TxnHistory& history, const Finding& finding);

// Finds the transactions that show an anomaly by themselves: they violate its level even if the
// values that others wrote are struck from their reads.
class Cores {
 public:
  Cores(const TxnHistory& history, std::stop_token stop);

  // Ascending: those that the finding names, and few others that its edges rest on.
  std::vector<Id> of(const Finding& finding);

 private:
  Id writer_of(Id element) const;
  std::vector<Id> elements_read(const MicroOp& read) const;
  TxnHistory part(const std::vector<Id>& txns) const;
  bool shows(const std::vector<Id>& txns, const Finding& finding);
  Id witness_of(Id txn);
  std::vector<Id> grow(const std::vector<Id>& named, const Finding& finding);
  void shrink(const std::vector<Id>& named, std::vector<Id>& others, const Finding& finding);

  const TxnHistory& history_;
  std::stop_token stop_;
  Facts writers_{};
  std::vector<char> ambiguous_;  // By key.
  std::vector<Id> readers_{};    // By element: a transaction that read it.
  std::size_t work_ = 0;
};

}  // namespace clew::txn
