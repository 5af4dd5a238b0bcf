#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/campaigns/launcher/launcher.h"
#include "harness/campaigns/minimize/run_plan.h"
#include "harness/cli/options/test_arguments.h"
#include "harness/cli/voice.h"
#include "nemesis/exam/exam_plan.h"
#include "nemesis/rounds/available_faults.h"

namespace clew::explore {

// The system that is searched, with the options that the user gave. They hold in every run.
class Subject {
 public:
  // A number of nodes and a workload.
  struct Variant {
    TestArguments test;
    rounds::AvailableFaults available;
  };

  // `words`: a command line of clew test. Fetches the servers. Throws UsageError and
  // EnvironmentError.
  Subject(const std::vector<std::string>& words, const Voice& voice);

  const TestArguments& test() const { return test_; }
  const System& system() const { return *system_; }
  std::string version() const { return system_->version(); }

  // Three nodes or more, the fewest first. All have the user's workload, as have the tiny ones.
  const std::vector<Variant>& sizes() const { return sizes_; }
  const std::vector<Variant>& tiny_sizes() const { return tiny_; }
  const std::vector<Variant>& other_workloads() const { return workloads_; }

  bool is_open(const std::string& option) const;  // The user has left it to the search.
  void set(RunPlan& plan, const std::string& option, std::string value) const;  // If it is open.

  const ExamPlan& exam() const { return exam_; }  // Of the smallest usual size.
  // Those that --nemesis names, or else those of the experiments in the first run.
  std::vector<std::string> required_faults() const;
  // The kinds of round that the faults of --nemesis, or the system, do not allow.
  std::vector<Untested> impossible_rounds() const;

  bool has_started(const Variant& variant) const;
  // Whether the search chose the plan's size or workload, and no run with it has started yet.
  bool may_be_unsupported(const RunPlan& plan) const;
  // If such a plan did not start, no other will have its size or workload. Returns the gap then.
  std::optional<Untested> see_start(const RunPlan& plan, const RunRecord& run);

  // What decides whether a plan fits. The version does not, so a corpus outlives a release.
  std::string title() const;
  // The whole command as it is shown, without credentials.
  std::string command(const RunPlan& plan, const std::filesystem::path& schedule) const;

 private:
  std::optional<Variant> variant_with(std::size_t nodes, const std::string& workload) const;
  void add_variants();
  std::string unusual_option(const RunPlan& plan) const;

  const std::string program_;
  TestArguments test_;
  std::unique_ptr<System> system_{};
  ExamPlan exam_{};
  std::vector<Variant> sizes_{}, tiny_{}, workloads_{};
  std::set<std::pair<std::string, std::string>> started_{};  // Unusual options, with their values.
};

}  // namespace clew::explore
