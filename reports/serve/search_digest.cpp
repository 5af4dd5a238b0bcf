#include "harness/error.h"
#include "reports/exploration/exploration.h"
#include "reports/serve/batch_digest.h"
#include "reports/serve/skimmed_results.h"
#include "reports/wording.h"

namespace clew {
namespace {

ListedFinding listed_finding(const ExploredFinding& finding) {
  return {.title = finding.title(),
          .sentence = finding.results.sentence,
          .cause = finding.cause,
          .novelty = finding.novelty,
          .runs = finding.runs,
          .run = RunPlace::of(finding.folder)};
}

std::vector<std::string> search_notes(const Exploration& search) {
  std::vector<std::string> notes = search.missing;
  for (const std::string& loss : losses_in(search.comparison))
    notes.push_back(capitalized(loss) + " on " + search.comparison.build_before + ".");
  for (const AbsentFinding& finding : search.absent)
    notes.push_back("Not seen again: " + finding.sentence() + ".");
  if (!search.is_finished && search.interrupt == 0)
    notes.emplace_back("It is still running, or was killed.");
  else if (const std::string lacking = search.shortfall();
           search.findings.empty() && !lacking.empty())
    notes.push_back("Not shown: " + lacking + ".");
  if (search.inconclusive > 0 && !search.troubles.empty())
    notes.push_back(counted(search.inconclusive, "run") +
                    " without a verdict, such as: " + search.troubles.front().text);
  for (const auto& [reason, runs] : search.waived)
    notes.push_back("Waived in " + counted(runs, "run") + ": " + reason);
  SweptFault cells;
  for (const SweptOperation& operation : search.sweep.operations)
    for (const SweptFault& fault : operation.faults) cells.add(fault);
  if (cells.failed > 0)
    notes.push_back("The sweep played " + counted(cells.played, "cell") + ", and " +
                    grouped(cells.failed) + " failed.");
  return notes;
}

}  // namespace

BatchDigest search_digest(const BatchFileReader& read) {
  Exploration search = exploration_from_json(read("exploration.json"));
  BatchDigest out;
  const std::string where = std::string(search.is_simulated ? "" : " in the lab") +
                            (search.shard.empty() ? "" : ", shard " + search.shard);
  out.title = exploration_title(search) + where;
  // The version changes by the night.
  out.series = search.system + " " + search.workload + where + " " + search.mode;
  out.batch = search.batch;
  out.is_shard = !search.shard.empty();
  out.started = search.started;
  out.above = exploration_headline(search);
  out.sentence = exploration_totals(search);
  out.notes = search_notes(search);
  out.runs = search.run_count();
  for (ExploredFinding& finding : search.findings) {
    try {
      finding.results =
          skimmed_results(read("finding-" + std::to_string(out.findings.size() + 1) + ".json"));
    } catch (const UsageError& error) {
      finding.results.sentence = std::string("Its details cannot be read: ") + error.what();
    }
    out.findings.push_back(listed_finding(finding));
  }
  return out;
}

}  // namespace clew
