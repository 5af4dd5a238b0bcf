#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/fault_record.h"

namespace clew {

// How rounds, searches and reports use a fault. They read this, and keep no list of faults' names.
// A fault that declares nothing is drawn by timelines, chains, the swarm and the sweep's last tier,
// if Fault::in_all() holds or --nemesis names it.
struct FaultUses {
  // "#b35900", dark enough for a white label. Empty: one is derived from its name.
  std::string_view colour{};

  // ---- Which runs have it, although Fault::in_all() does not hold

  bool in_searches = false;  // Also in the generated rounds of a test.
  // A helper is what clients or operators do to a cluster. Rounds use it beside their faults.
  enum class Helper : std::uint8_t { no, unless_faults_are_named, always };
  Helper helper = Helper::no;
  // Of a helper: whether these draw it like a fault.
  bool in_swarm = false, in_sweep = false;
  std::string_view swarm_target{};  // Empty: the swarm draws one.

  // ---- Limits

  std::size_t helper_min_nodes = 1;
  bool helper_needs_registers = false;
  // Where the machines cannot inject it, a run that does not name it warns and goes on.
  bool is_dispensable = false;
  bool needs_no_persistence = false;  // The servers that it starts are new members, without state.
  bool needs_own_round = false;       // It makes a demand that any other fault would excuse.
  bool must_be_brief = false;         // What it delays piles up.

  // ---- Its parts in generated rounds. Each is a weight among the faults that have that part.

  int deposes = 0;          // The others elect a new leader.
  int delays = 0;           // Messages arrive after that election.
  int crashes = 0;          // A node must recover from its files.
  int fails_disk = 0;       // Between two crashes.
  int replaces_member = 0;  // A node leaves, and a new one joins.
  int maintains = 0;        // It has the parameter `every`.
  int slows = 0;            // A node falls behind.
  int loads = 0;            // Of a helper: it fills replication windows.

  int sweep_tier = 3;  // 1 to 3, by kind and target; see Strike::target.

  // ---- Its steps in generated rounds

  struct Variation {
    std::string_view parameter, value;
    double chance;
  };
  std::vector<Variation> variations{};  // Of parameters that Fault::draw() has left out.
  Parameters beside_faults{};           // Replace the drawn ones where it may meet other faults.
  std::string_view no_retry_flag{};     // The parameter with which it makes only one request.
  bool moves_leader = false;            // To its target.
  bool rarely_restarts = false;         // Although its effects allow it, so it costs little.

  // ---- Reports

  bool is_marker = false;                // It only notes a moment, so it is not counted as a fault.
  bool leaves_connections_open = false;  // On a real machine, peers are not told of it.
};

// The uses that the fault of this record declares; the defaults if no such fault is linked. The
// record may be only a plan, such as {.fault = "disk", .kind = "full"}.
FaultUses uses_of(const FaultRecord& record);

}  // namespace clew
