#include "reports/files/junit_suite.h"

#include <algorithm>

#include "harness/util/exit_codes.h"
#include "reports/reporter.h"
#include "reports/results/defects.h"
#include "reports/results/fingerprint.h"
#include "reports/results/gates.h"
#include "reports/results/tolerated.h"
#include "reports/wording.h"

namespace clew {
namespace {

// Why a run is no pass.
struct Ending {
  bool failed = false;    // Otherwise an error: nobody knows whether the system is at fault.
  std::string type{};     // "linearizability", "gate:recovery", "unknown:time-limit"
  std::string message{};  // One sentence.
};

// "20260214T031500.120Z" -> "2026-02-14T03:15:00"; empty if it is something else.
std::string timestamp(const std::string& started) {
  if (started.size() < 15 || started[8] != 'T') return "";
  for (std::size_t i = 0; i < 15; ++i)
    if (i != 8 && (started[i] < '0' || started[i] > '9')) return "";
  const auto part = [&](std::size_t at, std::size_t length) { return started.substr(at, length); };
  return part(0, 4) + "-" + part(4, 2) + "-" + part(6, 2) + "T" + part(9, 2) + ":" + part(11, 2) +
         ":" + part(13, 2);
}

std::string unknown_type(const Cause& cause) {
  return cause.code().empty() ? "unknown" : "unknown:" + plain(cause.code(), 40);
}

Ending violation(const Results& results) {
  const std::vector<RuledFinding> findings = leading_findings(results);
  if (findings.empty()) return {.failed = true, .type = "violation", .message = results.sentence};
  const RuledFinding& first = findings.front();
  return {.failed = true,
          .type = first.checker == "linearizable" ? "linearizability" : plain(first.checker, 60),
          .message = finding_text(results, first)};
}

Ending failed_gate(const Results& results) {
  Ending ending{.failed = true, .type = "gate", .message = results.sentence};
  for (const Gate& gate : results.gates) {
    if (!failed(gate)) continue;
    ending.type = "gate:" + plain(gate.name, 60);
    ending.message = gate.text + ", but " + gate.measured;
    break;
  }
  return ending;
}

Ending ending_of(const JunitRun& run) {
  const std::string broken = "exit-" + std::to_string(run.exit_code);
  if (run.results == nullptr) return {.type = broken, .message = run.trouble};
  const Results& results = *run.results;
  if (run.exit_code == exit_violation) return violation(results);
  if (run.exit_code == exit_gate_failed) return failed_gate(results);
  if (is_interrupt(run.exit_code)) return {.type = "interrupted", .message = results.sentence};
  // What was judged is well, and something else went wrong.
  if (results.outcome == Outcome::valid)
    return {.type = broken, .message = run.trouble.empty() ? results.sentence : run.trouble};
  return {.type = unknown_type(results.cause), .message = results.sentence};
}

void write_properties(Markup& xml, const Results& results) {
  xml.open("properties").raw("\n");
  const auto property = [&](std::string_view name, const std::string& value) {
    if (!value.empty())
      xml.leaf("property", {{"name", std::string(name)}, {"value", plain(value, 2000)}}).raw("\n");
  };
  property("verdict", std::string(to_string(results.outcome)));
  property("cause", results.cause);
  property("seed", has_seed(results) ? std::to_string(results.seed) : "");
  property("system", results.system);
  property("system-version", results.system_version);
  property("options", results.options);
  for (const std::string& fingerprint : fingerprints(results)) property("fingerprint", fingerprint);
  for (const Claim& claim : results.claims)
    property("claim." + plain(claim.name, 40),
             status_words(claim.status) + ": " + claim_evidence(claim));
  property("clew-version", results.clew_version);
  property("repeat", results.repeat_command);
  property("check", results.check_command);
  xml.close().raw("\n");
}

void write_case(Markup& xml, const JunitRun& run, const std::string& time) {
  xml.open("testcase", {{"classname", "clew"}, {"name", run.name}, {"time", time}});
  if (run.exit_code != 0) {
    const Ending ending = ending_of(run);
    const std::string message = plain(ending.message, 1000);
    if (!run.excuse.empty()) {
      xml.leaf("skipped", {{"message", plain(run.excuse, 1000) + ": " + message}});
    } else {
      const std::string text =
          run.results == nullptr ? run.trouble : text_summary(*run.results, {}, false, true);
      xml.element(ending.failed ? "failure" : "error", text,
                  {{"type", ending.type}, {"message", message}});
    }
  }
  std::string out;
  for (const std::string& line :
       tolerated_lines(run.results == nullptr ? run.tolerated : run.results->tolerated))
    out += "tolerated " + line + "\n";
  // CI systems that know this syntax link the page.
  if (!run.attachment.empty()) out += "[[ATTACHMENT|" + plain(run.attachment, 2000) + "]]";
  if (!out.empty()) xml.element("system-out", out);
  xml.close().raw("\n");
}

}  // namespace

std::string junit_name(const Results& results) {
  std::string name;
  for (const std::string& part : {results.system, results.workload})
    if (!part.empty()) name += (name.empty() ? "" : " ") + plain(part, 80);
  if (!results.nemesis.empty() && results.nemesis != "none")
    name += " × " + plain(results.nemesis, 120);
  if (!results.options.empty()) name += " " + plain(results.options, 300);
  return name.empty() ? "a recorded history" : name;
}

void write_suite(Markup& xml, const JunitRun& run) {
  Nanos time{};
  std::string when;
  if (run.results != nullptr) {
    time = run.results->duration;
    for (const Verdict& verdict : run.results->verdicts) time += verdict.check_time;
    when = timestamp(run.results->started);
  }
  const std::string seconds = decimal(std::chrono::duration<double>(time).count(), 3);
  const bool excused = run.exit_code != 0 && !run.excuse.empty();
  const bool fails = run.exit_code != 0 && !excused;
  const bool failed = fails && ending_of(run).failed;
  xml.open("testsuite", {{"name", run.name},
                         {"tests", "1"},
                         {"failures", failed ? "1" : "0"},
                         {"errors", fails && !failed ? "1" : "0"},
                         {"skipped", excused ? "1" : "0"},
                         {"time", seconds},
                         {"timestamp", when.empty() ? "1970-01-01T00:00:00" : when}});
  xml.raw("\n");
  if (run.results != nullptr) write_properties(xml, *run.results);
  write_case(xml, run, seconds);
  xml.close().raw("\n");
}

}  // namespace clew
