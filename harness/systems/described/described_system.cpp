#include "harness/systems/described/described_system.h"

#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "harness/error.h"
#include "harness/regular_file.h"
#include "harness/systems/described/description.h"
#include "harness/systems/described/guarded_system.h"
#include "harness/systems/described/led_system.h"
#include "harness/systems/described/versioned_system.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// A description with what the registry borrows of it. They are kept as long as the registry.
struct Kept {
  Description description{};
  std::vector<OptionSpec> options{};
};

std::map<std::string, std::unique_ptr<Kept>>& kept_descriptions() {
  static std::map<std::string, std::unique_ptr<Kept>> all;
  return all;
}

template <class Kind>
std::unique_ptr<System> made(const Description& what, const Options& given) {
  if (what.versions.empty()) return std::make_unique<GuardedSystem<Kind>>(what, given);
  return std::make_unique<GuardedSystem<VersionedSystem<Kind>>>(what, given);
}

}  // namespace

void add_described_system(const std::string& system, const fs::path& file) {
  std::unique_ptr<Kept>& kept = kept_descriptions()[system];
  if (kept) return;
  auto fresh = std::make_unique<Kept>(Kept{.description = read_description(file)});
  for (const DescribedOption& option : fresh->description.options)
    fresh->options.push_back(
        {.name = option.name,
         .kind = option.flag ? OptionSpec::Kind::flag : OptionSpec::Kind::text,
         .fallback = option.flag ? std::string_view() : std::string_view(option.value),
         .help = option.help});
  fresh->description.name = system;
  fresh->description.title = title_of(system);
  kept = std::move(fresh);
  const Description& what = kept->description;
  SystemRegistry::instance().add(what.name,
                                 {what.summary, kept->options, [&what](const Options& given) {
                                    if (what.members) return made<MemberedSystem>(what, given);
                                    if (what.leader) return made<LedSystem>(what, given);
                                    return made<PlainSystem>(what, given);
                                  }});
}

std::map<std::string, std::string> add_described_systems() {
  std::map<std::string, std::string> mistakes;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(".", error)) {
    const std::string name = entry.path().filename();
    if (!is_described(name) || !entry.is_regular_file(error)) continue;
    try {
      // Matrices, schedules and options are TOML, too.
      if (read_regular_file(entry.path()).find("[client") != std::string::npos)
        add_described_system(name, name);
    } catch (const UsageError& e) { mistakes[name] = e.what(); }
  }
  return mistakes;
}

std::vector<ExistingNode> existing_nodes(const std::string& system) {
  const auto kept = kept_descriptions().find(system);
  const bool known = kept != kept_descriptions().end() && kept->second;
  return known ? kept->second->description.existing : std::vector<ExistingNode>{};
}

std::string description_to_keep(const std::string& system) {
  const auto kept = kept_descriptions().find(system);
  if (kept == kept_descriptions().end() || !kept->second) return {};
  const Description& what = kept->second->description;
  if (what.says_folder) return what.text;
  std::string folder = "folder = ";  // A key of the top must come before the first table.
  append_json_string(folder, what.folder.string());
  return folder + "  # Where this file was when the run began.\n" + what.text;
}

}  // namespace clew
