#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "checkers/verdict.h"

namespace clew {

// Adds one that is unlike the others. Beyond a limit it loses its text, so that the list is bounded
// and a waiver of particular words still cannot hide it.
inline void add_symptom(std::vector<Symptom>& symptoms, Symptom symptom) {
  constexpr std::size_t most_with_text = 20;
  const auto is_alike = [&](const Symptom& other) {
    return other.anomaly == symptom.anomaly && other.text == symptom.text &&
           other.onset.diagnosis == symptom.onset.diagnosis;
  };
  if (std::ranges::any_of(symptoms, is_alike)) return;
  if (symptoms.size() >= most_with_text) symptom.text.clear();
  if (std::ranges::none_of(symptoms, is_alike)) symptoms.push_back(std::move(symptom));
}

}  // namespace clew
