#include "harness/campaigns/certify/campaign.h"

#include <sys/utsname.h>

#include <algorithm>
#include <cstdio>
#include <thread>

#include "harness/analysis/assemble.h"
#include "harness/campaigns/batch/batch_folder.h"
#include "harness/campaigns/bugs/collection.h"
#include "harness/campaigns/certify/campaign_folder.h"
#include "harness/campaigns/certify/certificates.h"
#include "harness/campaigns/certify/claims.h"
#include "harness/campaigns/certify/loaded_code.h"
#include "harness/campaigns/certify/planner.h"
#include "harness/campaigns/certify/simulated_search.h"
#include "harness/campaigns/certify/subject.h"
#include "harness/campaigns/launcher/launcher.h"
#include "harness/cli/deliver.h"
#include "harness/cli/error_exit.h"
#include "harness/cli/run_loop.h"
#include "harness/cli/shell.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/regular_file.h"
#include "harness/rng.h"
#include "harness/util/cpu_model.h"
#include "harness/util/exit_codes.h"
#include "harness/util/program_name.h"
#include "harness/util/text.h"
#include "reports/wording.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t seed_range = 1'000'000'000'000;  // Short enough to type.
constexpr int most_errors_in_a_row = 3;
// Far beyond the waits of a run whose cluster has died.
constexpr Nanos longest_overrun = std::chrono::minutes(15);
constexpr Nanos time_to_check = std::chrono::seconds(10);

std::string this_machine() {
  utsname name{};
  ::uname(&name);
  return plain(std::string(name.nodename) + ", " + name.sysname + " " + name.release + " " +
               name.machine + ", " + std::to_string(std::thread::hardware_concurrency()) + " x " +
               cpu_model());
}

// A new journal, but for its subject.
CampaignJournal journal_for(const CampaignArguments& arguments) {
  CampaignJournal journal{.batch = arguments.shards.batch,
                          .started = utc_stamp(std::chrono::system_clock::now()),
                          .machine = this_machine(),
                          .budget = arguments.budget,
                          .waivers = arguments.waivers};
  const ShardNumber shard = parse_shard(arguments.shards.shard);
  if (shard.count > most_campaign_shards)
    throw UsageError("--shard: a campaign has at most " + grouped(most_campaign_shards) +
                     " shards");
  journal.shard = static_cast<int>(shard.index);
  journal.shards = static_cast<int>(shard.count);
  if (journal.batch.empty()) journal.batch = "certify-" + journal.started;
  journal.seed = arguments.seed.value_or(Rng::stream(0, journal.batch).next() % seed_range);
  return journal;
}

class Campaign {
 public:
  Campaign(const CampaignArguments& arguments, const Voice& voice)
      : voice_(voice),
        simulate_(arguments.simulate),
        shard_{.journal = journal_for(arguments)},
        target_(arguments.system, arguments.options),
        campaign_(campaign_path(arguments.store, journal().batch)),
        folder_(campaign_ / journal().folder()) {
    (void)verifier_program();
    target_.prepare(voice.quiet);
    journal().subject = target_.subject();
    for (const std::string& name : arguments.matrices) list_failures_of(arguments.store, name);
    need_own_folder();
    lock_ = lock_shard(folder_);
    if (fs::exists(folder_ / campaign_journal_file)) resume(arguments.seed.has_value());
    end_ = began_ + journal().budget - spent_before_;
    // The last run may be late, but the campaign ends within a twentieth of its budget.
    hard_end_ = end_ + std::max<Nanos>(journal().budget / 40, time_to_check);
    fs::create_directories(folder_ / "schedules");
    mark_as_batch(campaign_, journal().batch);
    // A dossier of an earlier state must not outlive a kill.
    for (const char* name : {dossier_json_file, dossier_page_file, checksums_file})
      fs::remove(campaign_ / name);
    save();
  }

  int all() {
    RunLoop loop(end_);
    stop_ = loop.stop();
    say("campaign " + journal().batch + ", " + format_duration(left(end_)) + " to go, in " +
        folder_.string());
    int code = 0;
    try {
      settle_lost_run();
      for (const fs::path& run : of_matrices_) take_in(run, {.recipe = matrix_recipe});
      loop.run({}, [this] { return next_turn(); });
    } catch (const std::exception&) { code = report_error(); }
    save();
    if (!journal().finished)
      std::fprintf(stderr, "clew: to resume, repeat the command with --batch %s\n",
                   journal().batch.c_str());
    code = worse_exit_code(code, loop.interrupt());
    return worse_exit_code(
        code, journal().shards == 1 ? publish_dossier(campaign_, voice_.json) : report_shard());
  }

 private:
  CampaignJournal& journal() { return shard_.journal; }

  void say(const std::string& text) const {
    if (!voice_.quiet) std::fprintf(stderr, "clew: %s\n", for_terminal(text).c_str());
  }

  void save() {
    journal().spent = spent_before_ + (Clock::now() - began_);
    write_file_atomically(folder_ / campaign_journal_file, campaign_journal_json(journal()));
  }

  void need_own_folder() {
    std::error_code error;
    const std::string suffix = "-of-" + std::to_string(journal().shards);
    for (const fs::directory_entry& entry : fs::directory_iterator(campaign_, error))
      if (fs::exists(entry.path() / "shard.json", error) ||
          (fs::exists(entry.path() / campaign_journal_file, error) &&
           !entry.path().string().ends_with(suffix)))
        throw UsageError("--batch " + journal().batch +
                         ": it is a matrix, or has another number of shards; choose another name");
  }

  void resume(bool has_seed) {
    CampaignJournal earlier = read_campaign_journal(folder_);
    earlier.subject.edition = dossier_edition;  // Its runs are evidence under today's rules too.
    std::string difference = subject_difference(earlier.subject, journal().subject);
    // Servers that could be simulated before, and no longer can, are hardly the same.
    if (!earlier.subject.build.empty() && journal().subject.build.empty())
      difference = "build of the servers";
    if (has_seed && earlier.seed != journal().seed) difference = "seed";
    if (!difference.empty())
      throw UsageError("--batch " + journal().batch + ": it had another " + difference +
                       " before; choose another name");
    if (earlier.machine.find(journal().machine) == std::string::npos)
      earlier.machine += "; " + journal().machine;
    earlier.subject = journal().subject;
    earlier.waivers = journal().waivers;
    earlier.budget = journal().budget;
    earlier.budget_needed = {};
    earlier.finished = false;
    spent_before_ = earlier.spent;
    shard_ = read_campaign_shard(folder_, std::move(earlier));
  }

  void settle_lost_run() {
    if (journal().runs.empty() || journal().runs.back().ended) return;
    journal().runs.back().trouble = "it was lost when the campaign was killed";
    settle();
  }

  // Only its violations are taken in, since a matrix chooses its own faults and lengths.
  void list_failures_of(const fs::path& store, const std::string& name) {
    const std::vector<StoredShard> shards = find_shards({store}, name);
    if (shards.front().kind != BatchKind::matrix)
      throw UsageError("--matrix " + name + ": that batch is no matrix");
    const std::string& build = journal().subject.build;
    const std::vector<BatchRun> runs = collected_batch(shards).runs;
    const auto is_of_build = [&](const BatchRun& it) {
      return !build.empty() && it.stamp.build == build;
    };
    if (std::ranges::none_of(runs, is_of_build))
      throw UsageError("--matrix " + name +
                       ": none of its runs is known to be of this build with these options; run "
                       "that matrix again");
    for (const BatchRun& run : runs)
      if (is_of_build(run) && run.exit_code == exit_violation && journal().shard == 1) {
        if (!run.results) throw UsageError("--matrix " + name + ": " + run.message);
        of_matrices_.push_back(run.folder);
      }
  }

  // A violation that was found elsewhere becomes a run of the campaign, once. `from` may be empty.
  void take_in(const fs::path& from, JournalRun entry) {
    const RunRecord found = finished_run(exit_violation, from);
    if (found.results) {
      entry.nodes = static_cast<int>(found.results->nodes.size());
      entry.seed = found.results->seed;
      entry.load = found.results->time_limit;
    }
    for (const JournalRun& run : journal().runs)
      if (!from.empty() && run.recipe == entry.recipe && run.seed == entry.seed &&
          folder_of_run(folder_, run).filename() == from.filename())
        return;
    entry.number = static_cast<int>(journal().runs.size()) + 1;
    entry.exit_code = exit_violation;
    journal().runs.push_back(entry);
    shard_.runs.emplace_back();
    save();
    if (found.results) {
      fs::create_directories(folder_ / entry.folder());
      fs::copy(from, folder_ / entry.folder() / from.filename(), fs::copy_options::recursive);
    }
    settle();
  }

  std::optional<RunLoop::Turn> next_turn() {
    const CampaignStep step = plan_step(target_.recipes(), shard_, left(end_));
    if (const Nanos time = time_to_simulate(); time > Nanos{0}) return simulate(time);
    if (step.minimize > 0) return minimize_run(step);
    if (step.recipe != nullptr) return play(step);
    save();
    journal().finished = true;
    journal().budget_needed = budget_needed(target_.recipes(), shard_);
    return std::nullopt;
  }

  // By default it takes no time that a claim needs.
  Nanos time_to_simulate() {
    constexpr Nanos shortest_search = std::chrono::seconds(30);
    if (!journal().simulated.empty()) return {};
    if (simulate_) return std::min(*simulate_, left(end_));
    const Nanos time = std::min(journal().budget / 5, left(end_));
    const bool lacks_evidence = std::ranges::any_of(
        assess_claims({&shard_, 1}),
        [](const DossierClaim& claim) { return claim.status == ClaimStatus::not_tested; });
    return time < shortest_search || lacks_evidence ? Nanos{0} : time;
  }

  // Each finding becomes a run of the campaign.
  RunLoop::Turn simulate(Nanos time) {
    say("searching in the simulator for " + format_duration(time));
    const std::uint64_t seed =
        Rng::stream(journal().seed, "search " + journal().folder()).next() % seed_range;
    const auto search = std::make_shared<SimulatedSearch>();
    return {[=, this] {
              *search = search_in_simulator(target_.search_command(), time, seed,
                                            folder_ / "search", stop_);
              return RunRecord{};
            },
            [=, this](const RunRecord& /*none*/) {
              for (const ExploredFinding& finding : search->findings)
                take_in(finding.folder,
                        {.recipe = simulated_recipe,
                         .minimized = "by the search, to " + counted(finding.faults, "fault")});
              if (!stop_.stop_requested()) journal().simulated = search->summary;
              save();
              say(search->summary);
            }};
  }

  RunLoop::Turn play(const CampaignStep& step) {
    const int number = static_cast<int>(journal().runs.size()) + 1;
    const std::string id = journal().run_id(number);
    JournalRun& run = journal().runs.emplace_back(
        JournalRun{.number = number,
                   .recipe = step.recipe->name,
                   .nodes = step.nodes,
                   .seed = Rng::stream(journal().seed, "run " + id).next() % seed_range,
                   .load = step.time});
    shard_.runs.emplace_back();
    save();
    say("run " + id + ": " + run.recipe + ", " + std::to_string(run.nodes) + " nodes, " +
        format_duration(run.load) + " (" + step.why + "); " + format_duration(left(end_)) +
        " left");
    RunCommand command = target_.command(*step.recipe, run.nodes, run.load, folder_ / "schedules");
    if (!step.scenarios.empty())
      command.set("nemesis", "scenario:" + join(step.scenarios, ",scenario:"));
    command.set("seed", std::to_string(run.seed)).set("ci", "none");
    command.set("store", folder_ / "runs").set("name", fs::path(run.folder()).filename());
    const ChildCommand child{.words = command.arguments({"test"}),
                             .store = folder_ / "runs",
                             .start_limit = longest_overrun,
                             .limit = run.load + longest_overrun,
                             .deadline = hard_end_,
                             .lists_code = true};
    return {[=, this] { return launch_clew(child, stop_); },
            std::bind_front(&Campaign::learn, this, Clock::now())};
  }

  void learn(Deadline start, const RunRecord& child) {
    JournalRun& run = journal().runs.back();
    target_.need_unchanged();
    add_loaded_code(journal(), child);
    run.exit_code = child.was_killed ? JournalRun::lost : child.exit_code;
    if (child.was_cut_short) {
      run.trouble = stop_.stop_requested() ? "it was interrupted"
                                           : "it was stopped " + format_duration(child.took) +
                                                 " after its start; the cluster may have hung";
    } else if (run.exit_code < 0 || run.exit_code > exit_gate_failed) {
      run.trouble = child.message;
    }
    settle(start);
    errors_ = run.exit_code == exit_environment || run.exit_code >= exit_usage ? errors_ + 1 : 0;
    if (errors_ == most_errors_in_a_row)
      throw EnvironmentError(std::to_string(errors_) + " runs in a row failed: " + run.trouble);
  }

  // Ends the last run in the journal, with its certificate and its digest.
  void settle(std::optional<Deadline> start = {}) {
    JournalRun& run = journal().runs.back();
    const fs::path files = folder_of_run(folder_, run);
    fs::remove(folder_ / "runs" / "latest");
    fs::remove(folder_ / run.folder() / "latest");
    if (!files.empty() && fs::exists(files / "history.jsonl")) {
      const auto deadline = [&] { return std::max(hard_end_, Clock::now() + time_to_check); };
      // What a run recorded before it died may hold a violation.
      if (!fs::exists(files / "results.json"))
        launch_clew({.words = {"check", files.string()}, .deadline = deadline()}, {});
      if (!stop_.stop_requested() && Clock::now() < std::max(hard_end_, began_ + time_to_check))
        add_certificate(files, deadline(), stop_);
      run.verifier = verify_certificate(files, deadline());
    }
    run.digest = digest_of_run(files);
    run.ended = true;
    if (start && !stop_.stop_requested()) run.took = Clock::now() - *start;
    save();
    shard_.runs.back() = read_campaign_run(folder_, journal(), run);
    const DossierRun& row = shard_.runs.back().row;
    say("run " + row.id + ": " + status_words(to_string(row.status)) + ", " +
        counted(row.operations, "operation") + (row.detail.empty() ? "" : "; " + row.detail));
  }

  RunLoop::Turn minimize_run(const CampaignStep& step) {
    JournalRun& run = journal().runs.at(static_cast<std::size_t>(step.minimize - 1));
    const std::string id = journal().run_id(run.number);
    say("minimizing run " + id + " for at most " + format_duration(step.time) + "; " +
        format_duration(left(end_)) + " left");
    const ChildCommand child{
        .words = {"minimize", folder_of_run(folder_, run).string(), "--json",
                  "--budget=" + std::to_string(step.time / std::chrono::seconds(1)),
                  "--output=" + (folder_ / run.minimized_schedule()).string()},
        .deadline = hard_end_};
    return {[=, this] { return launch_clew(child, stop_); },
            std::bind_front(&Campaign::learn_minimized, this, std::ref(run))};
  }

  void learn_minimized(JournalRun& run, const RunRecord& child) {
    if (stop_.stop_requested()) return;
    run.minimized = child.exit_code == 0 ? parse_json(child.output).find("summary")->as_text()
                    : child.exit_code == exit_unknown ? "the failure did not come back"
                                                      : "no result: " + child.message;
    save();
    say("minimizing run " + journal().run_id(run.number) + ": " + run.minimized);
  }

  // One of several shards is judged as if it were alone, and writes no dossier.
  int report_shard() {
    Dossier part{.system = journal().subject.system,
                 .version = journal().subject.version,
                 .claims = assess_claims({&shard_, 1}),
                 .failures = group_failures({&shard_, 1})};
    mark_untestable_claims(part.claims, {&shard_, 1});
    for (const RunSummary& run : shard_.runs) part.runs.push_back(run.row);
    const int code = worse_exit_code(part.exit_code(), journal().finished ? 0 : 2);
    const std::string collect =
        shell_command({std::string(program_name()), "collect", "--batch=" + journal().batch});
    const std::string text =
        voice_.json
            ? to_json(Value::object({{"schema", "clew.campaign-shard/1"},
                                     {"folder", folder_.string()},
                                     {"finished", journal().finished},
                                     {"exit", code},
                                     {"collect", collect}}))
            : "Shard " + journal().folder() + (journal().finished ? "" : ", unfinished,") +
                  " alone: " + dossier_text(part) + "for the dossier of all shards: " + collect;
    std::printf("%s\n", (voice_.json ? text : for_terminal(text)).c_str());
    return code;
  }

  const Deadline began_ = Clock::now();  // First: fetching the servers is part of the budget.
  const Voice& voice_;
  const std::optional<Nanos> simulate_;
  CampaignShard shard_;
  CampaignTarget target_;
  const fs::path campaign_, folder_;
  std::vector<fs::path> of_matrices_{};
  Fd lock_{};
  Nanos spent_before_{};
  Deadline end_{}, hard_end_{};
  std::stop_token stop_{};
  int errors_ = 0;  // In a row.
};

}  // namespace

Waiver parse_waiver(const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos ||
      text.find_first_not_of(' ', equals + 1) == std::string::npos)
    throw UsageError("--waive " + plain(text) +
                     ": write a published bug or a fingerprint, then = and the reason");
  Waiver waiver{.what = text.substr(0, equals), .reason = plain(text.substr(equals + 1), 500)};
  try {
    if (waiver.what.find(':') == std::string::npos && claim_definition(waiver.what) == nullptr)
      (void)published_bug_text(waiver.what);
  } catch (const UsageError& e) { throw UsageError(std::string("--waive: ") + e.what()); }
  return waiver;
}

int run_campaign(const CampaignArguments& arguments, const Voice& voice) {
  return Campaign(arguments, voice).all();
}

void print_campaign_plan(const CampaignArguments& arguments, bool as_json) {
  (void)journal_for(arguments);
  const CampaignTarget target(arguments.system, arguments.options);
  Value::List recipes, left_out;
  std::string text;
  for (const Recipe& recipe : target.recipes()) {
    std::vector<std::string> sizes;
    for (const int nodes : std::set(recipe.sizes.begin(), recipe.sizes.end()))
      sizes.push_back(std::to_string(nodes));
    std::string what = recipe.schedule.empty() ? shell_command(recipe.options) : "a schedule";
    if (recipe.name == scenarios_recipe)
      what = "those of " + counted(target.subject().scenarios.size(), "scenario") +
             " that a claim still needs";
    text += recipe.name + ": " + join(sizes, ", ") + " nodes, up to " +
            format_duration(recipe.longest) + (what.empty() ? "" : ", " + what) + "\n";
    recipes.emplace_back(recipe.name);
  }
  std::vector<Untested> gaps = target.subject().left_out;
  for (const CampaignBug& bug : target.subject().bugs) {
    if (!bug.obstacle.empty()) gaps.push_back({bug.recipe(), bug.obstacle});
    if (!bug.certain && bug.obstacle.empty())
      text += "# " + bug.recipe() + " runs only if the server's version has it\n";
  }
  for (const Untested& gap : gaps) {
    text += "# left out: " + gap.what + ": " + gap.why + "\n";
    left_out.push_back(Value::object({{"what", gap.what}, {"why", gap.why}}));
  }
  if (as_json)
    text = to_json(Value::object({{"schema", "clew.campaign-plan/1"},
                                  {"recipes", std::move(recipes)},
                                  {"left_out", std::move(left_out)}})) +
           "\n";
  std::fputs(text.c_str(), stdout);
}

}  // namespace clew
