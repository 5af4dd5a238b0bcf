// A search as JUnit's XML.

#include "harness/util/exit_codes.h"
#include "harness/util/text.h"
#include "reports/exploration/exploration.h"
#include "reports/files/junit_suite.h"
#include "reports/wording.h"

namespace clew {

// A test for each finding, or else one for the whole search, and one for each reason that runs had
// no verdict.
std::string exploration_junit(const Exploration& it) {
  const std::string name = it.system + " " + it.workload + " explored";
  Markup xml;
  xml.raw("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n").open("testsuites").raw("\n");
  for (const ExploredFinding& finding : it.findings)
    write_suite(xml, {.name = name + ": " + finding.title(),
                      .exit_code = exit_violation,
                      .results = &finding.results,
                      .attachment = finding.folder.empty() ? "" : finding.folder / "report.html"});
  for (const std::string& shard : it.missing)
    write_suite(xml, {.name = name + ": " + shard.substr(0, shard.find(';')),
                      .exit_code = exit_environment,
                      .trouble = shard});
  if (const auto losses = losses_in(it.comparison); it.comparison.is_gated && !losses.empty())
    write_suite(xml, {.name = name + ": gate regression",
                      .exit_code = exit_gate_failed,
                      .trouble = join(losses, "; ") + " on " + it.comparison.build_before});
  if (it.findings.empty() && it.missing.empty())
    write_suite(xml, {.name = name,
                      .exit_code = it.exit_code(),
                      .trouble = it.exit_code() == 0
                                     ? ""
                                     : exploration_headline(it).words +
                                           (it.shortfall().empty() ? "" : ": " + it.shortfall()),
                      .tolerated = it.tolerated});
  else if (!it.tolerated.empty())
    write_suite(xml, {.name = name + ": tolerated", .tolerated = it.tolerated});
  for (const ExploredTrouble& trouble : it.troubles) {
    const bool is_tolerated = !trouble.is_abnormal && trouble.pattern != ExploredTrouble::overdue &&
                              trouble.exit_code != exit_internal && it.passed > it.inconclusive;
    write_suite(xml, {.name = name + ", no verdict: " + trouble.pattern,
                      .exit_code = trouble.exit_code,
                      .trouble = counted(trouble.runs, "run") + ": " + trouble.text + "\n" +
                                 trouble.command,
                      .excuse = is_tolerated ? "most runs passed" : ""});
  }
  return xml.close().raw("\n").take();
}

}  // namespace clew
