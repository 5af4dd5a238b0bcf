#include "harness/cli/check/check_long_file.h"

#include "checkers/formats/line_import.h"
#include "harness/analysis/operation_kinds.h"
#include "harness/cli/check/check_file.h"
#include "harness/cli/check/check_hints.h"
#include "harness/cli/check/check_steps.h"
#include "harness/cli/check/check_workload.h"
#include "harness/cli/check/long_messaging.h"
#include "harness/error.h"
#include "harness/io/event_batches.h"

namespace clew {
namespace {

void parse_first_events(const EventFile& file) {
  constexpr int first_batches = 8;
  EventBatches batches(file);
  for (int i = 0; i < first_batches; ++i) batches.reuse(batches.next());
}

// Nothing if the rest of the file calls for another workload than `kinds` did; it has more then.
// Likewise if its events must be numbered anew.
std::optional<Results> check_with(const OperationKinds& kinds, const CheckArguments& check,
                                  const Voice& voice, const EventFile& file,
                                  const LineImport& import, const LongCheckSizes& sizes) {
  const FileWorkload chosen = file_workload(check, kinds.history());
  Results results{.workload = chosen.name};
  LongCheck long_check(file, *chosen.workload, sizes, check.key);
  const auto outline = long_check.read({}, &results);
  const FileWorkload in_the_end = file_workload(check, kinds.history());
  if (in_the_end.model != chosen.model || in_the_end.mixed != chosen.mixed ||
      import.needs_another_pass())
    return std::nullopt;
  need_fitting_model(check, chosen, kinds.history());
  note_import(results, check, import, outline.cut);
  judge_aloud(results, check.check, voice,
              [&](const Limits& limits) { long_check.finish(results, limits, file.limits.stop); });
  return results;
}

}  // namespace

void note_import(Results& results, const CheckArguments& check, const LineImport& import,
                 bool cut) {
  if (!import.is_timed() && !check.gates.empty()) throw NotStreamable("gates may need times");
  use_gates(results, check);
  if (cut) results.warnings.emplace_back(cut_file_warning);
  if (!import.is_timed()) results.warnings.emplace_back(untimed_warning);
  for (const std::string& lost : import.lost()) results.warnings.push_back("passed over: " + lost);
  for (const std::string& note : import.notes()) results.warnings.push_back(note);
}

std::optional<Results> check_long_file(const CheckArguments& check, const Voice& voice,
                                       const std::string& path, const ReadLimits& limits,
                                       std::uintmax_t long_from, const LongCheckSizes& sizes) {
  if (path == "-" || history_text_bytes(path) < long_from) return std::nullopt;
  if (!check.certificate.empty() || !check.fail_means.empty() || check.independent)
    throw NotStreamable("--certificate, --fail-means and --independent need all of it at once");
  LineImport import;
  OperationKinds kinds;  // The parser fills it, as its thread has time to spare.
  const auto parser = [&]() -> LineParser {
    import = LineImport(import.repeats_index());
    return [&](std::string_view line, bool unterminated, Op& op) {
      if (!import.read(line, unterminated, op)) return false;
      kinds.add(op);
      return true;
    };
  };
  const EventFile file{.path = path, .parser = parser, .limits = limits};
  try {
    if (auto results = check_long_messaging(check, voice, path, limits)) return results;
    parse_first_events(file);
    for (int pass = 0; pass < 2; ++pass)
      if (auto results = check_with(kinds, check, voice, file, import, sizes)) return results;
  } catch (const UsageError& e) {  // The reader of whole files adds the line.
    throw NotStreamable(e.what());
  }
  throw NotStreamable("it changed while it was read");
}

}  // namespace clew
