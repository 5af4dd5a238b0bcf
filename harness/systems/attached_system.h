#pragma once

#include <memory>
#include <string>

#include "harness/system.h"

namespace clew {

// Optional interface of an Attachable system whose clients change settings by default.
class TunesOwnCluster {
 public:
  virtual ~TunesOwnCluster() = default;
  // Called before any client exists. From then on clients change only the settings that the user
  // gave as options: an existing cluster is tested as it is configured.
  virtual void keep_cluster_settings() = 0;
};

// Optional interface of an Attachable system whose clients depend on the cluster being clew's own.
class AdaptsToExisting {
 public:
  virtual ~AdaptsToExisting() = default;
  // Called before any client exists. Throws UsageError for a mode that could harm the cluster.
  virtual void expect_existing() = 0;
  // In place of prepare(): called once, when every node serves.
  virtual void learn_release(Cluster& cluster, Deadline deadline) = 0;
};

// `system` as somebody else runs it, on an ExistingCluster: its clients and its promise, and
// nothing that fetches, starts or administers. Throws UsageError unless it is Attachable.
std::unique_ptr<System> attached(const std::string& name, std::unique_ptr<System> system);

}  // namespace clew
