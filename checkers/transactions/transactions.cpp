#include "checkers/transactions/transactions.h"

#include <string>
#include <utility>

#include "checkers/transactions/from_ops.h"
#include "checkers/transactions/initial_state.h"
#include "checkers/transactions/txn_verdict.h"
#include "checkers/transactions/window_stream.h"

namespace clew {
namespace {

class TransactionChecker final : public Checker {
 public:
  TransactionChecker(Datatype datatype, std::string level, Value initial)
      : datatype_(datatype),
        level_(txn::level_named(level)),
        name_(std::move(level)),
        initial_(std::move(initial)) {}

  Verdict check(const History& history, const Limits& limits, std::stop_token stop) const override {
    txn::TxnHistory transactions = txn::from_ops(history.ops(), datatype_);
    txn::start_with(transactions, initial_);
    Verdict verdict = txn::verdict_of(transactions, name_, limits, stop);
    for (Counterexample& shown : verdict.counterexamples)
      for (ShownCall& call : shown.calls) call.client = history.client(call.process);
    return verdict;
  }

  std::unique_ptr<Stream> stream() const override {
    return initial_.is_nil() ? txn::window_stream(datatype_, level_) : nullptr;
  }

 private:
  Datatype datatype_;
  txn::Level level_;
  std::string name_;
  Value initial_;
};

}  // namespace

std::unique_ptr<Checker> transaction_checker(Datatype datatype, const Options& workload_options,
                                             const Value& initial) {
  const auto given = workload_options.all().find(isolation_option);
  const bool named = given != workload_options.all().end() && !given->second.empty();
  return std::make_unique<TransactionChecker>(
      datatype, named ? given->second.back() : txn::default_level,
      datatype == Datatype::rw_register ? initial : Value());
}

}  // namespace clew
