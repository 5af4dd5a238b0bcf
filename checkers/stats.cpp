#include "checkers/stats.h"

#include <map>
#include <utility>

#include "checkers/scan.h"
#include "harness/util/short_text.h"

namespace clew {
namespace {

class StatsScan final : public VerdictScan {
 public:
  explicit StatsScan(std::set<std::string> conditional) : conditional_(std::move(conditional)) {}

  void see(const ClientEvent& event) override {
    if (event.op.kind == Kind::invoke) ++counts_of(event.op.f).first;
    if (event.op.kind == Kind::ok) ++counts_of(event.op.f).second;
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
  using Counts = std::pair<std::size_t, std::size_t>;  // Called, succeeded.

  Counts& counts_of(const std::string& f) {
    constexpr std::size_t most_recent = 16;
    for (auto* entry : recent_)
      if (same_short_text(entry->first, f)) return entry->second;
    auto& entry = *by_function_.try_emplace(f).first;
    if (recent_.size() < most_recent) recent_.push_back(&entry);
    return entry.second;
  }

  static Verdict vacuous(Verdict& verdict, const std::string& what) {
    verdict.outcome = Outcome::unknown;
    verdict.cause = {cause_code::vacuous, "vacuous: " + what};
    verdict.reason = what;
    return verdict;
  }

  std::set<std::string> conditional_;
  std::map<std::string, Counts> by_function_;
  std::vector<std::pair<const std::string, Counts>*> recent_;  // Its first entries: no search.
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
