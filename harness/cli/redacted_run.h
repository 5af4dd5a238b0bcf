#pragma once

#include <cstddef>

#include "harness/known_issue.h"
#include "harness/store/store.h"
#include "harness/system.h"

namespace clew {

// Removes secrets from what the servers and client programs of a finished run left in nodes/: logs,
// configuration and data. If there were any, writes the reports again, since they quote the logs.
// A failure is a warning on stderr; the verdict stands.
void redact_run(const RunDir& dir, std::size_t most_report_bytes);

// Before a run: the words that its checks and waivers look for are never masked.
void keep_evidence_readable(const System& system, const Waivers& waivers);

}  // namespace clew
