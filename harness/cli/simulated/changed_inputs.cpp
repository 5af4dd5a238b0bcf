#include "harness/cli/simulated/changed_inputs.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>

#include "harness/cli/simulated/guest_places.h"
#include "harness/cli/simulated/input_hashes.h"
#include "harness/cli/test_runs.h"
#include "harness/io/regular_file.h"
#include "harness/systems/described/described_system.h"
#include "reports/wording.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// Where a file that the first run has read is now.
std::string present_path(const std::string& file, const SimulationRecord& first,
                         const GuestView& view, const fs::path& old_project,
                         const fs::path& project) {
  if (const auto seen = first.guest_paths.find(file); seen != first.guest_paths.end())
    return view.host_path(seen->second);
  if (old_project.empty() || !is_at_or_below(file, old_project.native())) return file;
  return project.native() + file.substr(old_project.native().size());
}

// Another program in the place of a recorded one shows as a changed file. These are elsewhere.
std::vector<std::string> other_programs(const SimulationRecord& first, const GuestView& view) {
  std::vector<std::string> others;
  for (const GuestView::Place& program : view.programs) {
    std::error_code error;
    const bool is_known =
        first.view
            ? std::ranges::count(first.view->programs, program.guest, &GuestView::Place::guest) > 0
            : first.inputs.contains(program.host) || fs::is_directory(program.host, error);
    if (!is_known) others.push_back("the server is now " + program.host);
  }
  return others;
}

void compare_platforms(const SimulationRecord& first, ChangedInputs& changed) {
  SimulationRecord now;
  add_input_hashes(now, {});
  changed.clew = first.clew != now.clew;
  if (first.platform.empty() && first.machine != now.machine)
    changed.platform.push_back("the machine was " + first.machine + ", and is " + now.machine);
  for (const auto& [what, then] : first.platform)
    if (const auto it = now.platform.find(what); it != now.platform.end() && it->second != then)
      changed.platform.push_back("the " + what + " was " + then + ", and is " + it->second);
  if (first.view)
    for (const std::string& name : first.view->unrecorded)
      if (std::getenv(name.c_str()) == nullptr)
        changed.platform.push_back("the variable " + name + " is not set");
}

void print_changes(const char* heading, std::vector<std::string> changes, const Voice& voice) {
  constexpr std::size_t most = 5;
  if (const std::size_t all = changes.size(); all > most && !voice.verbose) {
    changes.resize(most);
    changes.push_back("and " + std::to_string(all - most) + " more; --verbose names all");
  }
  for (const std::string& change : changes)
    std::fprintf(stderr, "  %-9s %s\n", std::exchange(heading, ""), plain(change, 500).c_str());
}

}  // namespace

bool is_platform_file(const fs::path& file, const std::string& description) {
  constexpr std::array folders{"/bin", "/etc", "/lib", "/lib64", "/sbin", "/usr"};
  const auto holds_it = [&](const char* folder) { return is_at_or_below(file.native(), folder); };
  return std::ranges::any_of(folders, holds_it) && !holds_it("/usr/local") &&
         description.find(file.native()) == description.npos &&
         description.find('"' + file.filename().native() + '"') == description.npos;
}

ChangedInputs changed_inputs(const TestArguments& test, const fs::path& folder,
                             const Voice& voice) {
  if (!test.replayed) return {};
  const SimulationRecord& first = *test.replayed;
  const GuestView view = guest_places(test, *prepared_system(test, voice));
  const fs::path copy = folder / "system.toml";
  const KeptDescription then(fs::exists(copy) ? read_regular_file(copy) : ""),
      now(description_to_keep(test.system));
  ChangedInputs changed{.servers = other_programs(first, view)};
  const bool has_other_programs = !changed.servers.empty();
  if (then.text != now.text) changed.servers.push_back(test.system + " has changed");
  compare_platforms(first, changed);
  for (const auto& [file, sum] : first.inputs) {
    const std::string path = present_path(file, first, view, then.folder, now.folder);
    if (has_hash(path, sum)) continue;
    std::error_code error;
    const bool exists = fs::exists(path, error);
    const bool is_placed = first.guest_paths.contains(file) ||
                           std::ranges::count(view.programs, path, &GuestView::Place::host) > 0;
    if (!exists && is_placed && has_other_programs) continue;  // It belonged to the old server.
    auto& list =
        is_placed || !is_platform_file(file, then.text) ? changed.servers : changed.platform;
    list.push_back(path + (exists ? " has changed" : " is missing"));
  }
  return changed;
}

void print_changed_inputs(const ChangedInputs& changed, const Voice& voice) {
  if (changed.empty() || voice.quiet) return;
  std::fputs("clew: these are not as in the recorded run, so the replay may differ:\n", stderr);
  print_changes("servers", changed.servers, voice);
  if (changed.clew) print_changes("clew", {"this is another build"}, voice);
  print_changes("platform", changed.platform, voice);
}

Value changed_inputs_value(const ChangedInputs& changed) {
  return Value::object(
      {{"servers", Value::List(changed.servers.begin(), changed.servers.end())},
       {"clew", changed.clew},
       {"platform", Value::List(changed.platform.begin(), changed.platform.end())}});
}

}  // namespace clew
