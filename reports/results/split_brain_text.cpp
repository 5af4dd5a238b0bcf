#include "reports/results/split_brain_text.h"

#include <algorithm>

#include "checkers/oracles/fault_facts.h"
#include "reports/wording.h"

namespace clew {
namespace {

bool is_of_two_nodes(const SplitBrain& split) {
  return split.loser.nodes.size() == 1 && split.winner.nodes.size() == 1;
}

}  // namespace

std::vector<SplitBrain> rival_primaries(const Results& results) {
  std::vector<SplitBrain> all;
  for (const RuledFinding& finding : results.findings)
    if (const auto& split = finding.split_brain;
        split && is_of_two_nodes(*split) && std::ranges::none_of(all, [&](const SplitBrain& it) {
          return it.from <= split->to && it.to >= split->from;
        }))
      all.push_back(*split);
  return all;
}

std::string split_brain_words(const SplitBrain& split) {
  return std::string(is_of_two_nodes(split) ? "two primaries" : "two sides") + " took writes for " +
         format_duration(split.to - split.from);
}

std::string side_name(const SplitBrain::Side& side) { return plain(names_listed(side.nodes), 80); }

std::string split_brain_sentence(const SplitBrain& split) {
  const SplitBrain::Side &loser = split.loser, &winner = split.winner;
  const std::string both = "From " + at_second(split.from) + " to " + at_second(split.to) + ", " +
                           side_name(loser) + " acknowledged " +
                           counted(loser.acknowledged, "write") + " while " + side_name(winner) +
                           " acknowledged " + grouped(winner.acknowledged) + ".";
  if (loser.lost == 0) return both + " The later reads prove none of them lost.";
  return both + " At least " + grouped(loser.lost) + " of those on " + side_name(loser) +
         (winner.lost == 0 ? "" : " and " + grouped(winner.lost) + " on " + side_name(winner)) +
         (loser.lost + winner.lost == 1 ? " was lost." : " were lost.");
}

}  // namespace clew
