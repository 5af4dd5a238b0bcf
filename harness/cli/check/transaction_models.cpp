#include "harness/cli/check/transaction_models.h"

#include <algorithm>

#include "checkers/models/initial_value.h"
#include "checkers/stats.h"
#include "checkers/transactions/bank.h"
#include "checkers/transactions/from_ops.h"
#include "harness/cli/options/isolation_option.h"
#include "harness/error.h"

namespace clew {
namespace {

BankRules bank_rules(const CheckArguments& check) {
  BankRules rules{.negative_balances = check.negative_balances};
  if (!check.initial) return rules;
  const Value total = parse_initial(*check.initial);
  if (!total.is_int()) throw UsageError("--initial: for a bank, give its total, such as 100");
  rules.total = total.as_int();
  return rules;
}

class TransactionModel final : public Workload {
 public:
  explicit TransactionModel(const CheckArguments& check)
      : model_(check.model), level_(with_isolation({}, check.isolation)) {
    if (model_ == "bank") {
      bank_ = bank_rules(check);
    } else if (check.initial && model_ == "rw-register") {
      initial_ = parse_initial(*check.initial);
    } else if (check.initial) {
      throw UsageError("--initial: the keys of " + model_ +
                       " start empty; begin the history with a transaction that writes them");
    }
  }

  std::vector<Verb> verbs() const override {
    if (model_ == "bank")
      return {{.name = "read", .shows = true}, {.name = "transfer", .changes = true}};
    return {{.name = "txn", .shows = true, .changes = true}};
  }
  Gen load() override { return nullptr; }
  std::vector<std::unique_ptr<Checker>> checkers() const override {
    const Datatype datatype =
        model_ == "list-append" ? Datatype::list_append : Datatype::rw_register;
    std::vector<std::unique_ptr<Checker>> checkers;
    checkers.push_back(model_ == "bank" ? bank_checker(bank_)
                                        : transaction_checker(datatype, level_, initial_));
    checkers.push_back(stats({}));
    return checkers;
  }

 private:
  std::string model_;
  Options level_;
  Value initial_{};
  BankRules bank_{};
};

bool has_function(const History& history, std::string_view f) {
  return std::any_of(history.ops().begin(), history.ops().end(),
                     [&](const Op& op) { return op.process >= 0 && op.f == f; });
}

}  // namespace

bool is_transaction_model(std::string_view name) {
  return std::any_of(transaction_models.begin(), transaction_models.end(),
                     [&](const auto& model) { return model.first == name; });
}

std::unique_ptr<Workload> transaction_model(const CheckArguments& check) {
  return std::make_unique<TransactionModel>(check);
}

std::string model_for(const CheckArguments& check, const History& history) {
  // Plain reads and writes are those of a register, by either name.
  if (check.model == "rw-register" && check.isolation.empty() && !has_function(history, "txn"))
    return "register";
  if (!check.model.empty() || !check.workload.empty()) return check.model;
  const std::optional<Datatype> datatype = txn::datatype_of(history.ops());
  if (datatype == Datatype::list_append) return "list-append";
  if (check.isolation.empty()) return has_function(history, "transfer") ? "bank" : "";
  if (!datatype)
    throw UsageError("--isolation: applies to transactions, and this history has none");
  return "rw-register";
}

}  // namespace clew
