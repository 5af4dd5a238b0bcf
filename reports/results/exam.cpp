#include "reports/results/exam.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "checkers/oracles/claims.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/wording.h"

namespace clew {
namespace {

using Status = ExperimentResult::Status;
using Experiments = std::vector<const ExperimentResult*>;

std::vector<std::string> names_of(const Experiments& experiments) {
  std::vector<std::string> names;
  names.reserve(experiments.size());
  for (const ExperimentResult* it : experiments) names.push_back(it->name);
  return names;
}

std::string reason_of(const ExperimentResult& it) {
  return it.why + (it.enable.empty() ? "" : (it.why.empty() ? "try " : "; try ") + it.enable);
}

std::string why_open(const Experiments& open) {
  const ExperimentResult& first = *open.front();
  std::string text = "the experiment " + first.name + " was not met";
  if (first.met_cases > 0)
    text += " in " + grouped(first.cases - first.met_cases) + " of " + counted(first.cases, "case");
  if (open.size() > 1)
    text += " (nor " + join(names_of({open.begin() + 1, open.end()}), ", ") + ")";
  const std::string reason = reason_of(first);
  return reason.empty() ? text : text + ": " + reason;
}

void examine(Claim& claim, const Exam& exam, std::string_view passed) {
  using enum ClaimStatus;
  const auto set = [&](ClaimStatus status, std::string reason) {
    claim.status = status;
    claim.reason = std::move(reason);
  };
  claim.experiments = names_of(experiments_of(exam, claim.name, Status::met));
  if (claim.status == violated || claim.status == not_shown) return;
  const bool has_no_finding = claim.status == held || claim.status == not_tested;
  const Experiments open = experiments_of(exam, claim.name, Status::open);
  const Experiments left_out = experiments_of(exam, claim.name, Status::left_out);
  if (const auto why = exam.unclaimed.find(claim.name); why != exam.unclaimed.end()) {
    if (has_no_finding) set(not_applicable, why->second);
  } else if (!open.empty()) {
    set(not_shown, why_open(open));
  } else if (has_no_finding && !left_out.empty()) {
    const bool has_history = claim.name == claim_name::linearizability && claim.status == held;
    set(not_tested, (has_history ? std::string(passed) + ", but " : "") + why_left_out(left_out));
  }
}

// Of two results of one experiment, the greater one prevails.
auto progress_of(const ExperimentResult& it) {
  return std::tuple(it.status == Status::met, it.status == Status::open, it.met_cases);
}

}  // namespace

Experiments experiments_of(const Exam& exam, const std::string& claim, Status status) {
  Experiments found;
  for (const ExperimentResult& it : exam.experiments)
    if (it.status == status && contains(it.claims, claim)) found.push_back(&it);
  return found;
}

std::string why_left_out(const Experiments& experiments) {
  if (experiments.empty()) return {};
  std::vector<std::string> reasons;
  for (const ExperimentResult* it : experiments)
    if (std::string reason = reason_of(*it); !reason.empty() && !contains(reasons, reason))
      reasons.push_back(std::move(reason));
  return "it was not tried under " + join(names_of(experiments), ", ") +
         (reasons.empty() ? "" : ": " + join(reasons, "; "));
}

std::vector<Claim> claims_after_exam(std::vector<Claim> claims, const Exam& exam,
                                     std::string_view passed) {
  // An open experiment must reach the exit code, whichever claim it names.
  for (const ExperimentResult& it : exam.experiments)
    for (const std::string& name : it.claims)
      if (std::ranges::count(claims, name, &Claim::name) == 0) claims.push_back({.name = name});
  for (Claim& claim : claims) examine(claim, exam, passed);
  return claims;
}

void merge_exam(std::optional<Exam>& all, const std::optional<Exam>& more) {
  if (!more) return;
  if (!all) all.emplace();
  all->unclaimed.insert(more->unclaimed.begin(), more->unclaimed.end());
  for (const ExperimentResult& it : more->experiments) {
    const auto same = std::ranges::find(all->experiments, it.name, &ExperimentResult::name);
    if (same == all->experiments.end()) {
      all->experiments.push_back(it);
    } else if (progress_of(it) >= progress_of(*same)) {
      *same = it;
    }
  }
}

}  // namespace clew
