#include "harness/systems/fetch/debian_package.h"

#include <unistd.h>

#include <fstream>
#include <sstream>
#include <vector>

#include "harness/error.h"
#include "harness/node/process.h"
#include "harness/systems/fetch/fetched.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr const char* apt = "/usr/bin/apt-get";
constexpr const char* keys = "/usr/share/keyrings/debian-archive-keyring.gpg";
// Where a release moves some time after its support has ended, and later its key.
constexpr const char* retired_suites = "http://archive.debian.org/debian/";
constexpr const char* retired_keys = "/usr/share/keyrings/debian-archive-removed-keys.gpg";

// How this machine gets Debian.
struct Mirror {
  std::string url = "http://deb.debian.org/debian/";
  bool has_suite = false;  // apt knows it already.
};

// A list of packages that this machine's apt has, or would fetch.
struct AptList {
  std::string url{}, codename{}, suite{}, label{};
};

std::vector<AptList> apt_lists(const std::vector<std::string>& more, Deadline deadline) {
  std::vector<std::string> argv{apt, "indextargets", "--format",
                                "$(REPO_URI) $(CODENAME) $(SUITE) $(LABEL)",
                                "Created-By: Packages"};
  argv.insert(argv.end(), more.begin(), more.end());
  std::vector<AptList> lists;
  std::istringstream lines(run_command(argv, deadline).out);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    AptList& list = lists.emplace_back();
    words >> list.url >> list.codename >> list.suite;
    std::getline(words >> std::ws, list.label);
  }
  return lists;
}

Mirror find_mirror(const std::string& suite, Deadline deadline) {
  Mirror mirror;
  bool found = false;
  for (const AptList& list : apt_lists({}, deadline)) {
    if (list.label != "Debian") continue;
    found = true;
    mirror.url = list.url;
    mirror.has_suite = mirror.has_suite || list.codename == suite || list.suite == suite;
  }
  if (found) return mirror;
  // It has no lists yet, and cannot tell more than addresses.
  for (const AptList& list : apt_lists({"--no-release-info"}, deadline))
    if (list.url.ends_with("/debian/")) mirror.url = list.url;
  return mirror;
}

// apt with lists of its own in `folder`, which it can update without root.
std::vector<std::string> private_apt(const fs::path& folder) {
  fs::create_directories(folder / "lists/partial");
  fs::create_directories(folder / "apt/archives/partial");
  std::vector<std::string> words{apt};
  for (const std::string& option :
       {"Dir::State::lists=" + (folder / "lists").string(),
        "Dir::Cache=" + (folder / "apt").string(), std::string("Acquire::Languages=none"),
        std::string("Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false")})
    words.insert(words.end(), {"-o", option});
  return words;
}

void download(std::vector<std::string> get, const std::string& packages, const std::string& suffix,
              const fs::path& folder, Deadline deadline) {
  get.emplace_back("download");
  std::istringstream names(packages);
  for (std::string name; names >> name;) get.push_back(name + suffix);
  fs::create_directories(folder / "deb");
  fetch_step(get, folder / "deb", deadline);  // Goes on where it was cut off.
}

// Returns apt's error, or "" on success.
std::string update_lists(std::vector<std::string> get, const fs::path& folder,
                         Deadline deadline) try {
  get.insert(get.end(), {"--error-on=any", "update"});
  fetch_step(get, folder, deadline);
  return {};
} catch (const EnvironmentError& e) { return e.what(); }

// The machine's lists may be out of date, or absent, as in a container image.
void download_from_own_sources(const std::string& packages, const std::string& suffix,
                               const fs::path& folder, Deadline deadline) {
  try {
    return download({apt}, packages, suffix, folder, deadline);
  } catch (const EnvironmentError&) {
    if (left(deadline) == Nanos{0}) throw;
  }
  fs::remove_all(folder / "deb");  // New lists may name other versions.
  const std::vector<std::string> get = private_apt(folder);
  const std::string error = update_lists(get, folder, deadline);  // May be of an unrelated source.
  try {
    download(get, packages, suffix, folder, deadline);
  } catch (const EnvironmentError&) {
    if (error.empty()) throw;
    throw EnvironmentError(error);
  }
}

void download_from_suite(const std::string& packages, const std::string& suite,
                         const std::string& url, const fs::path& folder, Deadline deadline) {
  const bool has_keys = fs::exists(keys);
  const std::string signers =
      keys +
      (url == retired_suites && fs::exists(retired_keys) ? "," + std::string(retired_keys) : "");
  const fs::path sources = folder / "sources.list";
  std::ofstream(sources) << "deb " << (has_keys ? "[signed-by=" + signers + "] " : "") << url << " "
                         << suite << " main\n";
  std::vector<std::string> get = private_apt(folder);
  get.insert(get.end(), {"-o", "Dir::Etc::sourcelist=" + sources.string(), "-o",
                         "Dir::Etc::sourceparts=/dev/null"});
  // Otherwise apt prefers a newer version that is installed here, and cannot download it.
  get.insert(get.end(), {"-o", "Dir::State::status=/dev/null"});
  const std::string error = update_lists(get, folder, deadline);
  const bool is_retired =
      error.find("Release file") != error.npos || error.find(" 404 ") != error.npos;
  if (is_retired && url != retired_suites)
    return download_from_suite(packages, suite, retired_suites, folder, deadline);
  if (!error.empty())
    throw EnvironmentError(
        has_keys
            ? error
            : error +
                  "; Debian's keys are missing, run: sudo apt-get install debian-archive-keyring");
  download(get, packages, "", folder, deadline);
}

}  // namespace

bool has_apt() { return ::access(apt, X_OK) == 0; }

void unpack_debian_package(const std::string& packages, const std::string& suite,
                           const fs::path& folder, const fs::path& root, Deadline deadline) {
  if (!has_apt()) throw EnvironmentError("this machine has no apt");
  if (suite.empty())
    download_from_own_sources(packages, "", folder, deadline);
  else if (const Mirror mirror = find_mirror(suite, deadline); mirror.has_suite)
    download_from_own_sources(packages, "/" + suite, folder, deadline);
  else
    download_from_suite(packages, suite, mirror.url, folder, deadline);
  fs::remove_all(root);
  for (const auto& entry : fs::directory_iterator(folder / "deb"))
    if (entry.path().extension() == ".deb")
      fetch_step({"/usr/bin/dpkg-deb", "-x", entry.path().string(), root.string()}, folder,
                 deadline);
  if (!fs::exists(root))
    throw EnvironmentError("apt-get download " + packages + " left no .deb file");
}

}  // namespace clew
