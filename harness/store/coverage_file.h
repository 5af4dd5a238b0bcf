#pragma once

#include <filesystem>
#include <optional>

#include "harness/coverage.h"
#include "harness/records/calibration.h"
#include "harness/store/fitted_load.h"

namespace clew {

// coverage.json: what a run observed of itself while it went on.
struct CoverageFile {
  Coverage coverage{};
  std::optional<Calibration> calibration{};
  std::optional<FittedLoad> load{};  // Nothing where the defaults fit.
};

void write_coverage_file(const std::filesystem::path& run_folder, const CoverageFile& file);

// Empty for a run that has none. Throws UsageError if it is damaged.
CoverageFile read_coverage_file(const std::filesystem::path& run_folder);

}  // namespace clew
