#include "harness/campaigns/certify/journal.h"

#include <algorithm>

#include "harness/campaigns/shards/shard.h"
#include "harness/error.h"
#include "harness/io/json_fields.h"

namespace clew {

// JsonFields finds these by the namespace of their types.

static void fields(JsonFields& json, HashedFile& it) { json("path", it.path)("sha256", it.sha256); }

static void fields(JsonFields& json, Waiver& it) { json("what", it.what)("reason", it.reason); }

static void fields(JsonFields& json, CampaignScenario& it) {
  json("name", it.name)("claims", it.claims)("steered", it.steered);
  json("needs_quick_recovery", it.needs_quick_recovery);
}

static void fields(JsonFields& json, CampaignBug& it) {
  json("name", it.name)("title", it.title)("link", it.link)("claims", it.claims);
  json("findings", it.findings)("certain", it.certain)("obstacle", it.obstacle);
}

static void fields(JsonFields& json, CampaignSubject& it) {
  json("system", it.system)("version", it.version)("options", it.options)("files", it.files);
  json("clew_version", it.clew_version)("has_leader", it.has_leader);
  json("has_membership", it.has_membership)("has_alarms", it.has_alarms);
  json("upgrades", it.upgrades)("not_durable", it.not_durable);
  json.list("left_out", it.left_out,
            [&](Untested& gap) { json("what", gap.what)("why", gap.why); });
  json.optional("edition", it.edition);
  if (it.edition == first_dossier_edition) return;
  json("published_bugs", it.bugs)("scenarios", it.scenarios)("faults", it.faults);
  json("workloads", it.workloads)("recipes", it.recipes)("network_sizes", it.network_sizes);
  if (it.edition > second_dossier_edition) json("lacks", it.lacks);
  if (it.edition > fourth_dossier_edition) json("claims", it.claims).optional("build", it.build);
}

static void fields(JsonFields& json, JournalRun& it) {
  json("number", it.number)("recipe", it.recipe)("nodes", it.nodes).digits("seed", it.seed);
  json("time_limit_ns", it.load)("ended", it.ended)("exit", it.exit_code)("trouble", it.trouble);
  json("took_ns", it.took)("digest", it.digest)("verifier_exit", it.verifier.exit_code);
  json("verifier", it.verifier.text)("minimized", it.minimized);
}

static void fields(JsonFields& json, CampaignJournal& it) {
  json.schema("clew.campaign/1")("batch", it.batch).digits("seed", it.seed);
  json("shard", it.shard)("shards", it.shards)("started", it.started)("machine", it.machine);
  json("budget_ns", it.budget)("spent_ns", it.spent)("finished", it.finished);
  json("subject", it.subject)("runs", it.runs);
  if (it.subject.edition == first_dossier_edition) return;
  json("waivers", it.waivers)("budget_needed_ns", it.budget_needed);
  json.optional("simulated", it.simulated);
  if (it.subject.edition > second_dossier_edition) json("loaded", it.loaded);
}

namespace {

std::string numbered_recipe(const JournalRun& run) {
  const std::string number = std::to_string(run.number);
  return std::string(3 - std::min<std::size_t>(number.size(), 3), '0') + number + "-" + run.recipe;
}

}  // namespace

std::string subject_difference(const CampaignSubject& a, const CampaignSubject& b) {
  if (a.system != b.system || a.version != b.version) return "system or version";
  if (a.options != b.options) return "set of options";
  if (a.clew_version != b.clew_version || a.edition != b.edition) return "version of clew";
  // Paths may differ between machines.
  if (!std::ranges::equal(a.files, b.files, {}, &HashedFile::sha256, &HashedFile::sha256))
    return "server program or description";
  if (a.build != b.build && !a.build.empty() && !b.build.empty()) return "build of the servers";
  return {};
}

const CampaignBug* CampaignSubject::bug_of(const std::string& recipe) const {
  const auto found = std::ranges::find(bugs, recipe, &CampaignBug::recipe);
  return found == bugs.end() ? nullptr : &*found;
}

std::string JournalRun::folder() const { return "runs/" + numbered_recipe(*this); }
std::string JournalRun::minimized_schedule() const {
  return "schedules/" + numbered_recipe(*this) + "-minimized.toml";
}

std::string CampaignJournal::folder() const {
  return ShardNumber{static_cast<std::size_t>(shard), static_cast<std::size_t>(shards)}.folder();
}

std::string CampaignJournal::run_id(int number) const {
  return (shards > 1 ? std::to_string(shard) + "." : "") + std::to_string(number);
}

std::string campaign_journal_json(const CampaignJournal& journal) {
  return JsonFields::line(journal);
}

CampaignJournal parse_campaign_journal(const std::string& text, const std::string& file) try {
  CampaignJournal journal{.subject = {.edition = first_dossier_edition}};
  JsonFields::decode(parse_json(text), journal);
  if (journal.subject.edition < first_dossier_edition || journal.subject.edition > dossier_edition)
    throw UsageError("this clew does not know its edition; use the clew that wrote it");
  if (journal.shard < 1 || journal.shard > journal.shards || journal.shards > most_campaign_shards)
    throw UsageError("its shard number is out of range");
  int expected = 0;
  for (const JournalRun& run : journal.runs) {
    if (run.number != ++expected)
      throw UsageError("run " + std::to_string(expected) + " is missing");
    if (run.recipe.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
      throw UsageError("run " + std::to_string(expected) + " has no valid recipe name");
  }
  return journal;
} catch (const UsageError& e) { throw UsageError(file + " is damaged: " + e.what()); }

}  // namespace clew
