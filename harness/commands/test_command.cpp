#include "harness/checks/check.h"
#include "harness/cli/batched_tests.h"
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
      "run a workload against a cluster, inject faults, check the history and write a report";
  static constexpr int rank = 1;

  // Runs are compared by their options in this order: add new ones at the end of the list.
  void declare(OptionSet& options) override {
    options
        .add("system", &system, "SYSTEM",
             "the system under test: a name from clew list systems, a version such as etcd@3.5.16, "
             "or a TOML file")
        .required();
    options.add(
        "--nodes", &nodes_, "NODES",
        "the number of nodes, or their names, such as n1,n2,n3. With --cluster ssh, the machines, "
        "such as a.example,root@10.0.0.3:2222; default: 5, unless the system has its own number");
    options.add("--nodes-file", &nodes_file_, "FILE",
                "read the value of --nodes from this file, which has one node per line");
    add_ssh_options(options, ssh);
    options.group();
    options.flag("--existing", attach,
                 "test a cluster that is already running, at the addresses in --nodes, such as "
                 "a.example,10.0.0.8:4000. clew starts no server and wipes no data");
    options.add("--concurrency", &concurrency_, "COUNT",
                "the number of clients; 3n means three for each node; default: 3n, and more for "
                "registers on some systems, such as 21n for etcd. --print-config shows it");
    options.add("--time-limit", &time_limit_, "DURATION",
                "how long the clients run, such as 60, 90s or 10m");
    options.add("-r,--rate", &rate_, "NUMBER",
                "operations per second of all clients together; 0 means no limit; default: 1000 to "
                "3500, depending on the system, or 40 in the simulator without --schedule. clew "
                "lowers it for a slow cluster");
    options.add(
        "-w,--workload", &workload, "WORKLOAD",
        "what the clients do; see clew list workloads. -w register has only reads, writes and CAS; "
        "default: register, in a default run with all the --operations that the system supports");
    options.group("Faults");
    options.add("--nemesis", &nemesis, "FAULTS",
                "the faults to inject, such as partition,kill:leader,packet:delay; see clew list "
                "faults. Also all, none, or swarm for a random subset; default: "
                "scenario,partition,kill,pause,clock; the simulator adds stall,connection");
    options.add("--nemesis-interval", &nemesis_interval_, "DURATION",
                "the mean time between two faults of the same type");
    options
        .add("--schedule", &schedule, "FILE",
             "inject the faults that this TOML file lists, at the times that it gives; see "
             "docs/reference/schedules.md")
        .excludes("--nemesis");
    options.flag("--dry-run", dry_run_, "print the fault schedule and start no server");
    options.group();
    options.add("--seed", &seed_, "NUMBER",
                "the seed for the workload, the faults and the server settings; default: a random "
                "one, which is printed");
    options.add("--test-count", &test_count, "COUNT", "the number of runs, each with its own seed")
        .between(1, 100'000);
    for (const auto& [unused, plugin] : Registry<BatchedTests>::instance().entries())
      (batch_ = plugin.make({}))->declare(options);
    options.add("--op-timeout", &op_timeout_, "DURATION",
                "how long a client waits for a response. After that, the outcome of its operation "
                "is unknown");
    options
        .add("--data", &data, "PLACE",
             "where the nodes keep their data: in memory (tmpfs) or on this machine's disk")
        .one_of({"tmpfs", "disk"});
    options
        .add(
            "--server-settings", &server_settings, "WHICH",
            "with drawn, the seed picks some settings of the servers, such as their timeouts; "
            "--node-arg overrides them. With default, or with --schedule, no setting is randomized")
        .one_of({"drawn", "default"});
    options.add("--initial-settings", &initial_settings_, "SETTINGS",
                "start the servers with these settings, in the form in which a run prints them. A "
                "restart still randomizes some, unless you add --server-settings default");
    for (const auto& [checker, option] : check_options())
      options.add(("--" + checker).c_str(), &(checks[checker] = "auto"), "WHEN", option.help)
          .one_of({"auto", "on", "off"});
    options
        .add("--disk-model", &disk_model, "MODEL",
             "when a create, rename or unlink is safe from a power loss: with ext4, after an fsync "
             "of any file; with posix, only after an fsync of its folder")
        .one_of({"ext4", "posix"});
    options.add(
        "--bursts", &bursts_, "DURATION",
        "make each client send two requests at once after a fault, a heal or an election, at most "
        "once in this time; default: never, or 2s in the simulator without --rate and --schedule");
    options.flag("--rounds", in_rounds,
                 "start each round of --schedule as soon as the cluster has recovered from the "
                 "previous one, and end the run after the last round");
    options.add("--latency", &latency_, "DURATION",
                "in the simulator, each message between nodes takes between this time and twice "
                "this time; default: the seed picks 50 to 500 us");
    options.add("--fsync-time", &fsync_time_, "DURATION",
                "in the simulator, each fsync takes between this time and twice this time; "
                "default: the seed picks 0.1 to 1 ms");
    options.flag("--start-faults", has_start_faults,
                 "in the simulator, crash or partition a node while the cluster first forms");
    options.flag("--true-timers", has_true_timers,
                 "in the simulator, make the servers' timers as precise as on Linux. Without this "
                 "option, most seeds use coarse timers, which are faster to simulate");
    options.flag(
        "--vary-triggers", varies_triggers,
        "randomize the count and the delay of each event that a fault of --schedule waits for");
    options.add_store(store);
    options.add("--name", &(TestArguments::name), "NAME",
                "the name of the job, which is the subfolder of --store for its runs; default: "
                "SYSTEM-WORKLOAD");
    options.group("Verdict");
    options
        .add("--gate", &gates, "GATE",
             "a further condition for passing, such as recovery<10s, outage<5s, p99<100ms or "
             "quorum. If it fails, the exit code is 3")
        .repeated();
    options
        .add("--expect", &expect, "PROMISE",
             "what to check: linearizability, or the consistency model that the system promises "
             "with these options, which may be weaker; see clew list systems NAME")
        .one_of({"linearizable", "promised"});
    options.add("--isolation", &isolation, "LEVEL",
                "the isolation level that the workloads list-append and rw-register check, such as "
                "snapshot-isolation; default: strict-serializable, or with --expect promised the "
                "level that the system promises");
    options.add(
        "--known-issues", &known_issues_file, "FILE",
        "a TOML file of [[known_issue]] tables. A finding that matches one does not fail the run");
    options.flag("--fail-fast", fail_fast,
                 "stop at the first violation, freeze the cluster, and keep its logs and data");
    options.flag("--capture", capture,
                 "after a violation in the lab, write the last 10 s of network traffic to "
                 "nodes/capture.pcapng in the run's folder");
    options
        .add("--max-log-mb", &max_log_mb, "NUMBER",
             "shorten a server's log that exceeds this many megabytes by removing its middle. "
             "Lines that checks need are kept. 0 means no limit")
        .between(0, 1'000'000);
    limits_.declare(options);
    add_access_options(options, access);
    keep.declare(options,
                 "after each run, compress the job's older runs, and delete those beyond a limit, "
                 "as clew prune does. A limit is a count, an age or a size, such as 20, 30d or "
                 "5GB. The value all only compresses");
    add_notify(options, notify);
    options.add_report_size();
    options.add_progress();
    options.footer(
        "Systems and workloads have options of their own: see clew test SYSTEM -w WORKLOAD "
        "--help.");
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
    const bool is_batch = batch_ && batch_->is_wanted();
    if (dry_run_)
      return is_batch ? batch_->run(*this, call, true) : (print_dry_run(*this, call.words), 0);
    std::vector<std::string> words = call.words;
    const TestArguments test =
        lacks_default_lab(*this) ? in_place_of_lab(words) : static_cast<TestArguments&>(*this);
    return is_batch ? batch_->run(test, call, false)
                    : worst_exit_code(run_tests(test, call.voice, words));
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
  std::unique_ptr<BatchedTests> batch_{};
};

const Register<Subcommand, TestCommand> test_registered;

}  // namespace
}  // namespace clew
