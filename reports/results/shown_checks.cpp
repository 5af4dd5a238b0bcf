#include "reports/results/shown_checks.h"

#include <algorithm>

#include "checkers/oracles/oracle.h"

namespace clew {

std::vector<ShownCheck> shown_checks(const Results& results) {
  std::vector<ShownCheck> checks;
  for (const Verdict& verdict : results.verdicts) {
    const auto oracle = oracle_named(verdict.checker);
    const std::string name(oracle && !oracle->part_of().empty() ? oracle->part_of()
                                                                : verdict.checker);
    // A workload may have several checkers of one name, for different keys.
    auto check = oracle ? std::ranges::find(checks, name, &ShownCheck::name) : checks.end();
    if (check == checks.end()) check = checks.insert(check, {name, &verdict});
    if (verdict.outcome > check->worst->outcome) check->worst = &verdict;
    check->check_time += verdict.check_time;
  }
  return checks;
}

}  // namespace clew
