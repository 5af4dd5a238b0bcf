#include "nemesis/executor/fsync_watch.h"

#include "harness/disk.h"
#include "harness/error.h"

namespace clew {

FsyncWatch::FsyncWatch(
    Cluster& cluster,
    std::function<void(const std::string& node, const std::string& path)> on_fsync,
    const OnOperation& on_operation)
    : cluster_(cluster) {
  for (const Node& node : cluster.nodes()) {
    Disk* disk = cluster.disk(node);
    if (disk == nullptr)
      throw EnvironmentError("the disk of " + node.name +
                             " is an ordinary one: it reports no fsyncs");
    if (auto* reporting = dynamic_cast<ReportsFileOperations*>(disk);
        reporting != nullptr && on_operation) {
      reporting->watch_operations(
          [=, name = node.name](const std::string& operation, const std::string& path) {
            if (operation == "fsync") on_fsync(name, path);
            on_operation(name, operation, path);
          });
      continue;
    }
    disk->watch_fsyncs(
        [on_fsync, name = node.name](const std::string& path) { on_fsync(name, path); });
  }
}

FsyncWatch::~FsyncWatch() {
  for (const Node& node : cluster_.nodes()) {
    try {
      cluster_.disk(node)->watch_fsyncs({});
    } catch (const std::exception&) {}  // It is gone, and tells nothing either.
  }
}

}  // namespace clew
