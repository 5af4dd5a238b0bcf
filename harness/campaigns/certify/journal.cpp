#include "harness/campaigns/certify/journal.h"

#include <algorithm>

#include "harness/error.h"
#include "harness/value.h"

namespace clew {
namespace {

constexpr const char* journal_schema = "clew.campaign/1";

// One list of fields for each type drives both writing and reading.
void journal_fields(HashedFile& it, const auto& field) {
  field("path", it.path);
  field("sha256", it.sha256);
}

void journal_fields(Untested& it, const auto& field) {
  field("what", it.what);
  field("why", it.why);
}

void journal_fields(Waiver& it, const auto& field) {
  field("what", it.what);
  field("reason", it.reason);
}

void journal_fields(CampaignScenario& it, const auto& field) {
  field("name", it.name);
  field("claims", it.claims);
  field("steered", it.steered);
  field("needs_quick_recovery", it.needs_quick_recovery);
}

void journal_fields(CampaignBug& it, const auto& field) {
  field("name", it.name);
  field("title", it.title);
  field("link", it.link);
  field("claims", it.claims);
  field("findings", it.findings);
  field("certain", it.certain);
  field("obstacle", it.obstacle);
}

void journal_fields(CampaignSubject& it, const auto& field) {
  field("system", it.system);
  field("version", it.version);
  field("options", it.options);
  field("files", it.files);
  field("clew_version", it.clew_version);
  field("has_leader", it.has_leader);
  field("has_membership", it.has_membership);
  field("has_alarms", it.has_alarms);
  field("upgrades", it.upgrades);
  field("not_durable", it.not_durable);
  field("left_out", it.left_out);
  field("edition", it.edition);
  if (it.edition == first_dossier_edition) return;
  field("published_bugs", it.bugs);
  field("scenarios", it.scenarios);
  field("faults", it.faults);
  field("workloads", it.workloads);
  field("recipes", it.recipes);
  field("network_sizes", it.network_sizes);
  if (it.edition > second_dossier_edition) field("lacks", it.lacks);
}

void journal_fields(JournalRun& it, const auto& field) {
  field("number", it.number);
  field("recipe", it.recipe);
  field("nodes", it.nodes);
  field("seed", it.seed);
  field("time_limit_ns", it.load);
  field("ended", it.ended);
  field("exit", it.exit_code);
  field("trouble", it.trouble);
  field("took_ns", it.took);
  field("digest", it.digest);
  field("verifier_exit", it.verifier.exit_code);
  field("verifier", it.verifier.text);
  field("minimized", it.minimized);
}

void journal_fields(CampaignJournal& it, const auto& field) {
  field("batch", it.batch);
  field("seed", it.seed);
  field("shard", it.shard);
  field("shards", it.shards);
  field("started", it.started);
  field("machine", it.machine);
  field("budget_ns", it.budget);
  field("spent_ns", it.spent);
  field("finished", it.finished);
  field("subject", it.subject);
  field("runs", it.runs);
  if (it.subject.edition == first_dossier_edition) return;
  field("waivers", it.waivers);
  field("budget_needed_ns", it.budget_needed);
  field("simulated", it.simulated);
  if (it.subject.edition > second_dossier_edition) field("loaded", it.loaded);
}

template <class T>
Value journal_value(T& it) {
  if constexpr (std::is_same_v<T, std::uint64_t>) {
    return std::to_string(it);  // Seeds may exceed what JSON readers hold exactly.
  } else if constexpr (std::is_same_v<T, Nanos>) {
    return it.count();
  } else if constexpr (std::is_integral_v<T> || std::is_same_v<T, std::string>) {
    return it;
  } else if constexpr (requires { it.begin(); }) {
    Value::List list;
    for (auto& item : it) list.push_back(journal_value(item));
    return list;
  } else {
    Value::Object members;
    if constexpr (std::is_same_v<T, CampaignJournal>)
      members.emplace_back("schema", journal_schema);
    journal_fields(it, [&](const char* name, auto& field) {
      members.emplace_back(name, journal_value(field));
    });
    return Value::object(std::move(members));
  }
}

template <class T>
void read_journal_value(const Value& value, T& it) {
  if constexpr (std::is_same_v<T, std::uint64_t>) {
    it = std::stoull(value.as_text());
  } else if constexpr (std::is_same_v<T, Nanos>) {
    it = Nanos(value.as_int());
  } else if constexpr (std::is_same_v<T, bool>) {
    it = value.as_bool();
  } else if constexpr (std::is_same_v<T, int>) {
    it = static_cast<int>(value.as_int());
  } else if constexpr (std::is_same_v<T, std::string>) {
    it = value.as_text();
  } else if constexpr (requires { it.begin(); }) {
    for (const Value& item : value.as_list()) read_journal_value(item, it.emplace_back());
  } else {
    journal_fields(it, [&](const char* name, auto& field) {
      const Value* member = value.find(name);
      if (member == nullptr && std::string_view(name) == "edition") return;  // It is the first.
      if (member == nullptr && std::string_view(name) == "simulated") return;
      if (member == nullptr) throw UsageError(std::string("'") + name + "' is missing");
      read_journal_value(*member, field);
    });
  }
}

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
  return std::to_string(shard) + "-of-" + std::to_string(shards);
}

std::string CampaignJournal::run_id(int number) const {
  return (shards > 1 ? std::to_string(shard) + "." : "") + std::to_string(number);
}

std::string campaign_journal_json(const CampaignJournal& journal) {
  CampaignJournal copy = journal;
  return to_json(journal_value(copy)) + "\n";
}

CampaignJournal parse_campaign_journal(const std::string& text, const std::string& file) try {
  const Value value = parse_json(text);
  const Value* schema = value.find("schema");
  if (schema == nullptr || *schema != Value(journal_schema))
    throw UsageError(std::string("its schema is not ") + journal_schema);
  CampaignJournal journal{.subject = {.edition = first_dossier_edition}};
  read_journal_value(value, journal);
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
} catch (const UsageError& e) {
  throw UsageError(file + " is damaged: " + e.what());
} catch (const std::exception&) {
  throw UsageError(file + " is damaged: a field has a wrong type");
}

}  // namespace clew
