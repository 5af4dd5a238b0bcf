#include "harness/cli/options/shipped_systems.h"

#include <array>
#include <fstream>
#include <string_view>
#include <utility>

#include "harness/cli/cache.h"
#include "harness/error.h"
#include "harness/system.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/description_format.h"
#include "harness/systems/fetch/fetched.h"
#include "harness/util/nearest.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr auto shipped_files = std::to_array<std::pair<std::string_view, std::string_view>>({
#include "shipped_files.inc"
});

std::filesystem::path write_shipped_files(const std::filesystem::path& aside,
                                          Deadline /*deadline*/) {
  std::filesystem::path folder = aside / "files";
  std::filesystem::create_directories(folder);
  for (const auto& [name, text] : shipped_files)
    if (!(std::ofstream(folder / name) << text << std::flush))
      throw EnvironmentError("cannot write " + (folder / name).string() +
                             "; CLEW_CACHE=/some/folder names another cache");
  return folder;
}

}  // namespace

std::vector<std::string> shipped_systems() {
  std::vector<std::string> names;
  if (Registry<DescriptionFormat>::instance().entries().empty()) return names;
  for (const auto& [file, text] : shipped_files)
    if (std::string name = title_of(std::string(file));
        name != file &&
        (is_toml_system(name) || !SystemRegistry::instance().entries().contains(name)))
      names.push_back(std::move(name));
  return names;
}

bool is_shipped(const std::string& system) { return contains(shipped_systems(), system); }

// Each release has a folder of its own, so an old run replays with the client that it had.
std::filesystem::path file_of_system(const std::string& system) {
  if (!is_shipped(system)) return system;
  std::string all;
  for (const auto& [name, text] : shipped_files) all += text;
  return fetched(cache_dir(), {.name = "systems-" + std::to_string(std::hash<std::string>{}(all) %
                                                                   1'000'000'000),
                               .what = "the files of " + system,
                               .patience = std::chrono::minutes(1),
                               .fill = write_shipped_files}) /
         (system + ".toml");
}

void load_system(const std::string& system) {
  if (is_described(system) || is_shipped(system))
    add_described_system(system, file_of_system(system));
}

}  // namespace clew
