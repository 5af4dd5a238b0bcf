#include "harness/checks/server_health/server_health.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <istream>
#include <set>
#include <span>

#include "checkers/oracles/excuses.h"
#include "checkers/oracles/log_quote.h"
#include "checkers/oracles/symptoms.h"
#include "harness/checks/check.h"
#include "harness/checks/server_health/alarm_search.h"
#include "harness/checks/server_health/panic_site.h"
#include "harness/checks/server_health/probe.h"
#include "harness/fault_effects.h"
#include "harness/known_issue.h"
#include "harness/systems/alarm_match.h"
#include "harness/systems/runtime_alarms.h"
#include "harness/systems/stacks.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

constexpr std::size_t most_words = 200, most_panics = 1000, longest_structured_line = 2000;

// The words around the alarm: a line of a log may be long.
std::string around(std::string_view text, std::size_t at) {
  // The message of a structured line may be far from its level.
  if (const auto line = text.substr(0, longest_structured_line);
      line.starts_with('{') && with_readable_log(line) != line)
    return std::string(line);
  const std::size_t from = at < most_words / 2 ? 0 : at - most_words / 2;
  return std::string(text.substr(from, most_words));
}

// A server may choose to panic when it cannot go on. No Go or Rust program chooses these.
bool is_runtime_error(std::string_view text) {
  constexpr std::array signs{"runtime error: ", " closed channel", "concurrent map ",
                             "index out of bounds"};
  return std::ranges::any_of(
      signs, [&](const char* sign) { return text.find(sign) != std::string_view::npos; });
}

std::string reported_by(const std::string& node, const std::string& words) {
  std::string message = with_readable_log(words).substr(0, most_words);
  if (is_runtime_error(words) && !is_runtime_error(message)) message = words;
  return node + " reported '" + message + "'";
}

Outcome outcome_of_panic(const std::string& node, Nanos time,
                         const std::vector<FaultRecord>& faults) {
  Outcome outcome = Outcome::invalid;
  for (const FaultRecord& fault : faults) {
    if (!may_explain_panic(fault, node, time)) continue;
    if (!is_remote_cause(fault, node, time)) return Outcome::valid;
    outcome = Outcome::unknown;
  }
  return outcome;
}

// Of the panics whose time was recorded.
Outcome worst_panic(const std::string& node, const std::vector<FaultRecord>& faults,
                    const AlarmTimes& times) {
  Outcome worst = Outcome::valid;
  if (const auto found = times.find(node); found != times.end())
    for (const Nanos time : found->second)
      worst = std::max(worst, outcome_of_panic(node, time, faults));
  return worst;
}

// The fault that explains the alarm; null: none does.
const FaultRecord* reason_for(const Alarm& alarm, const std::string& node,
                              const std::vector<FaultRecord>& faults, const AlarmTimes& times) {
  if (!alarm.of_data && worst_panic(node, faults, times) == Outcome::invalid) return nullptr;
  if (const auto at = times.find(node); !alarm.of_data && at != times.end() && !at->second.empty())
    for (const FaultRecord& fault : faults)
      if (may_explain_panic(fault, node, at->second.front())) return &fault;
  const auto it = std::find_if(faults.begin(), faults.end(), [&](const FaultRecord& fault) {
    if (!alarm.of_data) return may_end_server(fault, node);
    // Ruined data of one member shows at any other that compares.
    const std::vector<std::string> hit = nodes_hit(fault.hit);
    return ruins_data(fault, hit.empty() ? node : hit.front());
  });
  return it == faults.end() ? nullptr : &*it;
}

constexpr Nanos torn_restart_time = std::chrono::seconds(3);

bool tears_writes(const FaultRecord& fault) {
  return effects_of(fault).loses_unsynced_writes &&
         std::strtod(parameter_of(fault, "kept").c_str(), nullptr) > 0;
}

// A server must notice a torn file when it restarts, and may say so. One that cannot do without the
// file fails other checks.
bool is_about_torn_file(Nanos time, std::size_t times, const std::string& node,
                        const std::vector<FaultRecord>& faults) {
  bool follows_one = false;
  std::size_t torn = 0;
  for (const FaultRecord& fault : faults) {
    if (!tears_writes(fault) || !contains(nodes_hit(fault.hit), node)) continue;
    ++torn;
    follows_one =
        follows_one || (fault.applied <= time && time - torn_restart_time <= fault.healed);
  }
  return follows_one && times <= 2 * torn;  // It may read the file twice.
}

}  // namespace

void ServerHealth::hear(const std::string& node, std::string_view text, Nanos time) {
  const Alarm* alarm = alarm_in(text, alarms_);
  if (alarm == nullptr) return;
  const auto i = static_cast<std::size_t>(alarm - alarms_.data());
  Heard& heard = heard_[{i, node}];
  heard.last_words = around(text, text.find(alarm->text));
  heard.first_error = std::min(heard.first_error, time);
  if (++heard.times == 1) heard.words = heard.last_words;
  if (heard.runtime_error.empty() && is_runtime_error(text)) heard.runtime_error = heard.last_words;
  Symptom symptom{.anomaly = alarm->anomaly,
                  .text = kept_words(text),
                  .sentence = reported_by(node, heard.last_words),
                  .onset = {.first_symptom = time, .node = node}};
  if (time == never && !alarms_[i].of_data && panics_[node].size() < most_panics) {
    panics_[node].push_back({i, heard.last_words, std::move(symptom)});
  } else {
    add_symptom(heard.untimed, std::move(symptom));
  }
}

void ServerHealth::read_log_line(const std::string& node, std::string_view line,
                                 bool may_be_alarm) {
  constexpr int most_lines_to_frame = 20;
  if (may_be_alarm) {
    static const std::vector<Alarm> of_runtimes = runtime_alarms();
    const std::size_t known = panics_[node].size();
    hear(node, line);
    if (panics_[node].size() > known && unsited_.lines_left == 0 &&
        (is_runtime_error(line) || alarm_in(line, of_runtimes) != nullptr))
      unsited_ = {node, known, most_lines_to_frame};
  }
  if (unsited_.lines_left > 0) {
    --unsited_.lines_left;
    const std::string site = site_before_.empty() ? site_in_frame(line) : site_before_;
    if (!site.empty() || node != unsited_.node) unsited_.lines_left = 0;
    if (!site.empty() && node == unsited_.node)
      for (Panic& panic : std::span(panics_[node]).subspan(unsited_.first))
        panic.symptom.text = words_with_site(panic.symptom.text, site);
  }
  site_before_ = site_before_panic(line);
}

void ServerHealth::add_symptoms(Verdict& verdict, std::size_t alarm, const std::string& node,
                                const std::vector<FaultRecord>& faults, const AlarmTimes& times,
                                bool despite_faults) const {
  std::vector<Symptom> all = heard_.at({alarm, node}).untimed;
  std::vector<Symptom> excused;
  if (const auto lines = panics_.find(node); lines != panics_.end()) {
    const auto at = times.find(node);
    const bool is_timed = at != times.end() && at->second.size() == lines->second.size();
    for (std::size_t i = 0; i < lines->second.size(); ++i) {
      if (lines->second[i].alarm != alarm) continue;
      const bool counts = despite_faults || !is_timed ||
                          outcome_of_panic(node, at->second[i], faults) == Outcome::invalid;
      Symptom& symptom = (counts ? all : excused).emplace_back(lines->second[i].symptom);
      if (is_timed) symptom.onset.first_symptom = at->second[i];
    }
  }
  if (despite_faults && std::ranges::any_of(all, is_runtime_error, &Symptom::sentence))
    std::erase_if(all, [](const Symptom& it) { return !is_runtime_error(it.sentence); });
  // A finding without a symptom would be waived with the others.
  for (Symptom& symptom : all.empty() ? excused : all)
    add_symptom(verdict.symptoms, std::move(symptom));
}

void ServerHealth::see(const ClientEvent& event) {
  const Op& op = event.op;
  if (op.kind != Kind::invoke && op.kind != Kind::ok) hear(op.node, op.error, op.time);
}

void ServerHealth::hear(const History& history) { Scans({}, {this}).see_all(history); }

std::optional<ServerHealth::Heard> ServerHealth::heard_without_excuse(
    std::size_t alarm, const std::string& node, const std::vector<FaultRecord>& faults,
    const AlarmTimes& times) const {
  const auto lines = panics_.find(node);
  const auto at = times.find(node);
  if (lines == panics_.end() || at == times.end() || lines->second.size() != at->second.size())
    return std::nullopt;
  Heard heard;
  for (std::size_t i = 0; i < at->second.size(); ++i) {
    if (lines->second[i].alarm != alarm ||
        outcome_of_panic(node, at->second[i], faults) != Outcome::invalid)
      continue;
    if (++heard.times > 1) continue;
    heard.words = lines->second[i].words;
    heard.first_error = at->second[i];
  }
  return heard;
}

Nanos ServerHealth::time_of_panic(const std::string& node, const std::string& words,
                                  const AlarmTimes& times) const {
  const auto lines = panics_.find(node);
  const auto at = times.find(node);
  if (lines == panics_.end() || at == times.end() || lines->second.size() != at->second.size())
    return never;
  for (std::size_t i = 0; i < at->second.size(); ++i)
    if (lines->second[i].words == words) return at->second[i];
  return never;
}

Verdict ServerHealth::verdict(
    const std::vector<FaultRecord>& faults, const AlarmTimes& times,
    const std::function<Nanos(const std::string&, const std::string&)>& logged_at) const {
  Verdict verdict{.checker = "server-health", .reason = "no server called itself broken"};
  std::string findings, doubts, late, explained;
  for (const auto& [who, all] : heard_) {
    const Alarm& alarm = alarms_[who.first];
    const FaultRecord* reason = reason_for(alarm, who.second, faults, times);
    if (reason == nullptr && alarm.of_data && logged_at && all.first_error == never &&
        is_about_torn_file(logged_at(who.second, all.words), all.times, who.second, faults))
      continue;
    const auto did_lasting_harm = [&node = who.second](const FaultRecord& fault) {
      return may_end_server_later(fault, node);
    };
    if (reason != nullptr && !all.runtime_error.empty() &&
        std::ranges::none_of(faults, did_lasting_harm)) {
      findings += (findings.empty() ? "" : "; ") + reported_by(who.second, all.runtime_error);
      if (verdict.anomaly.empty()) verdict.anomaly = alarm.anomaly;
      add_symptoms(verdict, who.first, who.second, faults, times, true);
      if (!verdict.onset)
        verdict.onset = Onset{.first_symptom = time_of_panic(who.second, all.runtime_error, times),
                              .node = who.second};
      continue;
    }
    // The first may be the one that a fault explains.
    const bool partly_explained =
        reason == nullptr && reason_for(alarm, who.second, faults, {}) != nullptr;
    const std::optional<Heard> rest =
        partly_explained ? heard_without_excuse(who.first, who.second, faults, times)
                         : std::nullopt;
    if (rest && rest->times == 0) continue;  // Another alarm has the panic that counts.
    const Heard& heard = rest ? *rest : all;
    const bool quotes_last = partly_explained && !rest;
    const std::string said = reported_by(who.second, quotes_last ? heard.last_words : heard.words) +
                             (heard.times > 1 ? ", " + std::to_string(heard.times) + " times" : "");
    std::string& panics_after_fault =
        worst_panic(who.second, faults, times) == Outcome::valid ? explained : late;
    std::string& where =
        reason == nullptr ? findings : (alarm.of_data ? doubts : panics_after_fault);
    where += (where.empty() ? "" : "; ") + said +
             (reason == nullptr ? "" : ", after " + reason->id + " had hit it");
    if (reason != nullptr) continue;
    if (verdict.anomaly.empty()) verdict.anomaly = alarm.anomaly;
    add_symptoms(verdict, who.first, who.second, faults, times, false);
    Nanos at = heard.first_error;
    // A panic has no timestamp in the log, so the run recorded one.
    if (const auto panics = times.find(who.second);
        !alarm.of_data && panics != times.end() && !panics->second.empty()) {
      if (!rest) at = std::min(at, quotes_last ? panics->second.back() : panics->second.front());
    } else if (logged_at) {
      at = std::min(at, logged_at(who.second, heard.words));
    }
    if (!verdict.onset || at < verdict.onset->first_symptom)
      verdict.onset = Onset{.first_symptom = at, .node = who.second};
  }
  if (!findings.empty()) {
    verdict.outcome = Outcome::invalid;
    verdict.reason = "Servers report corruption or a panic: " + findings;
  } else if (!doubts.empty()) {
    verdict.outcome = Outcome::unknown;
    verdict.cause = {
        "servers-call-their-data-broken",
        "servers reported corruption, but a fault had corrupted their data on purpose"};
    verdict.reason = doubts;
  } else if (!late.empty()) {
    verdict.outcome = Outcome::unknown;
    verdict.cause = crash_after_fault();
    verdict.reason = late;
  } else if (!explained.empty()) {
    verdict.reason = "servers ended themselves, as they may: " + explained;
  }
  return verdict;
}

namespace {

class HealthScan final : public VerdictScan {
 public:
  explicit HealthScan(const RunEvidence& run)
      : run_(run), search_(run.alarms), health_(run.alarms) {
    // A dump that we asked for names functions such as "corrupt.go", and reports nothing by that.
    std::set<std::string> dumped;
    run.read_node_files(stacks_file,
                        [&](const auto& /*node*/, const auto& /*name*/, std::istream& text) {
                          for (std::string line; std::getline(text, line);)
                            if (search_.may_match(line) && is_stack_line(line)) dumped.insert(line);
                        });
    if (!run.alarms.empty())
      run.read_logs([&](const auto& node, const auto& line) {
        health_.read_log_line(node, line, search_.may_match(line) && !dumped.contains(line));
      });
  }

  void see(const ClientEvent& event) override {
    if (search_.may_match(event.op.error)) health_.see(event);
  }
  std::optional<Verdict> verdict(const History& /*outline*/) override {
    if (run_.alarms.empty()) return std::nullopt;
    AlarmTimes times;
    for (const PanicTime& panic : run_.records.all<PanicTime>())
      times[panic.node].push_back(panic.time);
    return health_.verdict(run_.faults, times, run_.logged_at);
  }

 private:
  const RunEvidence& run_;
  const AlarmSearch search_;
  ServerHealth health_;
};

struct ServerHealthOracle final : ScanningOracle, Check {
  static constexpr std::string_view name = "server-health";
  static constexpr std::string_view summary =
      "no server reports corruption or a panic that the faults do not explain";
  static constexpr int rank = 6;

  std::unique_ptr<VerdictScan> scan(const RunEvidence& run) const override {
    return std::make_unique<HealthScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  void cover(const RunEvidence& run, Coverage& coverage) const override {
    bool has_torn = false, has_excused_panics = false;
    for (const FaultRecord& fault : run.faults) {
      if (fault.applied == never) continue;
      has_torn = has_torn || tears_writes(fault);
      has_excused_panics = has_excused_panics || effects_of(fault).may_crash_server;
    }
    if (has_torn && std::ranges::any_of(run.alarms, &Alarm::of_data))
      coverage.untested.push_back({"reports of corruption within " +
                                       format_duration(torn_restart_time) +
                                       " of a restart after torn writes",
                                   "a correct server may report the torn file"});
    if (has_excused_panics)
      coverage.untested.push_back({"panics during a disk or memory fault, a shutdown or a removal",
                                   "a correct server may give up then; only runtime errors count"});
  }
  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "SERVERS CALL THEMSELVES BROKEN";
  }
  const char* claim() const override { return claim_name::health; }
  std::unique_ptr<Probe> probe(LiveRun& run) const override {
    return std::make_unique<PanicProbe>(run);
  }
};

const Register<Oracle, ServerHealthOracle> server_health_oracle_registered;

}  // namespace
}  // namespace clew
