// Splitting a history by key is exact unless equal timestamps tie keys to each other. At such a
// tie, events out of order or a damaged line, the pass is discarded and the file is read into
// memory. The parts are sized to fit the processor's cache.

#include "harness/analysis/long_check.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "checkers/linearizability/merged_verdict.h"
#include "harness/analysis/assemble.h"
#include "harness/analysis/diagnose.h"
#include "harness/analysis/part_checks.h"
#include "harness/analysis/stale_keys.h"
#include "harness/analysis/waived_keys.h"
#include "harness/error.h"
#include "harness/verbs.h"
#include "reports/wording.h"

namespace clew {
namespace {

constexpr std::size_t most_parts = 4096;

std::vector<std::unique_ptr<VerdictScan>> scans_of(
    const std::vector<std::unique_ptr<Checker>>& checkers) {
  std::vector<std::unique_ptr<VerdictScan>> scans;
  for (const auto& checker : checkers) {
    const auto* scanning = dynamic_cast<const ChecksByScan*>(checker.get());
    if (scanning == nullptr && !checks_keys_apart(*checker))
      throw NotStreamable("its checker compares operations across keys");
    scans.push_back(scanning == nullptr ? nullptr : scanning->scan());
  }
  return scans;
}

class Splitter final : public EventScan {
 public:
  Splitter(HistoryParts& parts, std::string& last_written)
      : parts_(parts), last_written_(last_written) {}

  void see(const ClientEvent& event) override {
    parts_.add(event.op);
    if (!event.changes || event.op.kind == Kind::fail || event.op.kind == Kind::invoke) return;
    see_unanswered(event);
  }
  void see_unanswered(const ClientEvent& event) override {
    if (!event.changes || event.invocation.time < last_write_) return;
    last_write_ = event.invocation.time;
    last_written_ = event.op.key;
  }

 private:
  HistoryParts& parts_;
  std::string& last_written_;
  Nanos last_write_ = Nanos::min();
};

class LastSuccessScan final : public EventScan {
 public:
  explicit LastSuccessScan(const RuledFinding& finding) : finding_(finding) {}

  void see(const ClientEvent& event) override {
    if (succeeds_before(event.op, finding_)) time_ = event.op.time;
  }
  Nanos time() const { return time_; }

 private:
  const RuledFinding& finding_;
  Nanos time_{};
};

// Those with the shortest proofs, then the first ones, up to `operations`.
HistoryParts::Keys keys_to_explain(const Verdict& verdict, std::size_t operations) {
  std::map<std::string_view, std::size_t> sizes;
  std::vector<std::string_view> candidates;
  for (const Counterexample& shown : verdict.counterexamples) {
    candidates.emplace_back(shown.key);
    sizes[shown.key] = shown.calls_in_key;
  }
  for (const KeyVerdict& key : verdict.keys)
    if (key.outcome == Outcome::invalid && !is_summary(key) &&
        sizes.emplace(key.key, key.calls).second)
      candidates.emplace_back(key.key);
  HistoryParts::Keys keys;
  for (const std::string_view key : candidates) {
    if (!keys.empty() && sizes[key] > operations) continue;
    keys.emplace(key);
    operations -= std::min(operations, sizes[key]);
  }
  return keys;
}

std::size_t count_keys(const Verdict& verdict, Outcome outcome) {
  std::size_t count = 0;
  for (const KeyVerdict& key : verdict.keys) count += key.outcome == outcome ? keys_in(key) : 0;
  return count;
}

// `some` is the verdict on some keys of `whole`. What holds for them may not hold for the others.
void take_explanation(Verdict& whole, Verdict some, bool has_all_failing_keys) {
  if (!some.counterexamples.empty()) whole.counterexamples = std::move(some.counterexamples);
  whole.reason = reason_by_keys(whole);
  whole.staleness = std::move(some.staleness);
  whole.guarantees = std::move(some.guarantees);
  whole.audit = std::move(some.audit);
  std::map<std::string_view, std::string_view> still_holds;
  for (const KeyVerdict& key : some.keys) still_holds.emplace(key.key, key.still_holds);
  for (KeyVerdict& key : whole.keys)
    if (const auto found = still_holds.find(key.key); found != still_holds.end())
      key.still_holds = found->second;
  if (has_all_failing_keys) return;
  whole.audit.reset();
  for (Guarantee& guarantee : whole.guarantees)
    if (guarantee.outcome == Outcome::valid)
      guarantee = {guarantee.name, Outcome::unknown, "too many keys", "", "too-many-keys"};
}

}  // namespace

LongCheck::LongCheck(const EventFile& file, const Workload& workload, const LongCheckSizes& sizes,
                     std::optional<std::string> key, const std::filesystem::path& temporary_folder)
    : file_(file),
      verbs_(workload.verbs()),
      key_(std::move(key)),
      sizes_(sizes),
      checkers_(workload.checkers()),
      scans_(scans_of(checkers_)),
      parts_(std::clamp<std::size_t>(
                 std::max(history_text_bytes(file.path), sizes.expected_bytes) / sizes.part_bytes,
                 1, most_parts),
             temporary_folder),
      outcomes_(file.await_more ? std::make_unique<OutcomeLog>(temporary_folder) : nullptr) {
  if (file.await_more)
    early_ = std::make_unique<EarlyChecks>(checkers_by_key(), parts_, sizes.idle);
}

std::vector<const Checker*> LongCheck::checkers_by_key() const {
  std::vector<const Checker*> by_key;
  for (std::size_t i = 0; i < checkers_.size(); ++i)
    if (!scans_[i]) by_key.push_back(checkers_[i].get());
  return by_key;
}

std::vector<EventScan*> LongCheck::start_fault_scans(const Results& known) {
  recovery_ = std::make_unique<RecoveryScan>(known.faults, nodes_of_claim(known));
  performance_ = scan_performance(known.faults, known.final_reads_from);
  return {recovery_.get(), performance_.get()};
}

HistorySource::Outline LongCheck::read(const std::vector<EventScan*>& others,
                                       const Results* known) {
  Splitter splitter(parts_, last_written_);
  Scans own(verbs_, known == nullptr ? std::vector<EventScan*>{outcomes_.get()}
                                     : start_fault_scans(*known));
  own.add(splitter);
  if (early_) own.add(*early_);
  own.add(tallies_);
  for (const auto& scan : scans_)
    if (scan) own.add(*scan);
  Scans of_all_keys(verbs_);
  for (EventScan* scan : others) (key_ ? of_all_keys : own).add(*scan);
  outline_ = read_in_time_order(file_, [&](const Op& op, const Op& invocation) {
    if (key_) of_all_keys.see(op, invocation);
    if (!key_ || op.key == *key_) own.see(op, invocation);
  });
  for (const Op& invocation : outline_.unanswered) {
    of_all_keys.see_unanswered(invocation);
    if (!key_ || invocation.key == *key_) own.see_unanswered(invocation);
  }
  // Later passes explain a violation, which must not get lost.
  file_.limits = {};
  file_.await_more = nullptr;
  return {&outline_.history, outline_.events, outline_.cut};
}

void LongCheck::replay_outcomes(const std::vector<EventScan*>& others, const Results& known) {
  std::vector<EventScan*> scans = start_fault_scans(known);
  scans.insert(scans.end(), others.begin(), others.end());
  outcomes_->replay(scans);
}

Nanos LongCheck::last_success_before(const RuledFinding& finding) const {
  LastSuccessScan scan(finding);
  if (outcomes_) {
    outcomes_->replay({&scan});
  } else {
    read_in_time_order(file_, [&](const Op& op, const Op& invocation) {
      scan.see({op, invocation});
    });
  }
  return scan.time();
}

// Returns the history of the keys that it looked at.
History LongCheck::explain(const Checker& checker, Verdict& verdict, Results& results,
                           Limits limits, const std::stop_token& stop) {
  HistoryParts::Keys keys = keys_to_explain(verdict, sizes_.explained_operations);
  const std::size_t failing = count_keys(verdict, Outcome::invalid), explained = keys.size();
  explained_all_ = explained == failing && count_keys(verdict, Outcome::unknown) == 0;
  limits.proven = {};
  Verdict some =
      check_safely(checker, History(parts_.events_of(keys), outline_.history), limits, stop);
  verdict.check_time += some.check_time;
  if (count_keys(some, Outcome::invalid) == explained)
    take_explanation(verdict, std::move(some), explained_all_);
  results.warnings.push_back(
      "long history: counterexamples, diagnoses and counts of stale reads and lost writes come "
      "from " +
      grouped(explained) + " of " + counted(failing, "failing key") + ", and from no valid key");
  keys.insert(last_written_);  // A diagnosis must know which reads came after the last write.
  return {parts_.events_of(keys), outline_.history};
}

void LongCheck::diagnose_failure(Results& results, const std::vector<ClusterEvent>& elections,
                                 const Limits& limits, const std::stop_token& stop) {
  diagnose(results, failing_, elections, limits.explaining > Nanos{0},
           [&](const RuledFinding& finding) { return last_success_before(finding); });
  find_stale_keys(results, failing_, checkers_, limits, stop);
  check_waived_keys(results, failing_, checkers_, limits, stop);
  std::optional<LostWrites>& lost = results.lost_writes;
  if (lost && lost->lost == 0 && !explained_all_) lost.reset();
  if (!lost) return;
  lost->acknowledged = 0;
  for (const auto& [f, tally] : results.by_function)
    if (changes(results.verbs, f)) lost->acknowledged += tally.ok;
}

void LongCheck::check(Results& results, const Limits& limits, const std::stop_token& stop) {
  results.verbs = verbs_;
  tallies_.fill(results);
  if (key_ && results.ops.total() == 0)
    throw UsageError("--key: no operation has the key '" + *key_ + "'");
  results.warnings.emplace_back(
      "long history: every operation was checked, but latency percentiles are rounded up by less "
      "than 1 %");
  std::vector<Verdict> of_parts =
      check_parts(checkers_by_key(), parts_, early_.get(), outline_.history, results, limits, stop,
                  sizes_.listed_keys);
  for (std::size_t i = 0, taken = 0; i < checkers_.size(); ++i) {
    Verdict verdict =
        scans_[i]
            ? scans_[i]->verdict(outline_.history).value_or(Verdict{.outcome = Outcome::unknown})
            : std::move(of_parts.at(taken++));
    if (verdict.checker == "linearizable" && verdict.outcome == Outcome::invalid &&
        limits.explaining > Nanos{0})
      failing_ = explain(*checkers_[i], verdict, results, limits, stop);
    results.verdicts.push_back(std::move(verdict));
  }
  results.leader_changes = count_leader_changes(results.leaders);
  results.performance = performance_->result();
  results.recovery = recovery_->result();
}

}  // namespace clew
