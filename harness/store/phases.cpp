#include "harness/store/phases.h"

#include <array>

namespace clew {

std::string phase_words(RunPhase phase) {
  constexpr std::array words{"the set-up", "the load", "the healing", "the final reads",
                             "the replica comparison"};
  return words.at(static_cast<std::size_t>(phase));
}

void fields(JsonFields& json, PhaseChange& it) {
  if (json.has("end", it.end.has_value())) {
    RunEnd& end = it.end ? *it.end : it.end.emplace();
    json.code("end", end.ending, std::array{"complete", "interrupted", "fail-fast"});
    json("events", end.events).optional("warnings", end.warnings);
  } else {
    json.code("phase", it.phase,
              std::array{"set-up", "load", "healing", "final-reads", "comparison"});
  }
  it.phase == RunPhase::final_reads ? json("time", it.time) : json.optional("time", it.time);
}

std::optional<RunPhases> read_phases(const std::filesystem::path& run_folder) {
  if (std::error_code error; !std::filesystem::exists(run_folder / phase_journal.file, error))
    return std::nullopt;
  RunPhases phases;
  for (const PhaseChange& change : phase_journal.read(run_folder)) {
    if (change.end)
      phases.end = change.end;
    else
      phases.last = change.phase;
    if (change.phase == RunPhase::final_reads) phases.final_reads = change.time;
  }
  return phases;
}

}  // namespace clew
