#include "checkers/oracles/ledger.h"

#include <algorithm>
#include <utility>

#include "checkers/oracles/log_quote.h"
#include "checkers/oracles/symptoms.h"
#include "harness/records/server_exit.h"
#include "harness/util/text_pattern.h"

namespace clew {

namespace {

// Then servers can do without it.
bool was_survived(const std::string& call, Nanos before, const RunEvidence& run) {
  return std::ranges::any_of(run.records.all<RefusedCall>(), [&](const RefusedCall& it) {
    return it.call == call && it.time < before &&
           std::ranges::none_of(run.records.all<ServerExit>(), [&](const ServerExit& exit) {
             return exit.node == it.node && exit.time >= it.time &&
                    exit.time <= it.time + std::chrono::seconds(1);
           });
  });
}

// A known issue that quotes the words of such a stop supplies its evidence.
bool lacks_only_words(Incident stop, const Ruling& ruling, const RunEvidence& run) {
  return ruling.outcome == Outcome::invalid && std::exchange(stop.named_reasons, {}) &&
         !run.waivers.issues.empty() && rule_on(stop, run.faults).outcome == Outcome::valid;
}

}  // namespace

Incident with_origin(Incident incident, const RunEvidence& run, Nanos window) {
  using enum Incident::Kind;
  // It is recorded when the wait for the node is over.
  if (incident.kind == failed_start) window = 2 * progress_limit;
  if (incident.origin != Incident::Origin::server || incident.kind == corruption) return incident;
  for (const RefusedCall& it : run.records.all<RefusedCall>())
    if ((incident.node.empty() || incident.node == it.node) && it.time <= incident.time &&
        it.time >= incident.time - window && !was_survived(it.call, incident.time - window, run)) {
      incident.origin = Incident::Origin::simulator;
      incident.text = "the simulator had refused " + it.call + " on " + it.node;
      break;
    }
  return incident;
}

void Ledger::add(const Incident& incident, const std::string& anomaly, std::string sentence,
                 Ruling ruling) {
  if (!ruling.fault.empty()) sentence += ", after " + ruling.fault;
  if ((ruling.outcome == Outcome::unknown || lacks_only_words(incident, ruling, run_)) &&
      (run_.waivers.waive("unknown-" + ruling.cause.code(), incident.text) ||
       (!anomaly.empty() && run_.waivers.waive(anomaly, incident.text))))
    ruling = {.outcome = Outcome::valid, .rule = "known-issue"};
  verdict_.outcome = std::max(verdict_.outcome, ruling.outcome);
  if (ruling.outcome == Outcome::valid)
    return add_tolerated(verdict_.tolerated,
                         {ruling.rule, text_pattern(with_readable_log(incident.text)), sentence});

  const bool is_finding = ruling.outcome == Outcome::invalid;
  findings_ += is_finding ? 1 : 0;
  if (!is_finding && verdict_.cause.empty())
    verdict_.cause = {ruling.cause.code(), ruling.cause + ": " + sentence};
  add_symptom(
      is_finding ? verdict_.symptoms : doubts_,
      {anomaly, incident.text, sentence, {.first_symptom = incident.time, .node = incident.node}});
}

// An invalid verdict keeps the cause of its doubts, which remain if its findings are waived.
std::optional<Verdict> Ledger::verdict() const {
  Verdict verdict = verdict_;
  if (verdict.outcome == Outcome::valid) {
    verdict.reason = "a rule tolerates each incident";
    return verdict.tolerated.empty() ? std::nullopt : std::optional(verdict);
  }
  const std::vector<Symptom>& shown = findings_ > 0 ? verdict.symptoms : doubts_;
  for (const Symptom& symptom : shown)
    verdict.reason += (verdict.reason.empty() ? "" : "; ") + symptom.sentence;
  verdict.onset =
      std::ranges::min(shown, {}, [](const Symptom& it) { return it.onset.first_symptom; }).onset;
  if (findings_ > 0) verdict.anomaly = shown.front().anomaly;
  return verdict;
}

}  // namespace clew
