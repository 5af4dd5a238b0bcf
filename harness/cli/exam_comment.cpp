#include "harness/cli/exam_comment.h"

#include <map>
#include <vector>

#include "harness/util/text.h"

namespace clew {

std::string exam_comment(const ExamPlan& plan) {
  struct Experiments {
    std::vector<std::string> played{};
    std::map<std::string, std::vector<std::string>> left_out{};  // By reason.
  };
  std::map<std::string, Experiments> by_claim;
  for (const ExamPlan::Entry& entry : plan.entries)
    for (const ExperimentResult& it = entry.result; const std::string& claim : it.claims) {
      Experiments& own = by_claim[claim];
      const std::string reason = it.why + (it.enable.empty() ? "" : "; it needs " + it.enable);
      (it.status == ExperimentResult::Status::open ? own.played : own.left_out[reason])
          .push_back(it.name);
    }
  std::string text = "# The claims, and the experiments that could refute them:\n";
  for (const auto& [claim, own] : by_claim) {
    text += "#   " + claim + ": " + (own.left_out.empty() ? "" : "not tested") +
            (own.left_out.empty() || own.played.empty() ? "" : " in full; ") +
            join(own.played, ", ") + "\n";
    for (const auto& [reason, names] : own.left_out)
      text += "#     without " + join(names, ", ") + " (" + reason + ")\n";
  }
  for (const auto& [claim, why] : plan.unclaimed)
    text += "#   " + claim + ": not applicable (" + why + ")\n";
  if (plan.has_rounds())
    text += plan.is_binding ? "# The run goes on until it has played them, for up to " +
                                  format_duration(longest_exam) + " or its time limit.\n"
                            : "# The run is short, so it leaves out those that do not fit.\n";
  return text;
}

}  // namespace clew
