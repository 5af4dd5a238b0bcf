#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/clock.h"
#include "harness/store/guest_view.h"

namespace clew {

inline constexpr const char* simulation_file = "simulation.json";
// Keys and values of SimulationRecord::platform.
inline constexpr const char *isolation_fact = "isolation",
                            *without_namespaces = "without namespaces";
inline constexpr const char *cpuid_fact = "cpuid instruction", *native_cpuid = "native";

// What tells one simulated run from another: "schema":"clew.simulation/1". Times are virtual, and
// count from the start of the simulation.
struct SimulationRecord {
  Nanos zero{};  // When the history's time was 0.
  Nanos end{}, wall_time{};
  std::uint64_t calls = 0;
  int processors = 0;
  std::optional<Nanos> interrupted_at{};
  std::optional<Nanos> inexact_from{};  // A thread had to be stopped between two system calls.
  std::string trace{};  // A hash of all system calls, and of all bytes that were sent.
  // The same at each multiple of the interval: four hexadecimal digits a node, the clients first.
  Nanos checkpoint_interval{};
  std::vector<std::string> checkpoints{};
  std::map<std::string, std::string> inputs{};  // By path: SHA-256 of a file that was read.
  std::string clew{};                           // Likewise, of the program that ran it.
  std::string machine{};                        // Its processor and kernel.
  // Older runs have none of these. Their guests saw the machine's own paths and variables.
  std::optional<GuestView> view{};
  std::map<std::string, std::string> guest_paths{};  // Of the inputs that guests saw elsewhere.
  std::map<std::string, std::string> platform{};     // Such as "C library": "glibc 2.36".
  std::string folder{};                              // Where the run was recorded.
  std::vector<std::string> unseeded_code{};  // Files whose rdrand or rdseed may have run natively.
  // Of a failure: where and why a second run differed. Empty if it was identical, or there was
  // none.
  std::string difference{};
};

void write_simulation_file(const std::filesystem::path& run_folder, const SimulationRecord& record);
// Nothing if the run was not simulated. Throws UsageError for a damaged file.
std::optional<SimulationRecord> read_simulation_file(const std::filesystem::path& run_folder);

// Where `again` first differs from `first`, and why; empty if they are identical.
// `is_partial`: `again` was stopped early on purpose.
std::string describe_difference(const SimulationRecord& first, const SimulationRecord& again,
                                bool is_partial = false);

}  // namespace clew
