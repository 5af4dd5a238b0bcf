#include "harness/systems/described/described_system.h"

#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/error.h"
#include "harness/io/regular_file.h"
#include "harness/io/toml_file.h"
#include "harness/secrets/credentials.h"
#include "harness/systems/described/container_sections.h"
#include "harness/systems/described/description.h"
#include "harness/systems/described/guarded_system.h"
#include "harness/systems/described/known_issue_table.h"
#include "harness/systems/described/masked_description.h"
#include "harness/systems/described/membered_system.h"
#include "harness/systems/described/versioned_system.h"
#include "harness/systems/description_format.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// A description with what the registry borrows of it. They are kept as long as the registry.
struct Kept {
  Description description{};
  std::optional<Description> in_image{};  // For --bin IMAGE.
  MaskedDescription masked{};
  std::vector<OptionSpec> options{};             // With masked defaults: --help prints them.
  std::map<std::string, std::string> written{};  // By option: its default or flag as in the file.
};

std::map<std::string, std::unique_ptr<Kept>>& kept_descriptions() {
  static std::map<std::string, std::unique_ptr<Kept>> all;
  return all;
}

// The options with the values of their references, which are added to `references`.
Options resolved_options(const Kept& kept, Options given, std::vector<ReferenceUse>& references) {
  for (const DescribedOption& option : kept.description.options) {
    if (option.flag && !given.flag(option.name)) continue;
    ReferenceUse use{.where = "--" + option.name, .text = given.text(option.name)};
    if (option.flag || use.text == kept.masked.values.at(option.name)) {
      use.text = kept.written.at(option.name);
      use.folder = kept.description.folder;
      use.env_file = kept.description.env_file;
    }
    if (!option.flag)
      given.set(option.name, {expand_references(use.text, use.folder, use.env_file)});
    references.push_back(std::move(use));
  }
  return given;
}

// If --bin names an image in place of a program, {bin} becomes the name of the default program,
// which the image must have in its PATH.
const Description& description_for(const Kept& kept, Options& given) {
  const Description& what = kept.description;
  if (!kept.written.contains("bin") || !given.has("bin") || !containers_of(what).empty() ||
      !is_image_name(given.text("bin")) || is_image_name(kept.written.at("bin")))
    return what;
  if (!kept.in_image)
    throw UsageError("--bin: " + what.title +
                     " takes a program, not an image; to test an image, write a TOML file that has "
                     "image in its [service]");
  given.set(bin_image_option, {image_name_from("", given.text("bin"))});
  given.set("bin", {fs::path(kept.written.at("bin")).filename().string()});
  return *kept.in_image;
}

template <class Kind>
std::unique_ptr<System> made(const Kept& kept, const Options& typed) {
  std::vector<ReferenceUse> references = kept.masked.references;
  Options given = resolved_options(kept, typed, references);
  const Description& what = description_for(kept, given);
  if (what.versions.empty()) return std::make_unique<GuardedSystem<Kind>>(what, given, references);
  return std::make_unique<GuardedSystem<VersionedSystem<Kind>>>(what, given, references);
}

const Kept& register_description(const std::string& system, const fs::path& file) {
  std::unique_ptr<Kept>& kept = kept_descriptions()[system];
  auto fresh = std::make_unique<Kept>(Kept{.description = read_description(file)});
  fresh->masked = mask_description(fresh->description);
  if (!fresh->masked.summary.empty()) fresh->description.summary = fresh->masked.summary;
  for (const std::string& name : fresh->masked.credential_options) mark_credential_option(name);
  for (DescribedOption& option : fresh->description.options) {
    fresh->written[option.name] = option.value;
    if (option.flag)
      option.value =
          expand_references(option.value, fresh->description.folder, fresh->description.env_file);
    fresh->options.push_back(
        {.name = option.name,
         .kind = option.flag ? OptionSpec::Kind::flag : OptionSpec::Kind::text,
         .fallback = option.flag ? std::string_view()
                                 : std::string_view(fresh->masked.values.at(option.name)),
         .help = option.help});
  }
  fresh->description.name = system;
  fresh->description.title = title_of(system);
  fresh->in_image = with_bin_in_image(fresh->description);
  kept = std::move(fresh);
  const Description& what = kept->description;
  SystemRegistry::instance().add(
      what.name, {what.summary, kept->options, [&what, &all = *kept](const Options& given) {
                    if (what.members) return made<MemberedSystem>(all, given);
                    if (what.leader) return made<LedSystem>(all, given);
                    return made<PlainSystem>(all, given);
                  }});
  return *kept;
}

std::string text_to_keep(const Kept& kept) {
  const Description& what = kept.description;
  const std::string& text = kept.masked.text;
  if (what.says_folder) return text;
  // A key of the top must come before the first table.
  return "folder = " + toml_string(what.folder) + "  # Where this file was when the run began.\n" +
         text;
}

class TomlFormat final : public DescriptionFormat {
 public:
  static constexpr std::string_view name = "toml";
  static constexpr std::string_view summary = "systems that a TOML file describes";

  Loaded load(const std::string& system, const fs::path& file) const override {
    const Kept& kept = register_description(system, file);
    return {kept.description.existing, text_to_keep(kept), kept.description.known_issues,
            kept.description.defaults, kept.description.aliases};
  }
  std::vector<KnownIssue> known_issues_in(const fs::path& file) const override {
    return known_issues_in_file(file);
  }
};

const Register<DescriptionFormat, TomlFormat> toml_registered;

}  // namespace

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

}  // namespace clew
