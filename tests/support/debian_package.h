#pragma once

#include <filesystem>
#include <string>

#include "harness/error.h"
#include "harness/systems/fetch/debian_package.h"
#include "harness/systems/fetch/fetched.h"

namespace clew {

// Unpacks the newest version of a Debian package into a folder of `cache`, once, and returns that.
inline std::filesystem::path fetch_debian_package(const std::string& package,
                                                  const std::filesystem::path& cache) try {
  return fetched(cache, {.name = package,
                         .what = "the package " + package,
                         .patience = std::chrono::minutes(3),
                         .fill = [&](const std::filesystem::path& aside, Deadline deadline) {
                           unpack_debian_package(package, "", aside, aside / "root", deadline);
                           return aside / "root";
                         }});
} catch (const EnvironmentError& e) {
  throw EnvironmentError(
      "cannot fetch the package " + package + " (" + e.what() +
      "); it needs the network once, or name a server that you have by --bin PATH");
}

}  // namespace clew
