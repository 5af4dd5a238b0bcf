#include "harness/campaigns/certify/subject.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <set>

#include "harness/campaigns/bugs/collection.h"
#include "harness/campaigns/certify/bug_recipes.h"
#include "harness/campaigns/certify/campaign_gaps.h"
#include "harness/campaigns/certify/certificates.h"
#include "harness/campaigns/certify/checksums.h"
#include "harness/campaigns/certify/scenario_evidence.h"
#include "harness/campaigns/launcher/scratch.h"
#include "harness/cli/cache.h"
#include "harness/cli/images.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/masked_options.h"
#include "harness/cli/options/shipped_systems.h"
#include "harness/cli/preflight.h"
#include "harness/cli/shell.h"
#include "harness/cli/simulated/lab_fallback.h"
#include "harness/cli/test_runs.h"
#include "harness/io/atomic_file.h"
#include "harness/io/sha256.h"
#include "harness/lab/sandbox.h"
#include "harness/node/container/image_programs.h"
#include "harness/run/unclaimed.h"
#include "harness/secrets/redact.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/runtime_alarms.h"
#include "harness/systems/servers.h"
#include "harness/util/code_file.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"
#include "reports/certification/whole_words.h"
#include "reports/wording.h"
#include "workloads/fit.h"
#include "workloads/replayed_reads.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

TestArguments base_arguments(const std::string& system, const std::vector<std::string>& options) {
  static const std::set<std::string> chosen_by_campaign{
      "workload",   "nemesis", "nemesis-interval", "schedule",
      "time-limit", "seed",    "test-count",       "store",
      "name",       "gate",    "expect",           "isolation",
      "fail-fast",  "dry-run", "on-finish",        "ci"};
  std::vector<std::string> words{"clew", "test", system};
  words.insert(words.end(), options.begin(), options.end());
  TestArguments test = parse_test(words);
  for (const OptionRow& row : test.rows)
    if (!row.values.empty() &&
        (chosen_by_campaign.contains(row.name) || (test.workload_options.all().contains(row.name) &&
                                                   !test.system_options.all().contains(row.name))))
      throw UsageError("--" + row.name + ": a campaign chooses this for each run; leave it out");
  if (test.nodes.size() < 3)
    throw UsageError("--nodes: the claims are about majorities, so they need 3 nodes or more");
  return test;
}

// Those that a system which keeps its promises must pass.
std::vector<std::string> workloads_to_try(const System& system, std::vector<Untested>& left_out) {
  const std::string isolation = system.promise(false).isolation;
  std::vector<std::string> workloads, timed, transactional;
  for (std::string& name : fitting_workloads(system)) {
    const bool needs_serializability =
        name == "bank" || name == "list-append" || name == "rw-register" || name == "write-skew";
    if (name == "lock" || name == "election" || name == "discovery") {
      timed.push_back(std::move(name));
    } else if (needs_serializability && !isolation.empty() && isolation != "strict-serializable") {
      transactional.push_back(std::move(name));
    } else {
      workloads.push_back(std::move(name));
    }
  }
  if (!timed.empty())
    left_out.push_back(
        {"the workloads " + join(timed, ", "), "no claim is about leases or timers"});
  if (!transactional.empty())
    left_out.push_back(
        {"the workloads " + join(transactional, ", "), "the system promises only " + isolation});
  left_out.push_back({"corrupted files", "no claim covers disks that change what they hold"});
  return workloads;
}

// Of every version, and whatever else the command lines of the nodes name.
std::vector<fs::path> server_programs(System& system, std::size_t nodes) {
  const CampaignScratch scratch;
  ExistingCluster cluster(std::vector<ExistingNode>(nodes, {.address = "127.0.0.1"}),
                          scratch.path());
  std::vector<fs::path> programs;
  const auto add = [&](const fs::path& file) {
    // Other files on a command line may hold credentials, whose hash must not be published.
    if (!is_in_image(file) && is_code_file(file) && std::ranges::count(programs, file) == 0)
      programs.push_back(file);
  };
  auto* versions = dynamic_cast<HasVersions*>(&system);
  const std::size_t steps = versions == nullptr ? 1 : versions->servers().steps().size();
  for (std::size_t step = 0; step < steps; ++step)
    for (const Node& node : cluster.nodes()) {
      if (versions != nullptr) add(versions->servers().program(node));
      try {
        for (const Service& service : system.services(cluster, node))
          if (!service.command.container)
            for (const std::string& word : service.command.argv)
              for (const std::string& part : split_by(word, ":")) add(part);
      } catch (const HarnessError&) {
      }  // It needs a real machine to say. The dossier lists the rest.
      if (versions != nullptr) versions->servers().upgrade(node);
    }
  return programs;
}

// The hash of a file with a password in it would let anybody test guesses.
HashedFile hashed_description(const std::string& file) {
  const std::string text = read_file(file_of_system(file)), kept = description_to_keep(file);
  if (split_by(kept, "{env:").size() <= split_by(text, "{env:").size())
    return {file, to_hex(sha256(text))};
  return {file + " without its credentials, as system.toml in each run", to_hex(sha256(kept))};
}

}  // namespace

CampaignTarget::CampaignTarget(const std::string& system, const std::vector<std::string>& options)
    : test_(base_arguments(system, options)), last_version_(test_.asked_system()) {
  fixed_nodes_ = test_.is_given("nodes") || test_.is_given("nodes-file") || !test_.existing.empty();
  const auto made = make_system(test_);
  TestArguments masked = test_;
  OptionMasker(shell_command(options)).mask_recorded(masked);
  const auto* members = dynamic_cast<const HasMembership*>(made.get());
  subject_ = {.system = title_of(test_.system),
              .options = shell_command(masked.given),
              .clew_version = CLEW_VERSION,
              .has_leader = dynamic_cast<const HasPrimary*>(made.get()) != nullptr,
              .has_membership = members != nullptr && (members->can(MemberChange::remove) ||
                                                       members->can(MemberChange::replace)),
              .has_alarms = has_own_alarms(*made),
              .lacks = made->facts().lacks,
              .claims = made->facts().claims};
  if (const auto* versions = dynamic_cast<const HasVersions*>(made.get())) {
    const std::vector<std::string> steps = versions->servers().steps();
    subject_.upgrades = static_cast<int>(steps.size()) - 1;
    if (subject_.upgrades > 0) last_version_ = test_.system + "@" + steps.back();
  }
  subject_.not_durable = why_not_durable(*made);
  expects_promised_ =
      made->promise(true).level == Guaranteed::lost_writes && !made->promise(false).weaker();
  subject_.workloads = workloads_to_try(*made, subject_.left_out);
  std::erase(subject_.workloads, replayed_reads_workload);
  list_faults(subject_, *made);
  list_scenarios();
  keep_possible(campaign_recipes(subject_, subject_.workloads));
  list_recipes(subject_, recipes_);
  choose_bugs(test_.versions.value_or(""));
}

// Those of a default run that is long enough for all.
void CampaignTarget::list_scenarios() try {
  const TestArguments test = command({}, 5, std::chrono::minutes(10), {}).parse();
  const auto system = make_system(test);
  add_scenarios(subject_, resolve(test, *system, PlannedCluster(test), 0));
} catch (const UsageError& e) {
  subject_.left_out.push_back({"scenarios", whole_words(redacted(e.what()), 300)});
}

void CampaignTarget::choose_bugs(const std::string& version) {
  std::erase_if(recipes_, [](const Recipe& recipe) { return !recipe.bug.empty(); });
  std::erase_if(subject_.left_out,
                [](const Untested& gap) { return gap.code.starts_with("published bug:"); });
  subject_.bugs.clear();
  for (const PublishedBug& published : published_bugs()) {
    std::optional<CampaignBug> bug = bug_for_campaign(published, test_, version, subject_);
    if (!bug) continue;
    try {
      Recipe recipe = recipe_of(published, test_);
      bug->obstacle = obstacle_to(recipe);
      if (bug->obstacle.empty()) recipes_.push_back(std::move(recipe));
    } catch (const UsageError& e) { bug->obstacle = whole_words(redacted(e.what()), 300); }
    subject_.bugs.push_back(*std::move(bug));
  }
}

// Drops the sizes at which it cannot run. Returns the reason if none is left.
std::string CampaignTarget::obstacle_to(Recipe& recipe) const {
  const CampaignScratch scratch;
  std::string why;
  std::erase_if(recipe.sizes, [&](int nodes) {
    RunCommand run = command(recipe, nodes, recipe.longest, scratch.path());
    try {
      check_tests(run.set("store", scratch.path()).parse(), 0);
      return false;
    } catch (const UsageError& e) { why = e.what(); } catch (const EnvironmentError& e) {
      why = e.what();
    }
    return true;
  });
  if (!recipe.sizes.empty()) return {};
  return whole_words(redacted(replace_all(why, scratch.path().string() + "/", "")), 300);
}

void CampaignTarget::keep_possible(std::vector<Recipe> recipes) {
  for (Recipe& recipe : recipes) {
    const int given = static_cast<int>(test_.nodes.size());
    // That schedule names its four nodes.
    if (fixed_nodes_ && recipe.sizes == std::vector{4} && given != 4) {
      subject_.left_out.push_back({recipe.name, "it needs 4 nodes"});
      continue;
    }
    if (fixed_nodes_) recipe.sizes = {given};
    const std::string why = obstacle_to(recipe);
    if (!recipe.sizes.empty()) {
      recipes_.push_back(std::move(recipe));
    } else if (recipes_.empty()) {
      throw UsageError(why);  // The first has no faults: without it nothing can run.
    } else {
      subject_.left_out.push_back({recipe.name, why});
    }
  }
}

RunCommand CampaignTarget::command(const Recipe& recipe, int nodes, Nanos load,
                                   const fs::path& folder) const {
  const bool is_bug = !recipe.bug.empty();
  RunCommand run(recipe.upgrades ? test_.asked_system() : last_version_);
  run.add(is_bug ? options_beside(recipe, test_) : RunCommand(test_))
      .add(RunCommand("", recipe.options));
  if (!fixed_nodes_ || (is_bug && has_own_nodes(test_))) run.set("nodes", std::to_string(nodes));
  if (expects_promised_ && !is_bug) run.set("expect", "promised");
  run.set("time-limit", std::to_string(load / std::chrono::seconds(1)));
  if (!recipe.schedule.empty()) {
    const fs::path file = folder / (recipe.name + "-" + std::to_string(nodes) + ".toml");
    write_file_atomically(file, recipe.schedule);
    run.set("schedule", file);
  }
  return run;
}

RunCommand CampaignTarget::search_command() const {
  RunCommand search(last_version_, test_.given);
  return expects_promised_ ? search.set("expect", "promised") : search;
}

void CampaignTarget::prepare(bool quiet) {
  // Its runs would fall back to the simulator, and a dossier says that they were in real time.
  if (lacks_default_lab(test_)) throw EnvironmentError(why_no_sandbox());
  const auto system = make_system(test_);
  need_cluster_for_images(test_, *system);
  if (!quiet) print_fetches_of(*system);
  redacting_errors([&] { system->prepare(cache_dir()); });
  subject_.version = plain(redacted(system->version()));
  build_ = ServerBuild(test_, *system);
  subject_.build = build_.portable_digest();
  if (test_.existing.empty()) programs_ = server_programs(*system, test_.nodes.size());
  for (const Image* image : images_of(*system))
    images_.push_back(
        {"the image " + image->name, image->digest.substr(image->digest.find(':') + 1)});
  subject_.files = hashed_files();
  const std::vector<Untested> avoided = system->untested();
  subject_.left_out.insert(subject_.left_out.begin(), avoided.begin(), avoided.end());
  choose_bugs(subject_.version);
}

std::vector<HashedFile> CampaignTarget::hashed_files() const {
  std::vector<HashedFile> files = images_;
  for (const fs::path& program : programs_) files.push_back({program, file_sha256(program)});
  if (is_toml_system(test_.system)) files.push_back(hashed_description(test_.system));
  return files;
}

void CampaignTarget::need_unchanged() const {
  std::string changed = build_.changed_file();
  const std::vector<HashedFile> now = hashed_files();
  for (std::size_t i = 0; i < now.size(); ++i)
    if (now[i].sha256 != subject_.files[i].sha256) changed = now[i].path;
  if (!changed.empty())
    throw EnvironmentError(
        changed +
        " has changed during the campaign; restore it and resume, or start a new campaign");
}

}  // namespace clew
