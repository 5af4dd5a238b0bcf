#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "harness/clock.h"

namespace clew {

struct KeepLimits {
  std::optional<std::size_t> count{};  // Of each job.
  std::optional<Nanos> age{};
};

// Without any limit, nothing is deleted.
struct Retention {
  KeepLimits passed{}, failed{};
  std::optional<std::uint64_t> bytes{};  // Of all runs. Passes go first and violations last.
  std::size_t uncompressed = 1;          // The newest runs of each job.
};

// What became of one run that was compressed, deleted, or kept against a limit.
struct PruneStep {
  enum class Action : std::uint8_t { compressed, deleted, kept, failed };
  Action action = Action::kept;
  std::filesystem::path folder{};
  std::string reason{};
  std::uint64_t bytes_before = 0, bytes_after = 0;
};

struct PruneTotals {
  std::size_t runs = 0, compressed = 0, deleted = 0, failed = 0;
  std::uint64_t bytes_before = 0, bytes_after = 0;
};

struct PruneScope {
  std::filesystem::path store{};
  std::string job{};  // Empty: all.
  bool dry_run = false;
};

// Deletes the runs beyond the limits and compresses the older ones that stay. A run that fails to
// be either does not stop the others. Throws EnvironmentError and UsageError before any change.
PruneTotals prune_store(const PruneScope& scope, const Retention& retention,
                        const std::function<void(const PruneStep&)>& report);

}  // namespace clew
