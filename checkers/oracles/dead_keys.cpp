// Liveness of each key: a store of many shards or queues can lose one for good while writes
// succeed and every node serves.

#include "checkers/oracles/dead_keys.h"

#include <algorithm>
#include <tuple>

#include "checkers/oracles/duty_scan.h"
#include "checkers/oracles/fault_facts.h"
#include "checkers/oracles/keys_used.h"
#include "checkers/oracles/scanning_oracle.h"
#include "checkers/oracles/stall_limit.h"

namespace clew {

void DeadKeyScan::see(const ClientEvent& event) {
  const Op &op = event.op, &request = event.invocation;
  if (!event.shows || op.kind == Kind::invoke) return;
  if (op.kind == Kind::ok || op.error == compare_failed) {
    last_success_[op.node] = op.time;
    if (!failing_.empty())
      each_key_used_by(request, false, [&](const std::string& key) { failing_.erase(key); });
    return;
  }
  each_key_used_by(request, false, [&](const std::string& key) {
    if (key.empty()) return;
    Failures& failures = failing_.try_emplace(key, Failures{.first = request.time}).first->second;
    Nanos& last = failures.last[op.node];
    last = std::max(last, request.time);
    failures.error = op.error;
  });
}

std::vector<std::string> DeadKeyScan::nodes_without(const Failures& key, Nanos due) const {
  std::vector<std::string> nodes;
  for (const auto& [node, served] : last_success_) {
    if (served < due) continue;
    const auto failed = key.last.find(node);
    if (failed == key.last.end() || failed->second < due) return {};
    if (served >= failed->second) nodes.push_back(node);
  }
  return nodes;
}

std::vector<DeadKey> DeadKeyScan::found(Nanos from) const {
  std::vector<DeadKey> dead;
  for (const auto& [key, failures] : failing_) {
    const Nanos since = std::max(from, failures.first);
    if (since > never - stall_limit) continue;
    std::vector<std::string> nodes = nodes_without(failures, since + stall_limit);
    if (nodes.empty()) continue;
    Nanos until{};
    for (const auto& [node, time] : failures.last) until = std::max(until, time);
    dead.push_back({key, failures.first, since, until, std::move(nodes), failures.error});
  }
  std::ranges::sort(dead, {}, [](const DeadKey& it) { return std::tie(it.first_failure, it.key); });
  return dead;
}

namespace {

std::string dead_keys_text(const std::vector<DeadKey>& dead) {
  constexpr std::size_t most_others = 5;
  const DeadKey& first = dead.front();
  std::string text = "No read of key " + first.key + " succeeded from " +
                     format_duration(first.first_failure) + " on, and " +
                     format_duration(first.until - first.since) +
                     " into the final reads it still failed ('" + first.error + "') on " +
                     names_listed(first.nodes) + ", which served other keys";
  std::vector<std::string> others;
  for (std::size_t i = 1; i < dead.size() && i <= most_others; ++i) others.push_back(dead[i].key);
  if (dead.size() > most_others + 1)
    others.push_back(std::to_string(dead.size() - most_others - 1) + " more");
  return others.empty() ? text : text + "; likewise " + names_listed(others);
}

constexpr const char* unwritable_key_anomaly = "unwritable-key";

class KeyScan final : public DutyScan {
 public:
  using DutyScan::DutyScan;

  // No verdict without a dead key: `final-reads` counts the others.
  std::optional<Observation> observe(const History& outline) override {
    const std::vector<DeadKey>& dead = run_.final_reads.dead;
    if (dead.empty()) return DutyScan::observe(outline);
    const DeadKey& first = dead.front();
    Observation seen = DutyScan::observe(outline).value_or(Observation{});
    seen.findings.insert(seen.findings.begin(),
                         {.kind = OracleFinding::Kind::missed_service,
                          .anomaly = "dead-key",
                          .sentence = dead_keys_text(dead),
                          .onset = {.last_good = first.first_failure,
                                    .first_symptom = first.since,
                                    .group = run_.groups.group_of(first.key, first.since)},
                          .proven_at = first.since + stall_limit,
                          .from = first.since,
                          .to = first.until});
    return seen;
  }

 private:
  std::optional<OracleFinding> finding_for(const Stall& missed) const override {
    if (missed.scope != Stall::Scope::key || !missed.duty.faults.empty() || !run_.knows_all_faults)
      return std::nullopt;
    return OracleFinding{
        OracleFinding::Kind::missed_service,
        unwritable_key_anomaly,
        no_write_of(missed) + " for " + format_duration(missed.length()) + " from " +
            format_duration(missed.duty.from) + " on ('" + missed.error + "')" +
            details_of(missed) + "; demanded: one within " + format_duration(missed.limit) +
            ", since no fault was active and the same nodes took writes of other keys",
        {.first_symptom = missed.duty.from,
         .group = run_.groups.group_of(missed.what, missed.duty.from)}};
  }
};

struct DeadKeysOracle final : ScanningOracle {
  static constexpr std::string_view name = "dead-keys";
  static constexpr std::string_view summary =
      "every key can be read and written once all faults are healed";
  static constexpr int rank = 6;

  std::unique_ptr<OracleScan> scan(const RunEvidence& run) const override {
    return std::make_unique<KeyScan>(run);
  }
  Needs needs() const override { return Needs::evidence_and_outcomes; }
  std::string_view part_of() const override { return "progress"; }
  std::string_view headline(const Verdict& invalid) const override {
    return invalid.anomaly == unwritable_key_anomaly ? "A KEY CANNOT BE WRITTEN"
                                                     : "A KEY IS NEVER SERVED AGAIN";
  }
  bool fails_if_writes_are_lost() const override { return true; }
  const char* claim() const override { return claim_name::progress; }
};

const Register<Oracle, DeadKeysOracle> dead_keys_oracle_registered;

}  // namespace
}  // namespace clew
