#pragma once

#include <cstddef>
#include <filesystem>
#include <string>

#include "harness/cli/options/option_set.h"
#include "harness/error.h"
#include "harness/util/fd.h"

namespace clew {

struct ShardNumber {
  std::size_t index = 1, count = 1;  // `index` counts from 1.

  std::string text() const { return std::to_string(index) + "/" + std::to_string(count); }
  std::string folder() const { return std::to_string(index) + "-of-" + std::to_string(count); }
};

// "2/5". Empty is the only shard. Throws UsageError.
ShardNumber parse_shard(const std::string& text);

// --shard and --batch of each command that can be split among machines.
struct ShardOptions {
  void declare(OptionSet& options);
  // Asks the scheduler for what is `auto`. Throws UsageError.
  void resolve();
  // For a command whose shards have nothing but their batch in common. Throws UsageError.
  void need_batch() const;

  std::string shard{}, batch{};
};

EnvironmentError cannot_make_in_store(const std::filesystem::path& folder,
                                      const std::error_code& error);

// Makes a shard's folder, and keeps other processes out of it while the result is open. Throws
// EnvironmentError.
Fd lock_shard(const std::filesystem::path& folder);

}  // namespace clew
