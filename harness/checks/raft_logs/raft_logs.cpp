#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <thread>

#include "checkers/oracles/oracle.h"
#include "harness/checks/check.h"
#include "harness/checks/probe.h"
#include "harness/checks/raft_logs/logged_rules.h"
#include "harness/fault_effects.h"
#include "harness/log_cursors.h"
#include "harness/secrets/redact.h"
#include "harness/systems/log_fields.h"

namespace clew {
namespace {

// How many lines were checked, and the first rule that one broke.
struct RaftLogCheck {
  Nanos time{};
  std::int64_t lines = 0;
  std::string node{}, anomaly{}, text{}, group{};
};

void fields(JsonFields& json, RaftLogCheck& it) {
  json("time", it.time)("lines", it.lines)("node", it.node)("anomaly", it.anomaly)("text", it.text);
  json.optional("group", it.group, !it.group.empty());
}

OracleFinding finding_of(const RaftLogCheck& it) {
  return {.anomaly = it.anomaly,
          .sentence = it.text,
          .onset = {.first_symptom = it.time, .node = it.node, .group = it.group}};
}

const ProbeJournal<RaftLogCheck> raft_log_journal("raft-logs.jsonl");

// Reads the logs itself, as it must know between which lines a server restarted.
class RaftLogProbe final : public Probe {
 public:
  RaftLogProbe(LiveRun& run, const RaftLogPatterns& patterns)
      : Probe(run), is_durable_(patterns.is_durable) {
    for (const auto& [key, pattern] : {std::pair{"voted", patterns.voted},
                                       {"leads", patterns.leads},
                                       {"term", patterns.term},
                                       {"committed", patterns.committed}})
      if (!pattern.empty()) kinds_.push_back({key, LogFields(pattern, {"term"}, key)});
    first_start_ = run.setting.cluster.before_each_start(
        [this](const Node& it) { cursors_.set(it.name, Machine::log_of(it.service), 0); });
  }

  void start() override {
    first_start_.reset();
    hook_ = run_.setting.cluster.before_each_start([this](const Node& node) { restarts(node); });
    read_all();
    reader_ = std::jthread([this](const std::stop_token& stop) {
      while (sleep_for(std::chrono::milliseconds(500), stop)) read_all();
    });
  }

  void finish(const std::stop_token& /*hurry*/) override {
    reader_ = {};
    read_all();
    run_.record(raft_log_journal, {.lines = lines_});
    for (const LineKind& kind : kinds_)
      if (!kind.has_matched)
        run_.not_tested({"the rule of [log] " + kind.key, "no log line matched"});
  }

 private:
  struct LineKind {
    std::string key;
    LogFields pattern;
    bool has_matched = false;
  };

  void read_all() {
    std::unique_lock lock(mutex_);
    for (const Node& node : run_.setting.cluster.nodes()) read(node);
    const std::vector<RaftLogCheck> found = std::exchange(unreported_, {});
    lock.unlock();
    for (const RaftLogCheck& it : found) {
      run_.record(raft_log_journal, it);
      run_.found(finding_of(it));
    }
  }

  // A membership fault may have emptied its disk.
  void restarts(const Node& node) {
    const bool remembers = is_durable_ && run_.test_faults([](const auto& faults) {
      return std::ranges::none_of(faults, [](const FaultRecord& it) {
        return it.due != never && !it.verified_healed && effects_of(it).changes_membership;
      });
    });
    const std::lock_guard lock(mutex_);
    read(node);
    // A line that the crash cut off may end in half a number.
    offsets_[{node.name, node.service}] =
        run_.setting.cluster.machine(node).size_of(Machine::log_of(node.service));
    if (!remembers)
      for (auto& [group, rules] : groups_) rules.forget(node.name);
  }

  void read(const Node& node) try {
    const Machine& machine = run_.setting.cluster.machine(node);
    for (const std::string& service : machine.services()) {
      std::uint64_t& offset = offsets_[{node.name, service}];
      each_new_line(machine, service, offset, [&](std::string_view line) {
        for (LineKind& kind : kinds_)
          if (auto values = kind.pattern.match(line)) see(node.name, kind, *values);
      });
      cursors_.set(node.name, Machine::log_of(service), offset);
    }
  } catch (const EnvironmentError&) { return; }  // A lost machine ends the run without a verdict.

  void see(const std::string& node, LineKind& kind, LogFields::Values& line) {
    kind.has_matched = true;
    ++lines_;
    LoggedRules& rules = groups_[line["group"]];
    const std::int64_t term = std::stoll(line["term"]);
    const std::optional<BrokenRule> broken =
        kind.key == "voted"   ? rules.voted(node, term, line["candidate"])
        : kind.key == "leads" ? rules.leads(node, term)
        : kind.key == "term"  ? rules.entered(node, term)
                              : rules.committed(node, std::stoll(line["index"]), term);
    if (broken && broken_groups_.insert(line["group"]).second)
      unreported_.push_back(
          {run_.now(), lines_, node, broken->anomaly,
           redacted("By the logs" + (line["group"].empty() ? "" : " of " + line["group"]) + ", " +
                    broken->text),
           line["group"]});
  }

  const bool is_durable_;
  std::mutex mutex_;  // Guards the next six.
  std::vector<LineKind> kinds_{};
  std::map<std::pair<std::string, std::string>, std::uint64_t> offsets_{};  // By node and service.
  std::map<std::string, LoggedRules> groups_{};
  std::int64_t lines_ = 0;
  std::set<std::string> broken_groups_{};  // Only the first broken rule of each counts.
  std::vector<RaftLogCheck> unreported_{};
  LogCursors cursors_{};
  Cluster::StartHook first_start_{}, hook_{};
  std::jthread reader_{};
};

struct RaftLogsOracle final : EvidenceOracle, Check {
  static constexpr std::string_view name = "raft-logs";
  static constexpr std::string_view summary =
      "the votes, terms and commits that the servers log follow the rules of Raft";
  static constexpr int rank = 13;

  std::optional<Observation> observe(const History& /*history*/,
                                     const RunEvidence& run) const override {
    const auto& records = run.records.all<RaftLogCheck>();
    if (records.empty() || records.back().lines == 0) return std::nullopt;
    Observation seen{std::to_string(records.back().lines) + " log lines followed the rules"};
    std::set<std::string> groups;  // Runs up to 0.7.0 recorded their finding twice.
    for (const RaftLogCheck& it : records)
      if (!it.anomaly.empty() && groups.insert(it.group).second) seen.add(finding_of(it));
    return seen;
  }
  std::string_view headline(const Verdict& /*invalid*/) const override {
    return "A SERVER BROKE A RULE OF RAFT";
  }
  bool fails_if_writes_are_lost() const override { return true; }
  const char* claim() const override { return claim_name::health; }
  const char* refuted_claim(const RuledFinding& finding) const override {
    return finding.anomaly == "log-mismatch" ? claim_name::convergence : claim_name::one_leader;
  }

  std::unique_ptr<Probe> probe(LiveRun& run) const override {
    const RaftLogPatterns it = run.setting.system.facts().raft_log;
    if ((it.voted + it.leads + it.term + it.committed).empty()) return nullptr;
    return std::make_unique<RaftLogProbe>(run, it);
  }
};

const Register<Oracle, RaftLogsOracle> raft_logs_oracle_registered;

}  // namespace
}  // namespace clew
