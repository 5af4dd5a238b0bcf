#include "harness/cli/check/long_messaging.h"

#include <algorithm>

#include "checkers/formats/line_import.h"
#include "checkers/formats/poll_results.h"
#include "checkers/messaging/log_steps.h"
#include "harness/cli/check/check_long_file.h"
#include "harness/cli/check/check_steps.h"
#include "harness/cli/check/check_workload.h"
#include "harness/cli/check/packed_check.h"
#include "harness/io/event_batches.h"

namespace clew {
namespace {

// By its first operation.
bool may_be_log(const EventFile& file) {
  try {
    for (const Op& op : EventBatches(file).next())
      if (op.process >= 0)
        return messaging::implies_log(op) || op.f == "send" || op.f == "assign" ||
               op.f == "subscribe" || op.f == "crash";
  } catch (const NotStreamable&) { return false; }
  return false;
}

}  // namespace

std::optional<Results> check_long_messaging(const CheckArguments& check, const Voice& voice,
                                            const std::string& path, const ReadLimits& limits) {
  const bool is_named = check.workload == "log" || check.workload == "total-queue";
  if ((!is_named && !check.workload.empty()) || !check.model.empty() || !check.isolation.empty() ||
      check.initial || check.key)
    return std::nullopt;
  const bool may_need_results = may_have_poll_results_beside(path);
  bool knows_workload = is_named;
  LineImport import;
  const auto parser = [&]() -> LineParser {
    import = LineImport(import.repeats_index(), LineImport::Subject::messaging);
    return [&](std::string_view line, bool unterminated, Op& op) {
      if (!import.read(line, unterminated, op)) return false;
      if (may_need_results && lacks_poll_result(op))
        throw NotStreamable("its polls lack their results");
      knows_workload = knows_workload || messaging::implies_log(op);
      return true;
    };
  };
  const EventFile file{.path = path, .parser = parser, .limits = limits};
  if (!is_named && !may_be_log(file)) return std::nullopt;
  const FileWorkload chosen = file_workload(check, History(std::vector<Op>{{.f = "poll"}}));
  for (;;) {  // The second pass numbers the events by place, and so is the last.
    Results results{.workload = chosen.name};
    PackedCheck packed(file, *chosen.workload);
    const bool cut = packed.read({}, &results).cut;
    if (!knows_workload) return std::nullopt;
    if (import.needs_another_pass()) continue;
    note_import(results, check, import, cut);
    judge_aloud(results, check.check, voice,
                [&](const Limits& given) { packed.finish(results, given, limits.stop); });
    return results;
  }
}

}  // namespace clew
