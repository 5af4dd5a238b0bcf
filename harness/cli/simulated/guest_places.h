#pragma once

#include <filesystem>
#include <string>

#include "harness/cli/options/test_arguments.h"
#include "harness/store/guest_view.h"

namespace clew {

// A description as a run keeps it.
struct KeptDescription {
  explicit KeptDescription(const std::string& kept);

  std::filesystem::path folder{};  // {here}; empty unless the first line names it.
  std::string text{};              // Without that line.
};

// Fixed paths for the TOML file's folder, the cache and the servers of a prepared system.
GuestView guest_places(const TestArguments& test, const System& system);

}  // namespace clew
