#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/lab/isolated_server.h"
#include "harness/lab/lab.h"
#include "harness/node/disk/served_disk.h"
#include "harness/system.h"

namespace clew {

// What a power loss would have left of a node's data.
struct CrashState {
  Deadline at{};
  double kept = 0;                 // The share of the unsynced sectors that survives.
  std::string moment{};            // "after an fsync of wal/0.wal"
  std::string features{};          // See CrashPoints.
  std::uint64_t synced_files = 0;  // See DiskCounts.
};

// A copy of a node of the lab, which starts from the crash states that the node's disk samples.
// All functions throw std::exception. Only count_as_tested() may overlap with another one.
class NodeCopy {
 public:
  NodeCopy(Lab& lab, const Node& node, std::uint64_t seed);
  ~NodeCopy();
  NodeCopy(const NodeCopy&) = delete;
  NodeCopy& operator=(const NodeCopy&) = delete;

  const Node& node() const { return node_; }

  // Of the best state; 0 if there is none. Sets `trouble` if the disk could not keep one.
  double worth(std::string& trouble);
  std::optional<CrashState> choose();
  void count_as_tested(const CrashState& state);  // Of any node.

  // Gives the copy the chosen state. Returns a file outside the data folder that it lacks, if any.
  std::string restore(const CrashState& state, const std::vector<Service>& services);
  IsolatedStart start(const std::vector<Service>& services, bool yields, Deadline deadline,
                      const std::stop_token& stop);
  std::string log() const;  // The end of that of the last start.
  // Creates `folder`/data with the chosen state.
  void write_state(const std::filesystem::path& folder);

 private:
  std::string copy_other_files(const CrashState& state, const std::vector<Service>& services) const;

  const Node node_;
  const HasContainers& machine_;
  const NodeNames names_;
  ServedDisk& disk_;
  const Port port_;
  const std::filesystem::path original_, scratch_, folder_;
};

}  // namespace clew
