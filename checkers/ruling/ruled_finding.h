#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/fault_record.h"
#include "harness/known_issue.h"

namespace clew {

// An election, a restart, or what a node did to its log.
struct ClusterEvent {
  Nanos at{};
  std::string
      kind{};  // "election", "restart", "snapshot-taken", "snapshot-installed", "log-truncated"
  std::string node{};
  std::int64_t term = 0;  // Of an election; 0: not known.
  std::string group{};    // Likewise, where there are several.
};

// From the last moment known to be good to the first symptom.
struct FindingWindow {
  Nanos from{}, to{};
  std::vector<std::string> faults{};  // Ids of those active in it, in the order of application.
  std::vector<ClusterEvent> events{};
};

// A time in which two sides acknowledged writes, and one saw none of the other's.
struct SplitBrain {
  struct Side {
    std::vector<std::string> nodes{};
    std::uint64_t acknowledged = 0;  // In that time.
    std::uint64_t lost = 0;          // Of those, as a lower bound.
  };

  Nanos from{}, to{};
  Side loser{}, winner{};  // The loser has lost more.
};

// A violation as the rules have decided it. It is stored, and every report renders it as it is.
struct RuledFinding {
  static constexpr int none = -1;

  // What showed, and where.
  std::string checker{};
  std::string anomaly{};
  std::string key{};
  std::string diagnosis{};  // "lost-write", "stale-read", ...; empty: the run does not show which.
  std::string evidence{};   // What supports the diagnosis, as a sentence.
  Nanos at = never;         // The first symptom; never: the run recorded no time for it.
  std::int64_t op = -1;     // The invocation of the offending operation in the history file.
  std::string node{};       // Where the symptom showed.
  std::string leader{};     // Whom that node followed then; empty: not known.
  std::int64_t term = 0;
  FindingWindow window{};
  std::vector<ClusterEvent> node_events{};  // The last of each kind that `node` had logged by then.
  std::optional<SplitBrain> split_brain{};  // If the history shows one.
  // Of a system with several. The leader and the elections are this group's, so without it the
  // finding names none.
  std::string group{};
  std::size_t check = 0;      // Its place among the run's verdicts,
  int counterexample = none;  // and among that verdict's. It may end later than `op`.
  std::map<std::string, std::string> versions{};  // Of each node, once an upgrade has begun.
  // Ids of the faults that bear on it, the likeliest cause first in each.
  std::vector<std::string> faults_in_force{}, faults_healed{};

  // What it means.
  FindingSignature signature{};
  std::string cause{};  // See causes.h.
  std::string claim{};  // That it refutes.
  std::string rule{};   // That makes it a violation although another would not; mostly empty.
  std::optional<KnownIssue> waiver{};
  int symptom_of = none;  // The place of the finding that stands for its defect; see defects.h.

  // In words.
  std::string name{};  // "lost write"
  // "Lost write on n3 at 4.930 s, during pause n1 (4.6–7.0 s), after kill n3 (4.1–4.2 s)"
  std::string headline{};
  std::string sentence{};  // What the check saw.

  // The release that stored the run did not list it, so neither does that release's dossier.
  bool was_unlisted = false;
};

}  // namespace clew
