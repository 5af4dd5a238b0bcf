#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.h"
#include "harness/fault_record.h"
#include "harness/known_issue.h"
#include "harness/options.h"
#include "harness/records/calibration.h"
#include "harness/reseed.h"
#include "harness/store/fitted_load.h"
#include "harness/system.h"
#include "nemesis/exam/exam_plan.h"
#include "nemesis/rounds/available_faults.h"

namespace clew {

inline constexpr int usual_clients_per_node = 3, usual_rate = 1000;
inline constexpr std::string_view usual_nemesis = "scenario,partition,kill,pause";

// What the user wants of a run. resolve() decides the rest.
struct RunOptions {
  std::string system{};
  std::optional<std::string> versions{};  // Of its servers: what follows the @.
  std::string workload = "register";
  Options system_options{}, workload_options{};
  std::vector<std::string> nodes{};
  bool over_ssh = false;
  bool attach = false;        // --existing, of a system that clew could start.
  bool runs_already = false;  // That, or its TOML file says so.
  std::optional<int> concurrency{};
  std::optional<double> rate{};
  Nanos time_limit{}, op_timeout{};
  bool fail_fast = false;
  std::string nemesis{usual_nemesis};
  Nanos nemesis_interval{};
  std::string schedule{};                                       // A file, in place of `nemesis`.
  std::string server_settings = "drawn";                        // or default
  std::optional<std::vector<std::string>> recorded_settings{};  // Of the run that is replayed.
  std::optional<Calibration> recorded_calibration{};            // Likewise.
  std::vector<std::string> given{};             // What was typed, as "--name=value" or "--flag".
  std::map<std::string, std::string> checks{};  // See CheckOption: auto, on or off.
  bool simulated = false;                       // --cluster sim
  std::string disk_model = "ext4";              // or posix
  std::optional<Nanos> burst_gap{};             // --bursts
  std::vector<KnownIssue> known_issues{};       // Those of a matrix or of --known-issues.
  bool in_rounds = false;                       // --rounds
  Nanos latency{}, fsync_time{};                // Of the simulator. Zero: the seed decides.
  bool has_true_timers = false;                 // Likewise.
  bool varies_triggers = false;                 // --vary-triggers
  std::optional<FittedLoad> recorded_load{};    // Of the run that is replayed.
  bool has_start_faults = false;                // --start-faults
  std::optional<Reseed> reseed{};

  std::string asked_system() const { return system + (versions ? "@" + *versions : ""); }
  bool is_given(std::string_view option) const;
  // Whether --nemesis names scenarios for the lab. They come with more load and shorter timers.
  bool plays_scenarios_in_lab() const;
};

// What a run is. --print-config, --dry-run, run.json and the run itself all come from this value.
struct RunSpec {
  std::uint64_t seed = 0;  // Of everything that is random while it goes on.
  int concurrency = 1;
  double rate = 0;  // Operations per second in all; 0: no limit.
  Nanos time_limit{};
  Nanos op_timeout = std::chrono::seconds(2);
  bool fail_fast = false;  // Freeze the cluster and end at the first violation.
  std::vector<FaultRecord> schedule{};
  std::vector<std::string> warnings{};  // What it leaves untested; recorded with the run's own.
  std::string nemesis{};                // What `schedule` was made from.
  Options workload_options{};
  std::vector<std::string> server_settings{};  // "--snapshot-count=100"
  // By option: its default in this run, where that is not the declared one.
  std::map<std::string, std::string> defaults{};
  std::vector<Untested> untested{};  // Known before it starts.

  // The closed loop. Unless it chooses rounds, `schedule` is played as it is.
  std::vector<std::string> scenarios{};  // All that are playable; see chosen_scenarios().
  bool names_scenarios = false;          // --nemesis lists them, so none is left out.
  bool checks_recovery = false;          // The cluster can have a recovery_check() between rounds.
  Nanos nemesis_interval{};
  bool calibrates_timeouts = false, calibrates_rate = false;
  bool lifts_read_timeout = false;  // The calibrated one replaces the client's, not just caps it.
  bool described = false;           // The system is defined by a TOML file.
  bool waits_for_slow_system = false;             // Not where the user has chosen the faults.
  bool runs_already = false;                      // Somebody else runs it.
  std::optional<Calibration> calibration{};       // Given, and not measured.
  std::vector<ServerSetting> restart_settings{};  // Drawn again at each restart.
  bool scenarios_use_lossy_disks = false;         // Even if a short `schedule` has none that does.
  bool checks_use_lossy_disks = false;
  DiskModel disk_model = DiskModel::ext4;
  std::vector<std::string> optional_checks{};  // Those with a CheckOption that take part.
  std::vector<Untested> unplayable_scenarios{};
  std::optional<Nanos> burst_gap{};  // The least between two bursts.
  Waivers waivers{};                 // What they waive does not end the run.
  bool in_rounds =
      false;  // The rounds of `schedule` follow each other, and the load ends with them.
  std::optional<Reseed> reseed{};

  struct Tunable {  // What the user has left open. See LoadTuner.
    bool op_timeout = false, rate = false, clients = false;
  };
  Tunable tunable{};
  std::optional<FittedLoad> fitted_load{};  // Given, and not measured.

  bool varies_triggers = false, has_start_faults = false;
  bool names_api_checks = false;  // --operations does, so each must decide something.

  std::vector<FaultRecord> first_start{};  // Only once the run has taken it out of `schedule`.
  // What rounds may use, if the run chooses any.
  std::optional<rounds::AvailableFaults> available_faults{};
  ExamPlan exam{};

  bool chooses_rounds() const { return available_faults.has_value(); }
  bool generates_rounds() const {
    return available_faults && !available_faults->named_rounds.empty();
  }
  // Or it is paced as such a run is.
  bool is_steered() const { return chooses_rounds() || calibration || in_rounds; }
  bool uses_lossy_disks() const;
  std::vector<std::string> chosen_scenarios(bool with_recovery_checks) const;
};

struct Load {
  int concurrency = 0;
  double rate = 0;
};

// The load of a run whose options name none.
Load default_load(const RunOptions& options, const System& system);

// Decides the load, the server settings and the schedule, and gives `system` those settings.
// `cluster` is only asked what it can do. Throws UsageError.
RunSpec resolve(const RunOptions& options, System& system, const Cluster& cluster,
                std::uint64_t seed);

// The first half of it: all but the schedule.
RunSpec resolve_settings(const RunOptions& options, System& system, std::uint64_t seed);

}  // namespace clew
