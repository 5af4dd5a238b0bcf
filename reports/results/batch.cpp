#include "reports/results/batch.h"

#include <algorithm>
#include <map>
#include <utility>

#include "reports/results/causes.h"
#include "reports/results/fingerprint.h"
#include "reports/results/lead.h"
#include "reports/results/story.h"
#include "reports/results/tolerated.h"
#include "reports/wording.h"

namespace clew {
namespace {

std::string_view mark(const BatchRun& run, bool utf8) {
  if (run.excused()) return utf8 ? "~" : "KNOWN";
  return utf8 ? headline(run).mark() : headline(run).ascii();
}

std::string failure_text(const Failure& failure) {
  std::string out = std::string(to_string(failure.novelty)) + "  " + failure.fingerprint;
  if (failure.excused()) out += "  known issue: " + plain(failure.issue, 200);
  if (failure.expired) out += "  the known issue expired: " + plain(failure.issue, 200);
  return out;
}

std::string reproduction_text(const Reproduction& again) {
  std::string out = "again in " + rate_text(again.same);
  if (again.same.tries < static_cast<std::uint64_t>(again.runs))
    out += "; " + grouped(static_cast<std::uint64_t>(again.runs) - again.same.tries) +
           " reached no verdict";
  if (again.otherwise > 0)
    out += "; " + grouped(static_cast<std::uint64_t>(again.otherwise)) + " failed otherwise";
  return out;
}

}  // namespace

Headline headline(const BatchRun& run) {
  return headline(run.results ? &*run.results : nullptr, run.exit_code);
}

std::string_view to_string(Novelty novelty) {
  switch (novelty) {
    case Novelty::fresh: return "new";
    case Novelty::known: return "known";
    case Novelty::returned: break;
  }
  return "returned";
}

std::vector<Failure> grouped_by_cause(const std::vector<Failure>& failures) {
  std::vector<Failure> groups;
  for (const Failure& failure : failures) {
    const auto is_alike = [&](const Failure& other) {
      return !failure.cause.empty() && other.cause == failure.cause &&
             other.novelty == failure.novelty && other.issue == failure.issue &&
             other.expired == failure.expired;
    };
    if (std::ranges::any_of(groups, is_alike)) continue;
    groups.push_back(failure);
    if (const auto forms = std::ranges::count_if(failures, is_alike); forms > 1)
      groups.back().fingerprint += " and " +
                                   counted(static_cast<std::uint64_t>(forms - 1), "other form") +
                                   " of " + plain(failure.cause);
  }
  return groups;
}

bool BatchRun::excused() const {
  // What never came to a verdict is nobody's known issue.
  if (exit_code < 1 || exit_code > 3 || !results || failures.empty()) return false;
  return std::all_of(failures.begin(), failures.end(),
                     [](const Failure& failure) { return failure.excused(); });
}

std::string batch_run_text(const BatchRun& run, std::size_t planned, bool utf8) {
  std::string out = "[" + std::to_string(run.number) + "/" + std::to_string(planned) + "] " +
                    std::string(mark(run, utf8)) + " " + headline(run).words + "  " +
                    plain(run.title, 300) + "  seed " + std::to_string(run.seed);
  if (run.results)
    out += "  " + counted(run.results->ops.total(), "op") + " in " +
           format_duration(run.results->duration);
  out += "\n";
  if (run.exit_code != 0) {
    const auto line = [&](const std::string& name, const std::string& text) {
      if (!text.empty()) out += "      " + name + text + "\n";
    };
    line("", plain(run.results ? run_sentence(*run.results) : run.message, 1500));
    for (const Failure& failure : grouped_by_cause(run.failures)) line("", failure_text(failure));
    if (run.reproduction) line("", reproduction_text(*run.reproduction));
    line("report  ",
         run.folder.empty() || !run.results ? "" : run.folder.string() + "/report.html");
    if (run.results) line("repeat  ", plain(run.results->repeat_command, 1000));
  }
  return utf8 ? out : to_ascii(out);
}

std::string batch_totals_text(const Batch& batch) {
  std::map<std::pair<Standing, std::string>, std::uint64_t> ends;  // The worst first.
  std::uint64_t fresh = 0, excused = 0;
  for (const BatchRun& run : batch.runs) {
    const Headline above = headline(run);
    ++ends[{above.stands, above.words}];
    excused += run.excused() ? 1U : 0U;
    fresh += std::any_of(run.failures.begin(), run.failures.end(),
                         [](const Failure& failure) { return failure.novelty == Novelty::fresh; })
                 ? 1U
                 : 0U;
  }
  std::string out = counted(batch.runs.size(), "run");
  if (!batch.shard.empty()) out += " of shard " + batch.shard;
  std::string_view before = ": ";
  for (const auto& [end, count] : ends)
    out += std::string(std::exchange(before, ", ")) + grouped(count) + " " + end.second;
  if (fresh > 0) out += "; " + grouped(fresh) + " with a new failure";
  if (excused > 0) out += "; " + grouped(excused) + " waived as known";
  if (batch.runs.size() < batch.planned)
    out += "; " + grouped(batch.planned - batch.runs.size()) + " not run";
  return out + "; exit code " + std::to_string(batch.exit_code) + "\n";
}

std::vector<Tolerated> tolerated_in(const Batch& batch) {
  std::vector<Tolerated> all;
  for (const BatchRun& run : batch.runs)
    if (run.results) merge_tolerated(all, run.results->tolerated);
  return all;
}

}  // namespace clew
