#pragma once

#include <filesystem>
#include <vector>

#include "harness/cli/options/test_arguments.h"
#include "harness/system.h"

namespace clew {

// What can be known about a run without fetching or starting anything. Each check throws the error
// that the run itself would end with.

// The capabilities of the cluster that a run would get. It has no machines.
class PlannedCluster final : public Cluster {
 public:
  explicit PlannedCluster(const TestArguments& test);

  std::span<const Node> nodes() const override { return nodes_; }
  std::string why_not(Need need) const override;
  bool is_existing() const override { return !test_.existing.empty(); }
  Machine& machine(const Node& node) override;
  Fd dial(const Node& node, std::uint16_t port, Deadline deadline, std::string& why) override;
  Network* network() override { return nullptr; }

 private:
  const TestArguments& test_;
  std::vector<Node> nodes_{};
};

// Prints one warning for each operation of a TOML-defined system that no workload will use.
void warn_of_unused_operations(const TestArguments& test);

// Whether each {env:NAME} and {file:PATH} of the system and its options has a value.
void need_secrets(const TestArguments& test);

// --bin, versions that are paths, and the programs that a TOML file names.
void need_local_programs(const TestArguments& test, const System& system);

// Whether the system, the number of nodes and the kind of cluster allow each fault. What machines
// behind SSH can do is known only after logging in.
void need_possible_faults(const TestArguments& test, const System& system, const RunSpec& spec);

// Whether `folder`, in the store, exists or can be created.
void need_writable_store(const std::filesystem::path& folder);

}  // namespace clew
