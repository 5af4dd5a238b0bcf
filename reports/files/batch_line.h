#pragma once

#include <string>

#include "reports/results/batch.h"

namespace clew {

// The reverse of batch_run_json(), without the run's results: it opens no file. Throws UsageError.
BatchRun batch_run_of_line(const Value& line);

}  // namespace clew
