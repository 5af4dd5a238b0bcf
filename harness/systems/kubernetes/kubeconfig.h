#pragma once

#include <filesystem>
#include <string>

#include "harness/systems/access.h"

namespace clew {

struct Kubeconfig {
  ClientConfig client{};
  std::string name_space{};  // Empty: the context has none.
};

// One context of a kubeconfig file; an empty name is the current one. Throws UsageError.
Kubeconfig read_kubeconfig(const std::filesystem::path& file, const std::string& context);

}  // namespace clew
