#include "harness/checks/check.h"
#include "harness/cli/options/chosen_plugins.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/options/existing_system.h"
#include "harness/cli/options/isolation_option.h"
#include "harness/cli/options/limit_options.h"
#include "harness/cli/options/quantities.h"
#include "harness/cli/options/tested_options.h"
#include "harness/cli/remote_access.h"
#include "harness/cli/shell.h"
#include "harness/cli/simulated/lab_fallback.h"
#include "harness/cli/simulated/simulated_options.h"
#include "harness/cli/subcommand.h"
#include "harness/cli/test_runs.h"
#include "harness/roles.h"
#include "harness/run/server_settings.h"
#include "reports/results/gates.h"
#include "workloads/fit.h"

namespace clew {
namespace {

// It is its arguments, so that parse_test() can take them from it.
class TestCommand final : public Subcommand, public TestArguments {
 public:
  static constexpr std::string_view name = "test";
  static constexpr std::string_view summary =
      "run a workload against a real cluster, inject faults, check the history and report";
  static constexpr int rank = 1;

  // Runs are compared by their options in this order: add new ones at the end of the list.
  void declare(OptionSet& options) override {
    options
        .add("system", &system, "SYSTEM",
             "the system under test: a name from clew list systems, a version such as etcd@3.5.16, "
             "or a TOML file")
        .required();
    options.add("--nodes", &nodes_, "NODES",
                "the number of nodes, or n1,n2,n3; with --cluster ssh the machines, such as "
                "a.example,root@10.0.0.3:2222");
    options.add("--nodes-file", &nodes_file_, "FILE", "a file with one node per line");
    add_ssh_options(options, ssh);
    options.group();
    options.flag(
        "--existing", attach,
        "test a running cluster at --nodes a.example,10.0.0.8:4000; nothing is started or wiped");
    options.add("--concurrency", &concurrency_, "COUNT",
                "the number of clients; 3n is three per node. The default load has "
                "more, for etcd up to 21n: see --print-config");
    options.add("--time-limit", &time_limit_, "DURATION",
                "how long the load runs, such as 60, 90s or 10m");
    options.add("-r,--rate", &rate_, "NUMBER",
                "total operations per second; 0: no limit. The default load has more, "
                "for etcd 3500, and calibration may lower it");
    options.add(
        "-w,--workload", &workload, "WORKLOAD",
        "see clew list workloads. With the default faults and mode, the default is register "
        "--operations all; -w register alone has only reads, writes and CAS");
    options.group("Faults");
    options.add("--nemesis", &nemesis, "FAULTS",
                "the faults, such as partition,kill:leader,packet:delay; or all, swarm (a random "
                "subset) or none");
    options.add("--nemesis-interval", &nemesis_interval_, "DURATION",
                "mean time between two faults of one kind");
    options
        .add("--schedule", &schedule, "FILE",
             "a TOML file with the faults; see docs/reference/schedules.md")
        .excludes("--nemesis");
    options.flag("--dry-run", dry_run_, "print the fault schedule and start no server");
    options.group();
    options.add("--seed", &seed_, "NUMBER",
                "the seed of workload, faults and server settings; random and printed by default");
    options.add("--test-count", &test_count, "COUNT", "the number of runs, each with its own seed")
        .between(1, 100'000);
    options.add("--op-timeout", &op_timeout_, "DURATION",
                "client timeout; an operation without a response by then has an unknown outcome");
    options.add("--data", &data, "PLACE", "where nodes keep their data").one_of({"tmpfs", "disk"});
    options
        .add("--server-settings", &server_settings, "WHICH",
             "drawn: randomize some server settings from the seed (off with --schedule; --node-arg "
             "wins). default: do not randomize")
        .one_of({"drawn", "default"});
    options.add("--initial-settings", &initial_settings_, "SETTINGS",
                "start the servers with these settings, as a run prints them. Restarts randomize "
                "some, unless --server-settings is default");
    for (const auto& [checker, option] : check_options())
      options.add(("--" + checker).c_str(), &(checks[checker] = "auto"), "WHEN", option.help)
          .one_of({"auto", "on", "off"});
    options
        .add("--disk-model", &disk_model, "MODEL",
             "which fsync saves a create, rename or unlink on the faulty disks. ext4: that of any "
             "file. posix: only that of its folder")
        .one_of({"ext4", "posix"});
    options.add("--bursts", &bursts_, "DURATION",
                "after a fault, a heal or an election each client sends two requests at once, at "
                "most this often; default: none, or 2s with the simulator's default load");
    options.flag("--rounds", in_rounds,
                 "start each round of --schedule as soon as the cluster has recovered from the "
                 "last, and end the load after them");
    options.add("--latency", &latency_, "DURATION",
                "in the simulator, a message between nodes takes one to two times this; default: "
                "50 to 500 us, by the seed");
    options.add("--fsync-time", &fsync_time_, "DURATION",
                "likewise for an fsync; default: 0.1 to 1 ms, by the seed");
    options.flag("--start-faults", has_start_faults,
                 "in the simulator, a node crashes or is cut off while the cluster first forms");
    options.flag("--true-timers", has_true_timers,
                 "in the simulator, sleeps end as punctually as on Linux, which is slower; "
                 "default: coarse timers for most seeds");
    options.flag(
        "--vary-triggers", varies_triggers,
        "randomize the counts and delays of the events that the faults of --schedule wait for");
    options.add_store(store);
    options.add("--name", &(TestArguments::name), "NAME",
                "the job's folder in the store; default: SYSTEM-WORKLOAD");
    options.group("Verdict");
    options
        .add("--gate", &gates, "GATE",
             "exit with 3 unless this holds: recovery<10s, outage<5s, p99<100ms, quorum")
        .repeated();
    options
        .add("--expect", &expect, "PROMISE",
             "check linearizability, or the consistency model that the system promises in this "
             "mode; see clew list systems")
        .one_of({"linearizable", "promised"});
    options.add("--isolation", &isolation, "LEVEL",
                "check list-append and rw-register against this level, such as "
                "snapshot-isolation; default: the mode's own with --expect promised, else "
                "strict-serializable");
    options.add("--known-issues", &known_issues_file, "FILE",
                "waive the findings that the [[known_issue]] tables of this TOML file name");
    options.flag("--fail-fast", fail_fast,
                 "stop at the first violation, freeze the cluster and keep its logs and data");
    options.flag(
        "--capture", capture,
        "on a violation, write the last 10 s of the lab's traffic to nodes/capture.pcapng");
    options
        .add("--max-log-mb", &max_log_mb, "NUMBER",
             "size of a server's log in megabytes above which its middle is removed, except the "
             "lines that checks need; 0: no limit")
        .between(0, 1'000'000);
    limits_.declare(options);
    add_access_options(options, access);
    keep.declare(options,
                 "after each run, compress the job's older runs and delete those beyond a count, "
                 "an age or a size, as clew prune does: 20, 30d, 5GB, or all to delete none");
    add_notify(options, notify);
    options.add_report_size();
    options.add_progress();
    options.footer(
        "Systems and workloads have their own options: see clew test SYSTEM -w WORKLOAD --help.");
  }

  void understand(const OptionSet& options) override {
    over_ssh = ssh.is_used();
    simulated = ssh.cluster == "sim";
    if (simulated) need_simulated_options(*this);
    if (over_ssh) {
      (void)remote_access(ssh);
      nodes = understand_ssh(ssh, nodes_, nodes_file_, options);
    } else {
      need_no_ssh_options(options);
      if (!attach) nodes = parse_nodes(nodes_, nodes_file_);
    }
    if (capture && (over_ssh || attach))
      throw UsageError(
          "--capture records the traffic of clew's own lab; use tcpdump on other machines");
    const SystemWord word = read_system(system);
    system = word.name;
    versions = word.versions;
    system_options = options.plugins.of(system_owner(system));
    leave_alone_what_runs(*this, nodes_, options);
    check_access_options(*this);
    fit_nodes_to_system(*this, options);
    time_limit = need_duration("--time-limit", time_limit_);
    if (options.given("--rate")) rate = need_rate("--rate", rate_);
    if (!bursts_.empty()) burst_gap = need_duration("--bursts", bursts_);
    if (in_rounds && schedule.empty()) throw UsageError("--rounds needs a --schedule");
    if (varies_triggers && schedule.empty()) throw UsageError("--vary-triggers needs a --schedule");
    if (has_true_timers && !simulated) throw UsageError("--true-timers needs --cluster sim");
    if (has_start_faults && !simulated) throw UsageError("--start-faults needs --cluster sim");
    latency = simulated_time("--latency", latency_);
    fsync_time = simulated_time("--fsync-time", fsync_time_);
    nemesis_interval = need_duration("--nemesis-interval", nemesis_interval_);
    op_timeout = need_duration("--op-timeout", op_timeout_);
    if (!seed_.empty()) seed = need_seed("--seed", seed_);
    (void)parse_gates(gates);
    (void)keep.retention();
    check = limits_.limits();
    if (const std::string& job = TestArguments::name;
        job.find('/') != job.npos || job == "." || job == "..")
      throw UsageError("--name: '" + job + "' must be a plain folder name");
    workload_options = options.plugins.of(workload_owner(workload));
    rows = options.rows();
    if (!options.given("--nodes") && !options.given("--nodes-file"))  // The system may fix them.
      rows = with_defaults_of({.defaults = {{"nodes", std::to_string(nodes.size())}}}, rows);
    given = words_of(rows);
    if (simulated) use_stock_timers(*this);
    const auto made = make_system(*this);
    if (options.given("--concurrency"))
      concurrency = parse_concurrency(
          concurrency_, static_cast<int>(count_client_nodes(made->facts().roles, nodes.size())));
    if (!initial_settings_.empty()) recorded_settings = parse_settings(initial_settings_, *made);
    if (fail_fast && expect == "promised" && made->promise(true).weaker())
      throw UsageError("--fail-fast ends a run at the first violation of linearizability, and " +
                       system + " does not promise that here; leave out --fail-fast or --expect");
    check_isolation_option(isolation, workload);
    if (has_isolation_level(workload))
      workload_options = with_isolation(
          workload_options, chosen_isolation(isolation, expect == "promised", made->promise(true)));
    need_fit(system, *made, workload, *make_workload(workload, workload_options));
  }

  std::string resolve_defaults(std::vector<OptionRow>& shown) const override {
    const auto made = make_system(*this);
    RunSpec spec = resolve_settings(*this, *made, seed.value_or(0));
    std::string settings =
        spec.server_settings.empty() ? "" : " " + shell_command(spec.server_settings);
    if (!seed) {  // Show what a seed may choose.
      settings.clear();
      for (const ServerSetting& setting : randomized_settings(*made, *this)) {
        settings += "\n#   " + setting.name + ": " + alternatives(setting);
        if (!setting.option.empty()) spec.defaults[setting.option] = alternatives(setting);
      }
    }
    shown = with_defaults_of(spec, rows);
    return settings.empty() ? "" : "# Server settings, randomized by --seed:" + settings + "\n";
  }

  int run(const Invocation& call) override {
    if (dry_run_) return print_dry_run(*this, call.words), 0;
    std::vector<std::string> words = call.words;
    const TestArguments test =
        lacks_default_lab(*this) ? in_place_of_lab(words) : static_cast<TestArguments&>(*this);
    return worst_exit_code(run_tests(test, call.voice, words));
  }

 private:
  Nanos simulated_time(const std::string& option, const std::string& text) const {
    if (text.empty()) return {};
    if (!simulated) throw UsageError(option + " needs --cluster sim");
    const Nanos time = need_duration(option, text);
    if (time > std::chrono::seconds(1)) throw UsageError(option + ": must be at most 1s");
    return time;
  }

  static std::string alternatives(const ServerSetting& setting) {
    std::string text;
    for (auto it = setting.values.begin(); it != setting.values.end(); ++it)
      if (std::find(setting.values.begin(), it, *it) == it)
        text += (text.empty() ? "" : " or ") + (it->empty() ? "unset" : *it + setting.unit);
    return text;
  }

  // Converted after parsing, so that each has one clear error.
  std::string nodes_ = "5", nodes_file_{}, time_limit_ = "60", nemesis_interval_ = "5s",
              op_timeout_ = "2s", seed_{}, initial_settings_{}, latency_, fsync_time_, bursts_{};
  std::string concurrency_ = std::to_string(usual_clients_per_node) + "n";
  std::string rate_ = std::to_string(usual_rate);
  bool dry_run_ = false;
  LimitOptions limits_{};
};

const Register<Subcommand, TestCommand> test_registered;

}  // namespace
}  // namespace clew
