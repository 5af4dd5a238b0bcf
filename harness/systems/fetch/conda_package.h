#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "harness/clock.h"

namespace clew {

// The text of conda.sh, which defines the shell function clew_conda.
std::string_view conda_function();
std::string fetch_functions();  // That one, clew_maven and clew_debian.

// The hashes of a package and its libraries, from the folder `locks`; empty if it has none.
std::string_view conda_lock(const std::string& package, const std::string& version);

// Unpacks a package of conda-forge and its libraries into `root`, a child of `folder`, which is for
// what is needed meanwhile. Throws EnvironmentError.
void unpack_conda_package(const std::string& package, const std::string& version,
                          const std::filesystem::path& folder, const std::filesystem::path& root,
                          Deadline deadline);

}  // namespace clew
