#include "harness/systems/described/described_version.h"

#include <cctype>

#include "harness/io/atomic_file.h"
#include "harness/systems/images/image.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// It is typed behind an @, and is a part of folder names.
void need_plain(const TomlSection& versions, const toml::node& node, const std::string& name) {
  if (!name.empty() && std::isalnum(static_cast<unsigned char>(name.front())) != 0 &&
      name.find("..") == name.npos && name.find_first_of("/@,=:*?$'\"\\ \t\n") == name.npos)
    return;
  versions.fail(node, "'" + name + "' is not a version name; write it as \"1.4.2\"");
}

void need_sha256(const TomlSection& section, const std::string& sum) {
  if (sum.empty()) return;
  if (sum.size() != 64 || sum.find_first_not_of("0123456789abcdef") != sum.npos)
    section.fail(*section.find("sha256"), "sha256 must be 64 digits, as sha256sum prints them");
}

// Commands that write the lock files into the folder of a fetch. As a part of its command they name
// its folder in the cache, so a changed lock is fetched anew.
std::string commands_for_locks(const TomlSection& section, const std::filesystem::path& folder) {
  constexpr std::size_t most = 100'000;  // Linux limits one argument to 128 KiB.
  const auto quoted = [](const std::string& text) {
    return "'" + replace_all(text, "'", R"('\'')") + "'";
  };
  std::string commands;
  for (const std::filesystem::path name : section.texts("locks")) try {
      commands +=
          "printf %s " + quoted(read_file(folder / name)) + " >" + quoted(name.filename()) + "; ";
    } catch (const UsageError& e) {  // A stored run is checked without them.
      return "echo " + quoted(std::string("ERROR: ") + e.what()) + " >&2; exit 1; ";
    }
  if (commands.size() > most) section.fail(*section.find("locks"), "locks may have 100 KB in all");
  return commands;
}

}  // namespace

std::vector<DescribedVersion> versions_in(const TomlSection& root,
                                          const std::filesystem::path& folder) {
  std::vector<DescribedVersion> versions;
  for (const auto& [name, node] : root.members("versions")) {
    need_plain(root, *node, name);
    const auto filled = [&, &name = name](const toml::node& text, const std::string& key) {
      const Template written = root.filled(text, key, {"here", "version"});
      try {
        return written.fill({{"here", folder.string()}, {"version", name}});
      } catch (const UsageError&) {
        return written.text();  // A reference without a value: only a run needs it, and says so.
      }
    };
    DescribedVersion version{.name = name};
    if (const toml::table* table = node->as_table()) {
      const TomlSection section(root.part("the version " + name, *table));
      const toml::node* program = section.find("program");
      if (program == nullptr)  // 1.1 = "..." is a table 1 with a key 1.
        root.fail(*node, "the version " + name +
                             " has no program; write versions in quotes, such as " +
                             "\"1.1\" = \"{here}/my-server-1.1\"");
      section.need_known({"program", "fetch", "locks", "sha256"});
      version.program = filled(*program, "program");
      if (const toml::node* fetch = section.find("fetch"))
        version.fetch = commands_for_locks(section, folder) + filled(*fetch, "fetch");
      else if (const toml::node* locks = section.find("locks"))
        section.fail(*locks, "locks are files for fetch: add it, or remove them");
      version.sha256 = section.text("sha256");
      need_sha256(section, version.sha256);
    } else {
      version.program = filled(*node, "the version " + name);
    }
    if (version.fetch.empty())
      version.program = is_image_name(version.program) ? image_name_from(folder, version.program)
                                                       : (folder / version.program).string();
    versions.push_back(std::move(version));
  }
  return versions;
}

std::vector<ServerSource> sources_in(const std::vector<DescribedVersion>& versions) {
  std::vector<ServerSource> sources;
  for (const DescribedVersion& each : versions)
    sources.push_back(
        {.kind = each.fetch.empty() ? ServerSource::Kind::path : ServerSource::Kind::command,
         .versions = each.name,
         .program = each.program,
         .sha256 = each.sha256,
         .main = each.fetch});
  return sources;
}

}  // namespace clew
