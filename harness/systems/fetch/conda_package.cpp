#include "harness/systems/fetch/conda_package.h"

#include <array>
#include <fstream>
#include <utility>

#include "harness/error.h"
#include "harness/systems/fetch/fetched.h"

namespace clew {
namespace {

constexpr auto conda_files = std::to_array<std::pair<std::string_view, std::string_view>>({
#include "conda_files.inc"
});

std::string_view conda_file(std::string_view wanted) {
  for (const auto& [name, text] : conda_files)
    if (name == wanted) return text;
  return {};
}

}  // namespace

std::string_view conda_function() { return conda_file("conda.sh"); }

std::string fetch_functions() {
  return std::string(conda_function())
      .append(conda_file("maven.sh"))
      .append(conda_file("debian.sh"));
}

std::string_view conda_lock(const std::string& package, const std::string& version) {
  return conda_file(package + "-" + version + ".lock");
}

void unpack_conda_package(const std::string& package, const std::string& version,
                          const std::filesystem::path& folder, const std::filesystem::path& root,
                          Deadline deadline) {
  std::filesystem::remove_all(root);
  if (!(std::ofstream(folder / "conda.lock") << conda_lock(package, version) << std::flush))
    throw EnvironmentError("cannot write into " + folder.string());
  fetch_step({"/usr/bin/env", "CLEW_DESTINATION=", "/bin/sh", "-ec",
              std::string(conda_function()) + R"(clew_conda "$@")", "sh", root.filename().string(),
              package + "==" + version, "conda.lock"},
             folder, deadline);
}

}  // namespace clew
