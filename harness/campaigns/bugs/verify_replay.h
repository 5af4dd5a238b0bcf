#pragma once

#include <filesystem>
#include <optional>

#include "harness/campaigns/bugs/verify_fix.h"
#include "harness/cli/test_runs.h"

namespace clew {

// A failed run that was replayed, and did not give the same run again.
struct InexactReplay {
  const std::filesystem::path& folder;
  const RunInfo& info;
  const Results& recorded;
  const TestArguments& test;  // It names the present servers.
  const RunRecord& replay;
  bool has_same_servers = false;
};

// Whether the bug is gone; nothing if the run has no bug file with a rate.
std::optional<Verification> verify_replay(const InexactReplay& run, const VerifyOptions& options,
                                          const Voice& voice);

}  // namespace clew
