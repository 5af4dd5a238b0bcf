#pragma once

#include <map>
#include <string>

#include "harness/cli/options/test_arguments.h"
#include "harness/system.h"
#include "reports/results/run_record.h"

// Results are reused or pooled only if they are of the same test on the same build.
namespace clew {

// Twelve hexadecimal digits over the version, the programs and images, the system's own options,
// and the TOML file with the files that it names by their paths. `system` is prepared.
std::string digest_of_named_files(const TestArguments& test, const System& system);

// All that the servers of a test read. Unless clew supplies them, a simulated run of one second
// shows which modules and libraries those are.
class ServerBuild {
 public:
  ServerBuild() = default;  // One that is not known.
  ServerBuild(const TestArguments& test, const System& system);

  // It is not on an existing cluster, or if the user's servers cannot be simulated.
  bool is_known() const { return !digest_.empty(); }
  const std::string& digest() const { return digest_; }
  // Without the files of the operating system, which may differ among the machines of a batch.
  const std::string& portable_digest() const { return portable_; }

  std::string changed_file() const;     // Since it was taken; empty if there is none.
  std::string secret_contents() const;  // Of the files whose hashes may not be stored.
  bool lacks(const std::string& file) const { return is_probed_ && !files_.contains(file); }

 private:
  std::string digest_{}, portable_{};
  std::map<std::string, std::string> files_{};  // By path, the hash.
  bool is_probed_ = false;
};

// A build, with the options of a test and the files that they name.
class TestIdentity {
 public:
  // `build` must outlive it.
  TestIdentity(const TestArguments& test, const ServerBuild& build);

  // Of a run that has just ended, while its folder exists. It has no identity if the build has
  // changed meanwhile.
  RunStamp stamp(const RunRecord& run) const;
  bool is_of(const RunStamp& stamp) const;

 private:
  const ServerBuild& build_;
  std::string digest_{};
};

bool are_unchanged(const std::vector<RunStamp::Input>& inputs);

}  // namespace clew
