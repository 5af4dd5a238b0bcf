#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/fault_record.h"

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

// One counterexample, or one violation that has none, with its diagnosis and its time.
struct RunFinding {
  std::string checker{};
  std::string anomaly{};  // As in the fingerprint.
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
};

// Acknowledged writes that later reads prove to be gone: a lower bound.
struct LostWrites {
  std::uint64_t acknowledged = 0;  // On all keys.
  std::uint64_t lost = 0;
  std::uint64_t keys = 0;         // That lost a write.
  std::uint64_t unconfirmed = 0;  // Missing from a read, with too few later reads to tell.
};

}  // namespace clew
