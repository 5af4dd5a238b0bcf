#include "harness/campaigns/launcher/test_identity.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/campaigns/launcher/launcher.h"
#include "harness/campaigns/launcher/scratch.h"
#include "harness/campaigns/launcher/secret_digest.h"
#include "harness/cli/images.h"
#include "harness/cli/options/masked_options.h"
#include "harness/cli/options/run_command.h"
#include "harness/cli/shell.h"
#include "harness/cli/simulated/changed_inputs.h"
#include "harness/cli/simulated/guest_places.h"
#include "harness/cli/simulated/input_hashes.h"
#include "harness/io/atomic_file.h"
#include "harness/io/json_fields.h"
#include "harness/io/record_fields.h"
#include "harness/io/sha256.h"
#include "harness/secrets/references.h"
#include "harness/store/simulation_file.h"
#include "harness/systems/described/described_system.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> files_named_in(const KeptDescription& description) {
  std::vector<fs::path> paths;
  const std::string text = replace_all(description.text, "{here}", description.folder.string());
  for (std::size_t at = 1; (at = text.find('/', at)) != std::string::npos; ++at) {
    if (std::string_view("\"' =").find(text[at - 1]) == std::string_view::npos) continue;
    // It is one argument, or a word of a command line.
    for (const char* ends : {"\"'\n", "\"'\n :;"}) {
      const fs::path file = text.substr(at, text.find_first_of(ends, at) - at);
      if (std::error_code error; fs::is_regular_file(file, error)) paths.push_back(file);
    }
  }
  return paths;
}

std::vector<fs::path> files_of(const fs::path& program) {
  constexpr std::size_t most_files = 10'000;
  std::error_code error;
  if (!fs::is_directory(program, error)) return {program};
  std::vector<fs::path> paths;
  for (fs::recursive_directory_iterator it(program, error);
       !error && it != fs::recursive_directory_iterator() && paths.size() < most_files;
       it.increment(error))
    if (it->is_regular_file(error)) paths.push_back(*it);
  return paths;
}

std::string short_digest(const std::set<std::string>& parts) {
  constexpr std::size_t digits = 12;
  return to_hex(sha256(join({parts.begin(), parts.end()}, "\n"))).substr(0, digits);
}

bool is_of_system(const OptionRow& row) {
  return row.group.starts_with("Options of the system") && !row.values.empty();
}

std::vector<fs::path> named_files(const TestArguments& test, const System& system) {
  std::vector<fs::path> files = files_named_in(KeptDescription(description_to_keep(test.system)));
  for (const GuestView::Place& program : guest_places(test, system).programs)
    std::ranges::move(files_of(program.host), std::back_inserter(files));
  return files;
}

// Only then does clew know what they read without watching them.
bool are_supplied_by_clew(const TestArguments& test) {
  return !is_toml_system(test.system) && !test.is_given("bin") &&
         test.versions.value_or("").find('/') == std::string::npos;
}

// Python reads a module or the cache that an earlier run has left of it.
fs::path source_of(const fs::path& file) {
  if (file.parent_path().filename() != "__pycache__") return file;
  const std::string name = file.filename();
  return file.parent_path().parent_path() / (name.substr(0, name.find('.')) + ".py");
}

std::vector<fs::path> files_read_by(const RunRecord& run) {
  std::vector<fs::path> files;
  if (const auto simulation = run.results ? read_simulation_file(run.folder) : std::nullopt)
    for (const auto& [file, hash] : simulation->inputs)
      if (std::error_code none; fs::exists(source_of(file), none)) files.push_back(source_of(file));
  return files;
}

// What the references in `text` stand for. One that has no value stops the runs anyway.
std::string values_of_references(std::string_view text, const fs::path& folder) {
  std::string values;
  for (std::size_t at = 0; (at = text.find('{', at)) != text.npos; ++at)
    if (const std::size_t length = reference_length(text.substr(at)); length > 0)
      values += expand_references(text.substr(at, length), folder) + "\n";
  return values;
}

// The default workload comes first, so that the result does not depend on that of `test`. Empty if
// the servers cannot be simulated.
std::vector<fs::path> probed_files(const TestArguments& test) {
  const CampaignScratch scratch;
  RunCommand command(test.asked_system());
  for (const RunCommand::Option& option : RunCommand(test).options)
    if (std::ranges::any_of(test.rows, [&](const OptionRow& row) {
          return row.name == option.name && is_of_system(row);
        }))
      command.options.push_back(option);
  command.set("cluster", "sim").set("nemesis", "none").set("time-limit", "1s").set("seed", "1");
  ChildCommand child = simulation_limits(Deadline::max());
  child.words = command.arguments();
  RunRecord run = launch_trial(child, scratch.path(), {});
  if (run.exit_code == exit_usage) {
    child.words = command.set("workload", test.workload).arguments();
    run = launch_trial(child, scratch.path(), {});
  }
  return files_read_by(run);
}

}  // namespace

// Paths are left out, since each night may put the same build elsewhere.
std::string digest_of_named_files(const TestArguments& test, const System& system) {
  std::set<std::string> parts{system.version(),
                              KeptDescription(description_to_keep(test.system)).text};
  for (const Image* image : images_of(system)) parts.insert(image->id);
  for (const fs::path& file : named_files(test, system)) parts.insert(hash_of_input(file));
  for (const OptionRow& row : test.rows)
    if (is_of_system(row) && row.name != "bin")
      parts.insert(row.name + "=" + join(row.values, " "));
  return short_digest(parts);
}

ServerBuild::ServerBuild(const TestArguments& test, const System& system)
    : is_probed_(!are_supplied_by_clew(test)) {
  if (test.runs_already || (is_probed_ && test.over_ssh)) return;
  const std::vector<fs::path> read = is_probed_ ? probed_files(test) : std::vector<fs::path>{};
  if (is_probed_ && read.empty() && images_of(system).empty()) return;
  const std::string description = KeptDescription(description_to_keep(test.system)).text;
  std::set<std::string> all{digest_of_named_files(test, system)}, portable = all;
  for (const fs::path& file : named_files(test, system)) files_[file] = hash_of_input(file);
  for (const fs::path& file : read) {
    const std::string& hash = files_[file] = hash_of_input(file);
    // Each machine has its own names and caches there.
    if (!file.native().starts_with("/etc/")) all.insert(hash);
    if (!is_platform_file(file, description)) portable.insert(hash);
  }
  digest_ = is_probed_ ? short_digest(all) : *all.begin();
  portable_ = is_probed_ ? short_digest(portable) : digest_;
}

std::string ServerBuild::changed_file() const {
  for (const auto& [file, hash] : files_)
    if (hash_of_input(file) != hash) return file;
  return {};
}

std::string ServerBuild::secret_contents() const {
  constexpr std::uintmax_t largest_read = 1U << 20U;
  std::string contents;
  for (const auto& [file, hash] : files_)
    if (std::error_code none; hash.ends_with(" bytes") && fs::file_size(file, none) <= largest_read)
      contents += read_file(file);
  return contents;
}

TestIdentity::TestIdentity(const TestArguments& test, const ServerBuild& build) : build_(build) {
  if (!build.is_known()) return;
  TestArguments masked = test;
  OptionMasker(shell_command(test.given)).mask_recorded(masked);
  std::set<std::string> parts{CLEW_VERSION, build.digest(), test.workload};
  RunCommand command(masked);
  command.erase({"store", "name", "batch", "shard", "test-count", "seed", "bin", "ci", "keep",
                 "keep-failures", "on-finish"});
  for (const RunCommand::Option& option : command.options) {
    std::error_code none;
    const std::string value = option.value.value_or("");
    parts.insert(option.name + "=" +
                 (fs::is_regular_file(value, none) ? hash_of_input(value) : value));
  }
  for (const KnownIssue& issue : test.known_issues) parts.insert(JsonFields::line(issue));
  const KeptDescription description(description_to_keep(test.system));
  if (const std::string secrets = build.secret_contents() +
                                  values_of_references(description.text, description.folder) +
                                  values_of_references(join(test.given, " "), {});
      !secrets.empty())
    parts.insert(secret_digest(secrets));
  digest_ = short_digest(parts);
}

RunStamp TestIdentity::stamp(const RunRecord& run) const {
  if (digest_.empty() || !build_.changed_file().empty()) return {};
  RunStamp stamp{digest_, build_.portable_digest()};
  for (const fs::path& file : files_read_by(run))
    if (build_.lacks(file)) stamp.inputs.push_back({file, hash_of_input(file)});
  return stamp;
}

bool TestIdentity::is_of(const RunStamp& stamp) const {
  return !digest_.empty() && stamp.identity == digest_ && are_unchanged(stamp.inputs);
}

bool are_unchanged(const std::vector<RunStamp::Input>& inputs) {
  return std::ranges::all_of(inputs, [](const auto& it) { return has_hash(it.path, it.hash); });
}

}  // namespace clew
