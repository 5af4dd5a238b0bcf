#include "nemesis/rounds/source.h"

#include <algorithm>

namespace clew::rounds {

const std::vector<Source>& generated_rounds() {
  static const std::vector<Source> all{
      succession_source(), handovers_source(),   crashes_source(),       chain_source(),
      catch_up_source(),   member_walk_source(), administration_source()};
  return all;
}

const Source* generated_round(const std::string& name) {
  const auto found = std::ranges::find(generated_rounds(), name, &Source::name);
  return found == generated_rounds().end() ? nullptr : &*found;
}

}  // namespace clew::rounds
