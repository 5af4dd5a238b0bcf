#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/campaigns/bugs/recorded_rate.h"
#include "harness/campaigns/minimize/stored_plan.h"
#include "harness/io/operation_times.h"
#include "nemesis/rounds/memory.h"
#include "reports/results/causes.h"

namespace clew::explore {

// What the searches of one system remember: "schema":"clew.corpus/1".
struct Corpus {
  struct Build {
    std::int64_t number = 0;  // See rounds::Memory.
    std::string digest{}, version{};
    std::string searched{};  // The UTC stamp of its first search.
    std::vector<OperationTimes> times{};
    bool has_reported_loss = false;

    std::string name() const;  // "the build 3f2a01c4be77 (3.5.1) of 2027-01-07"
  };

  struct Finding {
    FailureIdentity identity{};
    StoredPlan smallest{};   // It failed under its own seed when it was last seen.
    StoredPlan likeliest{};  // For new seeds.
    RecordedRate rate{};
    std::string first_seen{}, last_seen{};  // Names of builds.
    // A search has ended with it. Otherwise it was not confirmed, or that search was killed.
    bool is_reported = false;
    std::uint64_t passes = 0;  // Of `likeliest`, since it was last seen.

    bool has_usable_rate() const;
    std::uint64_t passes_needed() const;  // To count as gone.
    bool is_gone() const { return passes >= passes_needed(); }
  };

  Nanos election{};             // As first measured. All builds are timed with the same rounds.
  std::vector<Build> builds{};  // The one that was searched last comes last.
  std::vector<Finding> findings{};
  rounds::Memory memory{};

  Finding* finding_like(const FailureIdentity& run);  // Null if it is new.
  Build& build(const std::string& digest);            // It is added if it is new.
};

// Several processes may share the file. Each change is made to what it has at that moment.
class CorpusFile {
 public:
  // `subject`: the system and options that it must be for.
  CorpusFile(std::filesystem::path file, std::string subject);

  // Throws UsageError if the file is damaged or for another subject, and EnvironmentError.
  void update(const std::function<void(Corpus&)>& change) const;

 private:
  std::filesystem::path file_;
  std::string subject_;
};

}  // namespace clew::explore
