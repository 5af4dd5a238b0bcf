#pragma once

#include "harness/cli/options/test_arguments.h"
#include "harness/cli/subcommand.h"

namespace clew {

// --shard and --batch of `clew test`, with which its runs are a matrix. It is a plug-in, so that a
// program can be built without campaigns.
class BatchedTests {
 public:
  virtual ~BatchedTests() = default;

  virtual void declare(OptionSet& options) = 0;
  virtual bool is_wanted() const = 0;
  // Returns the exit code.
  virtual int run(const TestArguments& test, const Invocation& call, bool is_dry_run) = 0;
};

}  // namespace clew
