#include <algorithm>
#include <cstdio>
#include <map>

#include "harness/campaigns/bugs/published_bug.h"
#include "harness/campaigns/bugs/reproduction.h"
#include "harness/campaigns/bugs/verify_replay.h"
#include "harness/cli/deliver.h"
#include "harness/cli/images.h"
#include "harness/cli/options/quantities.h"
#include "harness/cli/options/run_command.h"
#include "harness/cli/options/whereabouts.h"
#include "harness/cli/simulated/changed_inputs.h"
#include "harness/cli/simulated/exact_replay.h"
#include "harness/cli/subcommand.h"
#include "harness/cli/test_runs.h"
#include "harness/error.h"
#include "harness/io/atomic_file.h"
#include "harness/io/regular_file.h"
#include "harness/store/store.h"
#include "nemesis/executor/journal.h"
#include "reports/results/causes.h"
#include "reports/wording.h"

namespace clew {
namespace {

// What one fault did in each of the runs.
struct Spread {
  std::size_t verified = 0;
  std::map<std::string, std::size_t> roles{};  // "leader", "leader and 1 follower" -> runs
  std::map<std::string, std::size_t> causes{};
  std::vector<Nanos> applied{}, took{};  // Since the start; since it was due.
};

// Who was hit, by what they were then, so that runs with other leaders compare.
std::string roles_of(const FaultRecord& fault) {
  const std::vector<std::string> nodes = nodes_hit(fault.hit);
  if (fault.leader.empty() || nodes.empty()) return std::to_string(nodes.size()) + " nodes";
  const bool leader = std::find(nodes.begin(), nodes.end(), fault.leader) != nodes.end();
  const std::size_t others = nodes.size() - (leader ? 1 : 0);
  std::string text = leader ? "leader" : "";
  if (others > 0)
    text += (leader ? " and " : "") + std::to_string(others) +
            (others == 1 ? " follower" : " followers");
  return text;
}

// Events of different runs compare without what is the run's own: keys and nodes.
std::string cause_of(const FaultRecord& fault) {
  return fault.on.event.empty() ? "the clock" : fault.on.event;
}

Nanos middle(std::vector<Nanos> times) {
  std::sort(times.begin(), times.end());
  return times.empty() ? Nanos{0} : times[times.size() / 2];
}

std::string counts_text(const std::map<std::string, std::size_t>& counts) {
  std::string text;
  for (const auto& [what, count] : counts)
    text += (text.empty() ? "" : ", ") + what + " x" + std::to_string(count);
  return text.empty() ? "-" : text;
}

struct Schedule {
  std::vector<std::string> order{};  // Of the faults' ids.
  std::map<std::string, Spread> spreads{};
};

Schedule spread_of(const std::vector<RunRecord>& runs) {
  Schedule out;
  for (const RunRecord& run : runs) {
    const auto journal = run.folder / "schedule.jsonl";
    if (!std::filesystem::exists(journal)) continue;  // The cluster did not start.
    for (const FaultRecord& fault : read_journal(journal)) {
      const auto [it, fresh] = out.spreads.try_emplace(fault.id);
      if (fresh) out.order.push_back(fault.id);
      if (fault.applied == never) continue;
      Spread& spread = it->second;
      spread.verified += fault.verified ? 1 : 0;
      ++spread.roles[roles_of(fault)];
      ++spread.causes[cause_of(fault)];
      spread.applied.push_back(fault.applied);
      spread.took.push_back(fault.applied - fault.due);
    }
  }
  return out;
}

Value counts_value(const std::map<std::string, std::size_t>& counts) {
  Value::Object object;
  for (const auto& [what, count] : counts)
    object.emplace_back(what, static_cast<std::int64_t>(count));
  return Value::object(std::move(object));
}

Value spread_value(const Schedule& schedule) {
  Value::List faults;
  for (const std::string& id : schedule.order) {
    const Spread& spread = schedule.spreads.at(id);
    Value::List applied, took;
    for (const Nanos time : spread.applied) applied.emplace_back(time.count());
    for (const Nanos time : spread.took) took.emplace_back(time.count());
    faults.push_back(Value::object({{"id", id},
                                    {"proven", static_cast<std::int64_t>(spread.verified)},
                                    {"hit", counts_value(spread.roles)},
                                    {"set_off_by", counts_value(spread.causes)},
                                    {"applied_ns", std::move(applied)},
                                    {"late_by_ns", std::move(took)}}));
  }
  return faults;
}

void print_spread(const Schedule& schedule, std::size_t runs) {
  std::printf("\nHow %zu runs of the same schedule agree\n", runs);
  for (const std::string& id : schedule.order) {
    const Spread& spread = schedule.spreads.at(id);
    std::printf("  %-16s applied %zu, proven %zu; hit: %s; set off by: %s\n", id.c_str(),
                spread.applied.size(), spread.verified, counts_text(spread.roles).c_str(),
                counts_text(spread.causes).c_str());
    if (spread.applied.empty()) continue;
    const auto [first, last] = std::minmax_element(spread.applied.begin(), spread.applied.end());
    std::printf("  %-16s at %s to %s, %s to %s after it was due\n", "",
                format_duration(*first).c_str(), format_duration(*last).c_str(),
                format_duration(middle(spread.took)).c_str(),
                format_duration(*std::max_element(spread.took.begin(), spread.took.end())).c_str());
  }
}

// Of a folder; nothing where they are missing or damaged.
std::optional<Results> results_in(const std::filesystem::path& folder) {
  try {
    return results_from_json(read_regular_file(folder / "results.json"));
  } catch (const UsageError&) { return std::nullopt; }
}

std::string verification_text(const Verification& verification) {
  const int code = verification.exit_code();
  std::string text = (code == 0 ? "✓ " : code == 1 ? "✗ " : "? ") + verification.sentence() + "\n";
  if (verification.failure && !verification.failure->folder.empty())
    text += "  run  " + plain(verification.failure->folder.string(), 2000) + "\n";
  return text;
}

// Behind the results of the runs: whether it came back, and how the runs agree. As JSON one line,
// {"schema":"clew.replay/1","runs":3,"reproduced":true,...,"faults":[...]}
void print_outcome(const Replays& replays, const Schedule& schedule, const std::string& trace,
                   const ChangedInputs& changed, const std::optional<Verification>& verification,
                   bool json) {
  const std::size_t runs = replays.runs.size();
  if (!json) {
    const std::string text =
        verification ? verification_text(*verification) : reproduction_text(replays);
    std::printf("\n%s", for_terminal(text).c_str());
    if (!trace.empty() && !verification) std::printf("trace: %s\n", plain(trace, 2000).c_str());
    if (runs > 1 && trace.empty()) print_spread(schedule, runs);
    return;
  }
  Value::Object document{{"schema", "clew.replay/1"}, {"runs", static_cast<std::int64_t>(runs)}};
  for (auto& member : reproduction_members(replays)) document.push_back(std::move(member));
  if (!trace.empty()) {
    document.emplace_back("trace", trace);
    document.emplace_back("changed", changed_inputs_value(changed));
  }
  if (verification) document.emplace_back("verification", verification->to_value());
  document.emplace_back("faults", spread_value(schedule));
  std::printf("%s\n", to_json(Value::object(std::move(document))).c_str());
}

class ReplayCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "replay";
  static constexpr std::string_view summary =
      "repeat a run; if the servers have changed, find out whether its bug is fixed";
  static constexpr int rank = 5;

  void declare(OptionSet& options) override {
    options.add("run", &run_, "RUN", "a run's folder, or latest").required();
    options.add_store(store_);
    options
        .add("--test-count", &count_, "COUNT",
             "the number of replays. For a simulated run, the first uses the original seed and the "
             "rest use other seeds")
        .between(1, 100'000);
    options
        .add("--stop-at", &stop_at_, "DURATION",
             "stop a simulated run at this time, and keep each server's data and a core file")
        .excludes("--test-count");
    verify_.declare(options);
    whereabouts_.declare(options);
    options.add_report_size();
    options.add_progress();
  }

  void understand(const OptionSet& /*options*/) override { (void)verify_.budget(); }

  int run(const Invocation& call) override {
    const RunDir dir = RunDir::open(store_, run_);
    RunInfo info = read_run_info(dir.path());
    TestArguments again = arguments_here(info, dir.path(), whereabouts_, call.voice);
    (again.simulated ? repeat_simulated_run : repeat_run)(again, info, dir.path());
    ChangedInputs changed = changed_inputs(again, dir.path(), call.voice);
    if (const std::vector<std::string> images = images_in(info.environment); !images.empty())
      for (std::string& change : changed_images(images, *prepared_system(again, call.voice)))
        changed.servers.insert(changed.servers.begin(), std::move(change));
    print_changed_inputs(changed, call.voice);
    if (!stop_at_.empty())
      return replay_until(again, dir.path(), need_duration("--stop-at", stop_at_), call.voice);
    again.test_count = count_;
    again.store = store_;
    if (again.simulated && again.is_given("schedule"))  // For printing: the first file may be gone.
      again.given = RunCommand(again).set("schedule", again.schedule).stored_options();
    Replays replays{.recorded = results_in(dir.path())};
    const std::vector<RunRecord> runs = run_tests(again, call.voice, info.argv);
    for (const RunRecord& each : runs) replays.runs.push_back(results_in(each.folder));
    // The replay is now `latest`, and must be as good for verifying a fix.
    for (std::size_t i = 0; replays.recorded && i < runs.size(); ++i)
      if (replays.runs[i] && std::filesystem::exists(dir.file(bug_file_name)) &&
          fail_alike(*replays.recorded, *replays.runs[i]))
        write_file_atomically(runs[i].folder / bug_file_name,
                              read_regular_file(dir.file(bug_file_name)));
    const std::string trace = compare_replay(dir.path(), runs.front());
    replays.is_simulated = again.simulated;
    replays.first_is_identical = trace == identical_trace;
    const int worst = worst_exit_code(runs);
    const bool has_same_servers = again.simulated && changed.servers.empty();
    std::optional<Verification> verification;
    // Several replays that all pass must not look like a fix either.
    if (replays.recorded && (count_ == 1 ? worst <= 2 : worst == 0) &&
        !(has_same_servers && (replays.first_is_identical || worst == 1)))
      verification = verify_replay(
          {dir.path(), info, *replays.recorded, again, runs.front(), has_same_servers}, verify_,
          call.voice);
    print_outcome(replays, spread_of(runs), trace, changed, verification, call.voice.json);
    return verification ? verification->exit_code() : worst;
  }

 private:
  std::string run_{}, stop_at_{}, store_ = "store";
  Whereabouts whereabouts_{};
  VerifyOptions verify_{};
  int count_ = 1;
};

const Register<Subcommand, ReplayCommand> replay_registered;

}  // namespace
}  // namespace clew
