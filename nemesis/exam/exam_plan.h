#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "harness/clock.h"
#include "harness/coverage.h"

namespace clew {

// A run whose time limit is at least this long goes on until its experiments are done.
inline constexpr Nanos shortest_full_exam = std::chrono::seconds(60);
inline constexpr Nanos longest_exam = std::chrono::minutes(10);  // Or the time limit, if longer.

// The claims and experiments of a run, before it starts.
struct ExamPlan {
  struct Entry {
    ExperimentResult result{};  // Open or left out.
    // Of its first step, one for each case. An empty one is as in its file.
    std::vector<std::string> targets{""};
    bool is_for_each_group = false;  // The groups are its cases, and known only in the run.
    int times = 1;                   // For each case.
    std::vector<std::string> omitted_steps{};  // As "experiment/step".
  };
  std::vector<Entry> entries{};
  std::map<std::string, std::string> unclaimed{};  // See Exam.
  // An experiment that stays open makes the verdict unknown. Otherwise it is left out.
  bool is_binding = false;

  bool is_open(const std::string& name) const {
    return std::ranges::any_of(entries, [&](const Entry& it) {
      return (name.empty() || it.result.name == name) &&
             it.result.status == ExperimentResult::Status::open;
    });
  }
  bool has_rounds() const { return is_open(""); }
};

}  // namespace clew
