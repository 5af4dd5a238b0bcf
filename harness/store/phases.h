#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/clock.h"
#include "harness/store/journal.h"

namespace clew {

enum class RunPhase : std::uint8_t { set_up, load, healing, final_reads, comparison };
enum class RunEnding : std::uint8_t { complete, interrupted, fail_fast };

struct RunEnd {
  RunEnding ending = RunEnding::complete;
  std::uint64_t events = 0;  // Lines of history.jsonl.
  std::vector<std::string> warnings{};
};

struct RunPhases {
  RunPhase last = RunPhase::set_up;
  std::optional<Nanos> final_reads{};  // When they were due; none: the workload has none.
  std::optional<RunEnd> end{};
};

// "the final reads"
std::string phase_words(RunPhase phase);

// How far a run got: a line as each phase begins, and one at the end. A run that was killed or lost
// its disk has no end line.
struct PhaseChange {
  Nanos time{};
  RunPhase phase = RunPhase::set_up;
  std::optional<RunEnd> end{};  // In place of a phase.
};
void fields(JsonFields& json, PhaseChange& it);
inline constexpr Journal<PhaseChange> phase_journal{"phases.jsonl"};

// None if there is no such file, as in runs of older versions. Throws UsageError if it is damaged.
std::optional<RunPhases> read_phases(const std::filesystem::path& run_folder);

}  // namespace clew
