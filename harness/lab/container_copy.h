#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "harness/node/container/container_roots.h"
#include "harness/node/process.h"

namespace clew {

// A second container of a service, for start_isolated(). It begins with what the first one has
// written outside its volumes. All of it throws EnvironmentError.
class ContainerCopy {
 public:
  explicit ContainerCopy(const RootOwner& owner);
  ~ContainerCopy();
  ContainerCopy(const ContainerCopy&) = delete;
  ContainerCopy& operator=(const ContainerCopy&) = delete;

  const std::filesystem::path& place() const { return place_; }

  // For the thread that has namespaces of its own.
  void mount();
  void add_to(SpawnOptions& options) const;

 private:
  LocalRoots::Root original_{};
  std::filesystem::path place_{};
  std::shared_ptr<const ContainerUser> user_{};
  std::unique_ptr<ContainerRoot> root_{};
};

}  // namespace clew
