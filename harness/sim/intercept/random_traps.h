#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/rng.h"
#include "harness/sim/code/random_sites.h"
#include "harness/sim/intercept/memory_map.h"

namespace clew::sim {

// Makes rdrand and rdseed trap, which no processor does by itself. Where one is certainly code, it
// is patched to raise SIGSEGV. Bytes that may be data get a hardware breakpoint, which raises
// SIGTRAP.
class RandomTraps {
 public:
  using Watched = std::vector<Address>;  // The hardware breakpoints of a process. It only grows.

  // ---- For a thread that ptrace holds.

  void see_program(Tid thread, Watched& watched);  // Before it runs.
  // At the start of an mmap of a file's code. The call may be complete afterwards.
  void see_mmap(Tid thread, const SystemCall& call, Watched& watched);
  static bool arm(Tid thread, const Watched& watched);  // False if the machine refuses.
  // Performs the instruction that has raised `signal`. False if it is none of these.
  static bool emulate(Tid thread, int signal, Rng& rng);

  // The files in which such an instruction may have no trap.
  const std::set<std::string>& untrapped_files() const { return untrapped_; }

 private:
  const RandomSites& sites_of(const std::string& path);
  void set_traps(Tid thread, const Mapping& code, const RandomSites& sites, Watched& watched);

  std::map<std::array<std::int64_t, 4>, RandomSites> files_{};  // By identity, size and ctime.
  std::set<std::string> untrapped_{};
};

}  // namespace clew::sim
