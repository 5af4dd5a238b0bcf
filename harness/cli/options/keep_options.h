#pragma once

#include <string>

#include "harness/cli/options/option_set.h"
#include "harness/store/retention.h"

namespace clew {

// --keep and --keep-failures, as typed.
struct KeepOptions {
  std::string keep{}, keep_failures{};

  void declare(OptionSet& options, const char* help_of_keep);
  bool is_given() const { return !keep.empty() || !keep_failures.empty(); }
  Retention retention() const;  // Throws UsageError.
};

std::string format_bytes(std::uint64_t bytes);  // "1.5 MB"
// "compressed 3 and deleted 1 of 7 runs: 310 MB to 41.2 MB"
std::string prune_summary(const PruneTotals& totals, const Retention& retention, bool dry_run);

}  // namespace clew
