#pragma once

#include <filesystem>
#include <functional>

#include "harness/campaigns/explore/subject.h"
#include "harness/cli/run_loop.h"
#include "reports/exploration/exploration.h"

namespace clew::explore {

struct SearchSetting {
  std::filesystem::path folder{};  // It exists, and gets the schedules that are kept.
  unsigned jobs = 1;
  Nanos minimize_for{};  // Each finding.
  bool fail_fast = false, confirm = false;
  // From the calling thread, a few times a second. `has_news`: a finding is new or has changed.
  std::function<void(const Exploration&, bool has_news)> on_progress{};
  std::filesystem::path corpus{};  // Empty: it knows no other search.
};

// Fills in `exploration`, whose seed and budget are set. Throws UsageError or EnvironmentError if
// the first run cannot be made. After a signal it stores what it has found, until a second one.
void search(RunLoop& loop, Subject& subject, const SearchSetting& setting,
            Exploration& exploration);

}  // namespace clew::explore
