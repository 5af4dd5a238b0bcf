#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/rng.h"
#include "nemesis/parameters.h"
#include "nemesis/rounds/available_faults.h"

namespace clew::rounds {

using Round = std::vector<FaultRecord>;

double log_uniform(double low, double high, Rng& rng);
// So many elections, to three digits: people read schedules.
Nanos in_elections(double count, Nanos election);
// About how many servers the steps of `round` start in a cluster of so many nodes.
double server_starts(const std::vector<FaultRecord>& round, std::size_t nodes);
// Of a round that takes `elections`, in the time that simulating one election takes.
double cost_of(const Round& round, double elections, std::size_t nodes, bool has_costly_starts);

bool takes_target(const FaultRecord& fault, const std::string& target);
// Gives a step the parameters that it needs where it may meet other faults.
void allow_other_faults(FaultRecord& step);

// What sets a run of a search apart from a plain one.
struct RunTraits {
  bool has_costly_starts = false;   // As those of a JVM are.
  bool looks = false;               // See look_before_cures().
  bool has_lasting_faults = false;  // See add_lasting_fault().
  bool has_large_data = false;      // More than the sockets of a snapshot buffer.
  bool has_rare_stalls = false;     // See SliceDeck, also for the next.
  bool is_contended = false;
};

// A round while it is being drawn. Its times count from its start.
struct Draft {
  const AvailableFaults& available;
  Nanos election{};
  Rng& rng;
  std::string name{};  // Of its kind, which a source may make more exact.
  int number = 0;
  Nanos start{}, end = never;  // In the run: of this round, and of the time for rounds.
  RunTraits traits{};
  std::span<const FaultSpec> few{};  // The kinds of fault of this run. Empty: all.
  std::vector<FaultRecord> steps{};
  int ids = 0;
  bool changes_members = false;

  Nanos elections(double count) const { return in_elections(count, election); }
  Nanos between(double low, double high) const { return elections(log_uniform(low, high, rng)); }
  Nanos moment() const;  // From less than a round trip to a few heartbeats.
  Nanos delay() const;   // After an event.

  std::string round() const { return name + "#" + std::to_string(number); }
  std::string next_id(const std::string& step);  // "chain#3/kill-2"
  FaultSpec any_fault();
  // With a random kind, target and parameters. `lasts` is set only if the fault has a fixed length.
  FaultRecord deal(const FaultSpec& spec, std::string_view without_parameter = {});
  // A fault with `lasts`. It waits for its event until `latest`, or comes at `planned` if it has
  // none. Returns its id.
  std::string add(FaultRecord fault, Nanos latest);

  // A step that only picks nodes; see the fault `mark`.
  std::string add_mark(const std::string& target, const Trigger& on, Nanos latest);

  // ---- Moves that several kinds of round combine. Each returns the id of its step.
  std::string add_crash(const std::string& target, const Trigger& on,
                        Nanos latest);  // With a quick restart.
  // A compaction, a defragmentation or a transfer, at `target`. Empty if the system has none.
  std::string add_upkeep(const std::string& target, const Trigger& on, Nanos latest);
  // One of the next file operations of `node`, mostly a rare one such as a rename.
  Trigger file_operation(const std::string& node, const std::string& after) const;
};

}  // namespace clew::rounds
