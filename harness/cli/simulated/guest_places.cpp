#include "harness/cli/simulated/guest_places.h"

#include "harness/cli/cache.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/simulated/input_hashes.h"
#include "harness/error.h"
#include "harness/node/container/image_programs.h"
#include "harness/systems/described/described_system.h"
#include "harness/systems/found_in_path.h"
#include "harness/systems/servers.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

// They are the same everywhere, and most paths below them have nothing to do with the servers.
bool is_shared_folder(const fs::path& folder) {
  return contains({"/", "/tmp", "/dev/shm", "/usr", "/usr/local"}, folder.native());
}

// Four folders down, or more if `text` climbs that far.
std::string deep_inside(std::string mirror, const std::string& text) {
  mirror += "/_/_/_/_";
  for (std::string climb = "../../.."; text.find(climb) != text.npos; climb += "/..")
    mirror += "/_";
  return mirror;
}

void add_folder_place(GuestView& view, const fs::path& folder, const std::string& guest) {
  std::error_code error;
  const fs::path real = fs::canonical(folder, error);
  if (error || is_shared_folder(real)) return;
  view.places.push_back({real, guest});
  if (folder.native() != real.native()) view.places.push_back({folder, guest});
}

// A link stays one: a program may go by the name that it was called by.
fs::path in_real_folder(const fs::path& file) {
  std::error_code error;
  if (fs::is_directory(file, error)) return fs::canonical(file, error);
  return fs::weakly_canonical(file.parent_path(), error) / file.filename();
}

bool is_installed(const fs::path& program) {
  return contains({"bin", "sbin"}, program.parent_path().filename().native());
}

void add_program_place(GuestView& view, const fs::path& program, const fs::path& guest) {
  const fs::path real = in_real_folder(program), prefix = program.parent_path().parent_path();
  view.places.push_back({real, guest});
  if (program.native() != real.native()) view.places.push_back({program, guest});
  if (is_installed(real) && is_installed(guest) &&
      in_real_folder(prefix) == real.parent_path().parent_path())
    add_folder_place(view, prefix, guest.parent_path().parent_path());
}

std::vector<fs::path> server_programs(const TestArguments& test, const System& system) {
  if (const auto* versions = dynamic_cast<const HasVersions*>(&system))
    return versions->servers().programs();
  if (!test.system_options.has("bin")) return {};
  const std::string bin = expanded_options(test).text("bin");
  if (bin.empty()) return {};
  const fs::path program = found_in_path(bin);
  std::error_code error;
  return fs::is_regular_file(program, error) ? std::vector{program} : std::vector<fs::path>{};
}

// Where the run that is replayed had this very program in `mirror`; otherwise empty.
std::string recorded_place(const TestArguments& test, const fs::path& program,
                           const std::string& mirror) {
  if (!test.replayed || !test.replayed->view) return {};
  const SimulationRecord& first = *test.replayed;
  for (const auto& [host, guest] : first.view->programs)
    if (const auto sum = first.inputs.find(first.view->host_path(guest));
        mirror_of(guest) == mirror && fs::path(guest).lexically_normal().native() == guest &&
        sum != first.inputs.end() && has_hash(program, sum->second))
      return guest;
  return {};
}

void add_server(GuestView& view, const TestArguments& test, const fs::path& program,
                const fs::path& cache) {
  const std::string mirror =
      std::string(mirror_root) + "server" + std::to_string(view.programs.size() + 1);
  GuestView usual = view;
  if (is_at_or_below(program.native(), cache.native())) {
    // The name of a release's folder has a hash of its fetch command, and so of {here}.
    add_folder_place(usual, cache / *program.lexically_relative(cache).begin(), mirror);
  } else if (mirror_of(fs::path(view.for_guests(program.native())).lexically_normal()) !=
             project_mirror()) {
    // Launchers find their libraries by the name "bin".
    const fs::path real = in_real_folder(program);
    fs::path folder = deep_inside(mirror, "");
    if (is_installed(real)) folder.replace_filename(real.parent_path().filename());
    add_program_place(usual, program, folder / real.filename());
  }
  const std::string recorded = recorded_place(test, program, mirror);
  if (recorded.empty() || recorded == usual.for_guests(program.native())) {
    view = std::move(usual);
  } else {
    add_program_place(view, program, recorded);
  }
  view.programs.push_back({program, view.for_guests(program.native())});
}

}  // namespace

KeptDescription::KeptDescription(const std::string& kept) : text(kept) {
  constexpr std::string_view key = "folder = ";
  const std::string line = kept.substr(0, kept.find('\n'));
  if (!line.starts_with(key)) return;
  try {
    const Value path = parse_json(line.substr(key.size(), line.rfind('"') + 1 - key.size()));
    if (!path.is_text()) return;
    folder = path.as_text();
    text.erase(0, line.size() + 1);
  } catch (const UsageError&) {}  // The user wrote this line, so the folder does not move.
}

GuestView guest_places(const TestArguments& test, const System& system) {
  GuestView view;
  const KeptDescription kept(description_to_keep(test.system));
  const fs::path cache = (cache_dir() / "").parent_path();
  add_folder_place(view, kept.folder, deep_inside(project_mirror(), kept.text));
  add_folder_place(view, cache, std::string(mirror_root) + "cache");
  for (const fs::path& program : server_programs(test, system))
    if (!is_in_image(program) && !is_image_name(program.native()))
      add_server(view, test, program, cache);
  return view;
}

}  // namespace clew
