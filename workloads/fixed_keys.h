#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/capabilities/groups.h"
#include "harness/generator.h"
#include "harness/options.h"

// For workloads whose few keys never retire, because a topic or a queue is costly to create.

namespace clew {

// As many as --keys says: "log0", "log1", ... Throws UsageError.
std::vector<std::string> fixed_keys(const std::string& prefix, const Options& given);

// The one of `keys` that the run's groups demand, or else any. Its `need` may be met or not.
KeyDemand next_fixed_key(const std::vector<std::string>& keys, const Context& context);

// The final read of one key, in which each request depends on the response before it.
class KeyReader {
 public:
  enum class Status : std::uint8_t { progressed, stalled, done };

  virtual ~KeyReader() = default;
  virtual Op next() = 0;
  virtual Status update(const Op& invocation, const Op& completion) = 0;
};

// Runs the readers side by side, on whichever clients are free. One that stalls goes on after a
// pause, through another node if possible, and is given up after `patience` without progress.
Gen read_each_key(std::vector<std::unique_ptr<KeyReader>> readers, Nanos patience);

}  // namespace clew
