// A server that crashes may log nothing, and its restart hides the crash from every other check.

#include "harness/checks/crashes/crashes.h"

#include <algorithm>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/symptoms.h"
#include "harness/checks/check.h"
#include "harness/checks/explained_panics.h"
#include "harness/checks/probe.h"
#include "harness/fault_effects.h"
#include "harness/known_issue.h"

namespace clew {

namespace {

bool has_begun(const FaultRecord& fault, const ServerExit& exit) {
  return std::min(fault.due, fault.applied) <= exit.time;
}

bool explains_at_once(const FaultRecord& fault, const ServerExit& exit) {
  const FaultEffects effects = effects_of(fault);
  if (effects.graceful && is_crash(exit)) return false;
  const std::vector<std::string> hit = nodes_hit(fault.hit);
  // While a fault is being applied, it is not known whom it hits.
  const bool may_hit = (hit.empty() && fault.error.empty()) ||
                       std::ranges::any_of(hit, [&](const std::string& server) {
                         return server.substr(0, server.find('/')) == exit.node;
                       });
  // In a power loss the disk may go before the process.
  return has_begun(fault, exit) && may_hit && exit.time <= fault.healed &&
         (effects.may_crash_server || effects.corrupts_data || effects.upgrades ||
          effects.loses_unsynced_writes);
}

bool may_have_harmed(const FaultRecord& fault, const ServerExit& exit) {
  return has_begun(fault, exit) && may_end_server_later(fault, exit.node);
}

}  // namespace

bool is_explained(const ServerExit& exit, const std::vector<FaultRecord>& faults) {
  return std::ranges::any_of(faults, [&](const FaultRecord& fault) {
    return explains_at_once(fault, exit) || may_have_harmed(fault, exit);
  });
}

void fields(JsonFields& json, ServerExit& it) {
  json("time", it.time)("node", it.node)("service", it.service)("ending", it.ending);
  json.optional("last_words", it.last_words, !it.last_words.empty());
}

Outcome outcome_of(const ServerExit& exit, const std::vector<FaultRecord>& faults) {
  const auto surely_explains = [&](const FaultRecord& fault) {
    return explains_at_once(fault, exit) ||
           (may_have_harmed(fault, exit) && !is_remote_cause(fault, exit.node, exit.time));
  };
  if (!is_crash(exit) || std::ranges::any_of(faults, surely_explains)) return Outcome::valid;
  return is_explained(exit, faults) ? Outcome::unknown : Outcome::invalid;
}

namespace {

const ProbeJournal<ServerExit> exit_journal("exits.jsonl");

// Every failed assertion ends in the same signal, so the signal alone names no bug.
std::string words_of_crash(const ServerExit& exit) {
  return (exit.last_words.empty() ? no_reason_logged : exit.last_words) + "; " + exit.ending;
}

class ExitProbe final : public Probe {
 public:
  using Probe::Probe;

  void on(const ServerExit& exit) override {
    run_.record(exit_journal, exit);
    constexpr std::size_t most_kept = 100'000;
    if (!is_crash(exit) && plain_exits_.size() < most_kept) plain_exits_.push_back(exit);
    const auto is_finding = [&](const auto& faults) {
      return is_crash(exit) && !is_explained(exit, faults) &&
             is_inexcusable_panic(exit.node, exit.time, faults);
    };
    if (!run_.setting.waivers.waive(crashed_anomaly, words_of_crash(exit)) &&
        run_.test_faults(is_finding))
      run_.found_violation();
  }

  void finish(const std::stop_token& /*hurry*/) override {
    std::erase_if(plain_exits_, [&](const ServerExit& exit) {
      return run_.test_faults([&](const auto& faults) { return is_explained(exit, faults); });
    });
    if (plain_exits_.empty()) return;
    const ServerExit& first = plain_exits_.front();
    run_.warn(first.node + " ended by itself after " + format_duration(first.time) + ": " +
              first.ending + (plain_exits_.size() > 1 ? "; more are in exits.jsonl" : ""));
  }

 private:
  std::vector<ServerExit> plain_exits_{};
};

struct CrashOracle final : EvidenceOracle, Check {
  static constexpr std::string_view name = "crashes";
  static constexpr std::string_view summary = "no server crashes, unless a fault explains it";
  static constexpr int rank = 10;

  std::optional<Verdict> check(const History& /*history*/, const RunEvidence& run) const override {
    std::vector<ServerExit> crashes = run.records.all<ServerExit>();
    Outcome worst = Outcome::valid;
    for (const ServerExit& exit : crashes) worst = std::max(worst, outcome_of(exit, run.faults));
    if (worst == Outcome::valid) return std::nullopt;
    std::erase_if(crashes, [&](const auto& exit) { return outcome_of(exit, run.faults) != worst; });
    Verdict verdict{.outcome = worst};
    for (const ServerExit& exit : crashes)
      add_symptom(verdict.symptoms,
                  {.anomaly = crashed_anomaly,
                   .text = words_of_crash(exit),
                   .sentence = exit.node + (exit.service.empty() ? "" : "/" + exit.service) +
                               " crashed after " + format_duration(exit.time) + ": " + exit.ending +
                               (exit.last_words.empty() ? "" : ", with '" + exit.last_words + "'"),
                   .onset = {.first_symptom = exit.time, .node = exit.node}});
    for (const Symptom& symptom : verdict.symptoms)
      verdict.reason += (verdict.reason.empty() ? "" : "; ") + symptom.sentence;
    if (crashes.size() > 1)
      verdict.reason += "; " + std::to_string(crashes.size()) + " crashes in all";
    verdict.onset = verdict.symptoms.front().onset;
    if (worst == Outcome::invalid) {
      verdict.anomaly = crashed_anomaly;
    } else {
      verdict.cause = crash_after_fault();
      verdict.symptoms.clear();
    }
    return verdict;
  }
  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "A SERVER CRASHED";
  }
  const char* claim() const override { return claim_name::health; }
  std::unique_ptr<Probe> probe(LiveRun& run) const override {
    return std::make_unique<ExitProbe>(run);
  }
};

const Register<Oracle, CrashOracle> crash_oracle_registered;

}  // namespace
}  // namespace clew
