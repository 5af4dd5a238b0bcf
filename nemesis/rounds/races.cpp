#include "nemesis/rounds/races.h"

#include "nemesis/rounds/tuning.h"
#include "nemesis/schedule/named_rounds.h"

namespace clew::rounds {
namespace {

constexpr std::uint64_t first_deals = 1000;

// It is the first step, so that the others fall into its round.
void add_stalls(Draft& draft, Nanos length, Parameters parameters, std::uint64_t slice,
                std::uint64_t slices) {
  parameters.insert(parameters.end(),
                    {{"slice", std::to_string(slice)}, {"slices", std::to_string(slices)}});
  draft.steps.insert(draft.steps.begin(), {.id = draft.next_id("stall"),
                                           .fault = "stall",
                                           .target = "all",
                                           .parameters = std::move(parameters),
                                           .planned_heal = length});
}

}  // namespace

SliceDeck::SliceDeck(std::uint64_t seed)
    : hot_(seed % first_deals * tuning::hot_slices),
      rare_(seed % first_deals * tuning::rare_slices) {}

Nanos SliceDeck::draw_contention(Draft& draft) {
  add_stalls(draft, tuning::contended_round,
             {{"each", tuning::hot_stalls.at(draft.rng.below(tuning::hot_stalls.size()))}}, hot_++,
             tuning::hot_slices);
  return tuning::contended_round;
}

void SliceDeck::add_rare_stalls(Draft& draft, Nanos length) {
  const Nanos calm = draft.elections(tuning::rare_after);
  move_round(draft.steps, calm);
  add_stalls(draft, calm + length + draft.election,
             {{"each", milliseconds_text(draft.elections(tuning::longest_rare_stall))},
              {"rare", milliseconds_text(calm)}},
             rare_++, tuning::rare_slices);
}

}  // namespace clew::rounds
