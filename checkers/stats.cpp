#include "checkers/stats.h"

#include <map>
#include <utility>

#include "checkers/scan.h"

namespace clew {
namespace {

class StatsScan final : public VerdictScan {
 public:
  explicit StatsScan(std::set<std::string> conditional) : conditional_(std::move(conditional)) {}

  void see(const ClientEvent& event) override {
    if (event.op.kind == Kind::invoke) ++by_function_[event.op.f].first;
    if (event.op.kind == Kind::ok) ++by_function_[event.op.f].second;
  }

  std::optional<Verdict> verdict(const History& /*outline*/) override {
    Verdict verdict{.checker = "stats", .outcome = Outcome::valid};
    if (by_function_.empty()) return vacuous(verdict, "there is no operation");
    for (const auto& [f, counts] : by_function_) {
      const auto& [called, succeeded] = counts;
      verdict.reason += (verdict.reason.empty() ? "" : ", ") + f + " " + std::to_string(succeeded) +
                        " of " + std::to_string(called) + " ok";
    }
    for (const auto& [f, counts] : by_function_)
      if (counts.second == 0 && !conditional_.contains(f))
        return vacuous(verdict, "no " + f + " succeeded");
    return verdict;
  }

 private:
  static Verdict vacuous(Verdict& verdict, const std::string& what) {
    verdict.outcome = Outcome::unknown;
    verdict.cause = {cause_code::vacuous, "vacuous: " + what};
    verdict.reason = what;
    return verdict;
  }

  std::set<std::string> conditional_;
  std::map<std::string, std::pair<std::size_t, std::size_t>> by_function_;  // Called, succeeded.
};

class Stats final : public Checker, public ChecksByScan {
 public:
  explicit Stats(std::set<std::string> conditional) : conditional_(std::move(conditional)) {}

  std::unique_ptr<VerdictScan> scan() const override {
    return std::make_unique<StatsScan>(conditional_);
  }
  Verdict check(const History& history, const Limits& /*limits*/,
                std::stop_token /*stop*/) const override {
    StatsScan counts(conditional_);
    Scans({}, {&counts}).see_all(history);
    return *counts.verdict(history);
  }

 private:
  std::set<std::string> conditional_;
};

}  // namespace

std::unique_ptr<Checker> stats(std::set<std::string> conditional) {
  return std::make_unique<Stats>(std::move(conditional));
}

}  // namespace clew
