#pragma once

#include <filesystem>
#include <string>

#include "harness/clock.h"

namespace clew {

bool has_apt();

// Unpacks a package that `suite` has, "trixie", into `root`, or several as "a b", from the mirror
// that this machine's apt uses; "": whatever suite this machine has. apt checks signatures and
// hashes, and its own lists stay as they are. `folder` is for what is needed meanwhile. Throws
// EnvironmentError.
void unpack_debian_package(const std::string& packages, const std::string& suite,
                           const std::filesystem::path& folder, const std::filesystem::path& root,
                           Deadline deadline);

}  // namespace clew
