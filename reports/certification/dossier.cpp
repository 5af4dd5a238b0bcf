#include "reports/certification/dossier.h"

#include <algorithm>
#include <array>

#include "harness/util/text.h"
#include "harness/value.h"
#include "reports/certification/whole_words.h"
#include "reports/exploration/function_list.h"
#include "reports/exploration/sweep_report.h"
#include "reports/results/tolerated.h"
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
  Value::Object members{{"name", claim.name},
                        {"statement", claim.statement},
                        {"status", std::string(to_string(claim.status))},
                        {"reasons", json_list(claim.reasons)},
                        {"counts", json_list(claim.counts)},
                        {"controls", json_list(claim.controls)},
                        {"evidence", json_list(claim.evidence)},
                        {"violations", json_list(claim.violations)}};
  if (!claim.experiments.empty()) members.emplace_back("experiments", json_list(claim.experiments));
  if (!claim.known_upstream.empty())
    members.emplace_back("known_upstream", json_list(claim.known_upstream));
  return Value::object(std::move(members));
}

Value json_of(const DossierBug& bug) {
  return Value::object({{"name", bug.name},
                        {"title", bug.title},
                        {"link", bug.link},
                        {"claims", json_list(bug.claims)},
                        {"reproduced", bug.reproduced},
                        {"waived", bug.waived},
                        {"outcome", bug.outcome},
                        {"runs", json_list(bug.runs)}});
}

Value json_of(const DossierWaiver& it) {
  return Value::object(
      {{"what", it.waiver.what}, {"reason", it.waiver.reason}, {"runs", json_list(it.runs)}});
}

Value json_of(const DossierShare& share) {
  return Value::object(
      {{"what", share.what}, {"count", json_of(share.count)}, {"of", json_of(share.of)}});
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
  Value::Object members{{"anomalies", json_list(failure.anomalies)},
                        {"claims", json_list(failure.claims)},
                        {"runs", json_list(failure.runs)},
                        {"sentence", failure.sentence},
                        {"minimized", failure.minimized},
                        {"schedule", failure.schedule}};
  if (!failure.known_upstream.empty())
    members.emplace_back("known_upstream", failure.known_upstream);
  if (!failure.run_folder.empty()) members.emplace_back("repeat", failure.repeat);
  return Value::object(std::move(members));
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

Value json_of(const Untested& gap) {
  Value::Object members{{"what", gap.what}, {"why", gap.why}};
  if (!gap.code.empty()) members.emplace_back("code", gap.code);
  return Value::object(std::move(members));
}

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

std::string_view to_string(RunStatus status) {
  static constexpr std::array names{"valid",       "violation",   "unknown",        "no-verdict",
                                    "no-evidence", "control-red", "control-failed", "waived"};
  return names.at(static_cast<std::size_t>(status));
}

std::string status_words(std::string_view name) { return replace_all(std::string(name), "-", " "); }

int Dossier::exit_code() const {
  if (claims_with(*this, ClaimStatus::violated) > 0) return 1;
  const std::uint64_t tested =
      claims_with(*this, ClaimStatus::held) + claims_with(*this, ClaimStatus::waived);
  return claims_with(*this, ClaimStatus::not_tested) == 0 && tested > 0 ? 0 : 2;
}

std::string Dossier::result() const {
  const std::uint64_t held = claims_with(*this, ClaimStatus::held);
  const std::uint64_t violated = claims_with(*this, ClaimStatus::violated);
  const std::uint64_t open = claims_with(*this, ClaimStatus::not_tested);
  const std::uint64_t waived = claims_with(*this, ClaimStatus::waived);
  if (exit_code() == 0 && waived == 0)
    return "All " + grouped(held) + " claims that apply held in these tests" +
           (waivers.empty() ? "." : ", with " + counted(waivers.size(), "waiver") + ".");
  const bool omits_some =
      edition > third_dossier_edition && claims_with(*this, ClaimStatus::not_applicable) > 0;
  const std::string of_all = ": of " + counted(held + violated + open + waived, "claim") +
                             (omits_some ? " that apply, " : ", ");
  const std::string with_waiver = grouped(waived) + " violated but waived";
  if (exit_code() == 0)
    return "Passed with waivers" + of_all + with_waiver + " and " + grouped(held) + " held.";
  return (violated > 0 ? "Violated" : "Incomplete") + of_all + grouped(violated) + " violated, " +
         (waived > 0 ? with_waiver + ", " : "") + grouped(open) + " not tested and " +
         grouped(held) + " held.";
}

std::string Dossier::can_it_ship() const {
  if (exit_code() == 1)
    return "Do not ship it: the tests found " +
           counted(std::max<std::size_t>(failures.size(), 1), "defect") + ".";
  if (exit_code() != 0) return "These tests cannot yet say whether it can ship.";
  return waivers.empty() ? "Nothing in these tests speaks against shipping it."
                         : "Only what is waived speaks against shipping it.";
}

std::string Dossier::budget_advice() const {
  if (budget_needed == Nanos{0}) return {};
  return "The budget was too short to test every claim. To go on, repeat the command with "
         "--batch " +
         batch + " --budget " + std::to_string(budget_needed / std::chrono::minutes(1)) + "m";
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
  ClaimStatus result = results.at(static_cast<std::size_t>(dossier.exit_code()));
  if (result == ClaimStatus::held && claims_with(dossier, ClaimStatus::waived) > 0)
    result = ClaimStatus::waived;
  Value::Object members{{"schema", "clew.certification/1"},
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
                        {"checksums_sha256", dossier.checksums}};
  if (dossier.edition > first_dossier_edition)
    members.insert(members.end(), {{"edition", dossier.edition},
                                   {"published_bugs", json_list(dossier.bugs)},
                                   {"waivers", json_list(dossier.waivers)},
                                   {"shares", json_list(dossier.shares)},
                                   {"budget_needed_ns", dossier.budget_needed.count()}});
  if (!dossier.tolerated.empty())
    members.emplace_back("tolerated", tolerated_value(dossier.tolerated));
  if (!dossier.code.functions.empty() || !dossier.code.notes.empty())
    members.emplace_back("code", JsonFields::encode(dossier.code));
  if (!dossier.sweep.operations.empty())
    members.emplace_back("sweep", JsonFields::encode(dossier.sweep));
  if (!dossier.simulated.empty())
    members.emplace_back("simulated",
                         Value::List(dossier.simulated.begin(), dossier.simulated.end()));
  return to_json(Value::object(std::move(members))) + "\n";
}

std::string shares_text(const Dossier& dossier) {
  std::vector<std::string> shares;
  shares.reserve(dossier.shares.size());
  for (const DossierShare& share : dossier.shares)
    shares.push_back(grouped(share.count) + " of " + grouped(share.of) + " " + share.what);
  return join(shares, "; ");
}

std::string dossier_text(const Dossier& dossier) {
  std::string text = dossier.can_it_ship() + "\n";
  for (const DossierFailure& defect : dossier.failures) {
    text += "  " + whole_words(defect.sentence, 400) + "\n    violates " +
            join(defect.claims, ", ") + "; seen in " + counted(defect.runs.size(), "run") + "\n";
    if (!defect.repeat.empty()) text += "    " + plain(defect.repeat, 4000) + "\n";
  }
  text += plain(dossier.system + " " + dossier.version) + ", " +
          counted(dossier.runs.size(), "run") + ". " + dossier.result() + "\n";
  for (const DossierClaim& claim : dossier.claims) {
    std::vector<std::string> counts;
    counts.reserve(claim.counts.size());
    for (const ClaimCount& count : claim.counts)
      counts.push_back(count.name + " " + grouped(count.count));
    std::string detail =
        claim.reasons.empty() ? join(counts, ", ") : whole_words(claim.reasons[0], 240);
    if (claim.status == ClaimStatus::violated && claim.known_upstream.empty())
      detail = "by " + counted(claim.violations.size(), "run");
    else if (claim.reasons.size() > 1)
      detail += " (and " + grouped(claim.reasons.size() - 1) + " more)";
    text += "  " + padded_to(status_words(to_string(claim.status)), 16) +
            padded_to(claim.name, 17) + detail + "\n";
  }
  for (const DossierControl& control : dossier.controls)
    text += "  " + padded_to("control", 16) + padded_to(control.name, 17) +
            (dossier.shards.size() > 1 ? "shard " + control.shard + ": " : "") +
            whole_words(control.outcome, 240) + "\n";
  for (const DossierBug& bug : dossier.bugs)
    text +=
        "  " + padded_to("published bug", 16) + padded_to(bug.name, 17) +
        whole_words(bug.outcome, 240) +
        (bug.reproduced && !bug.waived ? "; to accept it: --waive " + bug.name + "=REASON" : "") +
        "\n";
  for (const DossierWaiver& it : dossier.waivers)
    text += "  " + padded_to("waiver", 16) + padded_to(plain(it.waiver.what), 17) +
            whole_words(it.waiver.reason, 240) + "\n";
  for (const std::string& line : tolerated_lines(dossier.tolerated, 5))
    text += "  " + padded_to("tolerated", 16) + line + "\n";
  if (!dossier.shares.empty())
    text += "  " + padded_to("covered", 16) + shares_text(dossier) + "\n";
  for (const std::string& search : dossier.simulated)
    text += "  " + padded_to("simulated", 16) + whole_words(search, 300) + "\n";
  if (const std::string advice = dossier.budget_advice(); !advice.empty()) text += advice + "\n";
  return text;
}

}  // namespace clew
