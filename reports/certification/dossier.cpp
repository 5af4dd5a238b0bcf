#include "reports/certification/dossier.h"

#include <algorithm>
#include <array>

#include "harness/util/text.h"
#include "harness/value.h"
#include "reports/wording.h"

namespace clew {
namespace {

std::uint64_t claims_with(const Dossier& dossier, ClaimStatus status) {
  return static_cast<std::uint64_t>(
      std::ranges::count(dossier.claims, status, &DossierClaim::status));
}

Value json_of(const std::string& text) { return text; }
Value json_of(std::uint64_t number) { return static_cast<std::int64_t>(number); }
template <class Item>
Value json_list(const std::vector<Item>& items);

Value json_of(const HashedFile& file) {
  return Value::object({{"path", file.path}, {"sha256", file.sha256}});
}

Value json_of(const ClaimCount& count) {
  return Value::object({{"name", count.name},
                        {"what", count.what},
                        {"count", json_of(count.count)},
                        {"needed", json_of(count.needed)}});
}

Value json_of(const DossierClaim& claim) {
  return Value::object({{"name", claim.name},
                        {"statement", claim.statement},
                        {"status", std::string(to_string(claim.status))},
                        {"reasons", json_list(claim.reasons)},
                        {"counts", json_list(claim.counts)},
                        {"controls", json_list(claim.controls)},
                        {"evidence", json_list(claim.evidence)},
                        {"violations", json_list(claim.violations)}});
}

Value json_of(const DossierControl& control) {
  return Value::object({{"name", control.name},
                        {"what", control.what},
                        {"shard", control.shard},
                        {"red", control.red},
                        {"outcome", control.outcome},
                        {"run", control.run}});
}

Value json_of(const DossierFailure& failure) {
  return Value::object({{"anomalies", json_list(failure.anomalies)},
                        {"claims", json_list(failure.claims)},
                        {"runs", json_list(failure.runs)},
                        {"sentence", failure.sentence},
                        {"minimized", failure.minimized},
                        {"schedule", failure.schedule}});
}

Value json_of(const DossierRun& run) {
  return Value::object({{"id", run.id},
                        {"recipe", run.recipe},
                        {"status", std::string(to_string(run.status))},
                        {"detail", run.detail},
                        {"folder", run.folder},
                        {"nodes", run.nodes},
                        {"seed", std::to_string(run.seed)},
                        {"time_limit_ns", run.load.count()},
                        {"operations", json_of(run.operations)},
                        {"faults", json_of(run.faults)},
                        {"server_settings", run.settings},
                        {"repeat", run.repeat},
                        {"certified", run.certified},
                        {"certificate", run.certificate}});
}

Value json_of(const DossierShard& shard) {
  return Value::object({{"shard", shard.name},
                        {"state", shard.state},
                        {"started", shard.started},
                        {"machine", shard.machine},
                        {"budget_ns", shard.budget.count()},
                        {"spent_ns", shard.spent.count()}});
}

Value json_of(const Reached& reached) {
  return Value::object({{"name", reached.name}, {"count", json_of(reached.count)}});
}

Value json_of(const Untested& gap) { return Value::object({{"what", gap.what}, {"why", gap.why}}); }

template <class Item>
Value json_list(const std::vector<Item>& items) {
  Value::List list;
  for (const Item& item : items) list.push_back(json_of(item));
  return list;
}

std::string padded_to(std::string text, std::size_t columns) {
  text.resize(std::max(columns, text.size() + 1), ' ');
  return text;
}

}  // namespace

std::string_view to_string(ClaimStatus status) {
  static constexpr std::array names{"held", "violated", "not-tested", "not-applicable"};
  return names.at(static_cast<std::size_t>(status));
}

std::string_view to_string(RunStatus status) {
  static constexpr std::array names{"valid",       "violation",   "unknown",       "no-verdict",
                                    "no-evidence", "control-red", "control-failed"};
  return names.at(static_cast<std::size_t>(status));
}

std::string status_words(std::string_view name) { return replace_all(std::string(name), "-", " "); }

int Dossier::exit_code() const {
  if (claims_with(*this, ClaimStatus::violated) > 0) return 1;
  const bool all_held =
      claims_with(*this, ClaimStatus::not_tested) == 0 && claims_with(*this, ClaimStatus::held) > 0;
  return all_held ? 0 : 2;
}

std::string Dossier::result() const {
  const std::uint64_t held = claims_with(*this, ClaimStatus::held);
  const std::uint64_t violated = claims_with(*this, ClaimStatus::violated);
  const std::uint64_t open = claims_with(*this, ClaimStatus::not_tested);
  if (exit_code() == 0) return "All " + grouped(held) + " claims that apply held in these tests.";
  return std::string(violated > 0 ? "Violated" : "Incomplete") + ": of " +
         counted(held + violated + open, "claim") + ", " + grouped(violated) + " violated, " +
         grouped(open) + " not tested and " + grouped(held) + " held.";
}

const std::vector<std::string>& dossier_limits() {
  static const std::vector<std::string> limits{
      "Testing is no proof of correctness. Held means that the claim was exercised as often as "
      "counted here and that no violation was seen. Other schedules, loads, settings or machines "
      "may still break it.",
      "The hashes show that the folder is the one from which the digest was made. They do not "
      "show who made it, that the histories came from these servers, or that no other campaign "
      "was thrown away. Whoever can change the folder can make a new digest, so take the digest "
      "from the signer and not from the folder.",
      "Certificates let clew-verify confirm the verdict on a history without trusting clew's "
      "checker. The checks of progress, leaders, replicas and server health have no certificates."};
  return limits;
}

std::string dossier_json(const Dossier& dossier) {
  static constexpr std::array results{ClaimStatus::held, ClaimStatus::violated,
                                      ClaimStatus::not_tested};
  const ClaimStatus result = results.at(static_cast<std::size_t>(dossier.exit_code()));
  return to_json(Value::object({{"schema", "clew.certification/1"},
                                {"result", std::string(to_string(result))},
                                {"exit", dossier.exit_code()},
                                {"sentence", dossier.result()},
                                {"batch", dossier.batch},
                                {"system", dossier.system},
                                {"system_version", dossier.version},
                                {"options", dossier.options},
                                {"tested_files", json_list(dossier.files)},
                                {"clew_version", dossier.clew_version},
                                {"seed", std::to_string(dossier.seed)},
                                {"shards", json_list(dossier.shards)},
                                {"claims", json_list(dossier.claims)},
                                {"controls", json_list(dossier.controls)},
                                {"failures", json_list(dossier.failures)},
                                {"runs", json_list(dossier.runs)},
                                {"situations", json_list(dossier.situations)},
                                {"faults", json_list(dossier.faults)},
                                {"not_tested", json_list(dossier.untested)},
                                {"limits", json_list(dossier_limits())},
                                {"checksums_sha256", dossier.checksums}})) +
         "\n";
}

std::string dossier_text(const Dossier& dossier) {
  std::string text = plain(dossier.system + " " + dossier.version) + ", " +
                     counted(dossier.runs.size(), "run") + ". " + dossier.result() + "\n";
  for (const DossierClaim& claim : dossier.claims) {
    std::vector<std::string> counts;
    counts.reserve(claim.counts.size());
    for (const ClaimCount& count : claim.counts)
      counts.push_back(count.name + " " + grouped(count.count));
    std::string detail = claim.reasons.empty() ? join(counts, ", ") : plain(claim.reasons[0], 160);
    if (claim.reasons.size() > 1) detail += " (and " + grouped(claim.reasons.size() - 1) + " more)";
    text += "  " + padded_to(status_words(to_string(claim.status)), 16) +
            padded_to(claim.name, 17) + detail + "\n";
  }
  for (const DossierControl& control : dossier.controls)
    text += "  " + padded_to("control", 16) + padded_to(control.name, 17) +
            (dossier.shards.size() > 1 ? "shard " + control.shard + ": " : "") +
            plain(control.outcome, 160) + "\n";
  return text;
}

}  // namespace clew
