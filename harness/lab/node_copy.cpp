#include "harness/lab/node_copy.h"

#include <sys/mount.h>

#include <algorithm>
#include <iomanip>
#include <sstream>
#include <thread>

#include "harness/error.h"
#include "harness/node/identity.h"
#include "harness/node/mounts.h"
#include "harness/service_files.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr Nanos copy_timeout = std::chrono::seconds(20), copy_poll = std::chrono::milliseconds(4);
constexpr std::uintmax_t largest_other_file = 1U << 20U, longest_log = 1U << 20U;

// Of an entry in a node's folder.
bool is_made_by_clew(const std::string& name, const Service& service) {
  const std::string log = Machine::log_of(service.name);
  return name == "data" || name == "disk" || name == "disk.log" || name == "settings.txt" ||
         name == log || name.starts_with(log + ".") || name.starts_with("crash-") ||
         name.starts_with("stacks") || name.starts_with("assertions-") ||
         std::ranges::any_of(service.files,
                             [&](const auto& file) { return file.path == name && !file.once; });
}

}  // namespace

NodeCopy::NodeCopy(Lab& lab, const Node& node, std::uint64_t seed)
    : node_(node),
      machine_(dynamic_cast<const HasContainers&>(lab.machine(node))),
      names_{node.name, hosts_text(lab.nodes())},
      disk_(dynamic_cast<ServedDisk&>(*lab.disk(node))),
      port_(make_unplugged_port(node.id, {lab.port_kind(), static_cast<int>(lab.nodes().size())})),
      original_(lab.machine(node).folder()),
      scratch_(original_ / "crash-scratch"),
      folder_(scratch_ / "node") {
  fs::create_directory(scratch_);
  mount_tmpfs(scratch_, 2 * LabOptions{}.tmpfs_bytes_per_node);
  disk_.ask("crash sample " + std::to_string(Rng::stream(seed, "crashes of " + node.name).next()));
}

NodeCopy::~NodeCopy() {
  ::umount2(scratch_.c_str(), MNT_DETACH);
  ::rmdir(scratch_.c_str());
  try {
    disk_.ask("crash stop");
  } catch (const std::exception&) { return; }  // The run reports a disk that is gone.
}

double NodeCopy::worth(std::string& trouble) {
  std::istringstream response(disk_.ask("crash best"));
  std::string ok;
  double worth = 0;
  if (std::string why; std::getline(response >> ok >> worth >> std::ws, why)) trouble = why;
  return worth;
}

std::optional<CrashState> NodeCopy::choose() {
  std::istringstream response(disk_.ask("crash choose"));
  std::string ok;
  Nanos::rep time = 0;
  CrashState state;
  if (!(response >> ok >> time >> state.kept >> state.synced_files >> std::quoted(state.moment)))
    return std::nullopt;
  state.at = Deadline(Nanos(time));
  std::getline(response, state.features);
  return state;
}

void NodeCopy::count_as_tested(const CrashState& state) {
  disk_.ask("crash tested" + state.features);
}

void NodeCopy::write_state(const fs::path& folder) {
  disk_.ask((std::ostringstream() << "crash write " << fs::absolute(folder)).str());
  for (const Deadline end = Clock::now() + copy_timeout; left(end) > Nanos{0};) {
    std::this_thread::sleep_for(copy_poll);
    const std::string response = disk_.ask("crash written").substr(3);
    if (response == "done") return;
    if (response != "busy") throw EnvironmentError(response);
  }
  throw HarnessError("copying the data of " + node_.name + " timed out");
}

std::string NodeCopy::restore(const CrashState& state, const std::vector<Service>& services) {
  fs::remove_all(folder_);
  write_state(folder_);
  std::string missing = copy_other_files(state, services);
  LocalMachine machine({.folder = folder_});
  for (const Service& service : services) put_files(machine, service);
  return missing;
}

// The disk has no image of these, so one that has changed since would not match the data.
std::string NodeCopy::copy_other_files(const CrashState& state,
                                       const std::vector<Service>& services) const {
  // The kernel stamps a file with the time of its last tick, so a later write can look earlier.
  constexpr Nanos longest_tick = std::chrono::milliseconds(10);
  const auto then = fs::file_time_type::clock::now() - (Clock::now() - state.at) - longest_tick;
  std::string missing;
  for (fs::recursive_directory_iterator it(original_), end; it != end; ++it) {
    const fs::path name = it->path().lexically_relative(original_);
    if (std::ranges::any_of(services,
                            [&](const Service& each) { return is_made_by_clew(name, each); })) {
      it.disable_recursion_pending();
    } else if (it->is_symlink()) {
      fs::copy_symlink(*it, folder_ / name);
    } else if (it->is_directory()) {
      fs::create_directory(folder_ / name);
    } else if (it->is_regular_file()) {
      if (it->file_size() <= largest_other_file) fs::copy_file(*it, folder_ / name);
      if (it->file_size() > largest_other_file || it->last_write_time() >= then) missing = name;
    }
  }
  for (const fs::path& layer : machine_.writable_layers())
    for (const auto& [name, stamp] : files_in_layer(layer))
      if (stamp.second >= then) missing = name;
  return missing;
}

IsolatedStart NodeCopy::start(const std::vector<Service>& services, bool yields, Deadline deadline,
                              const std::stop_token& stop) {
  std::vector<Command> commands(services.size());
  std::ranges::transform(services, commands.begin(), &Service::command);
  std::vector<std::string> names(services.size());
  std::ranges::transform(services, names.begin(), &Service::name);
  return start_isolated(
      {commands, port_, folder_, original_, scratch_ / "log", yields, names_, names}, deadline,
      stop);
}

std::string NodeCopy::log() const {
  const LocalMachine machine({.folder = scratch_});
  return machine.read("log", std::max(machine.size_of("log"), longest_log) - longest_log,
                      longest_log);
}

}  // namespace clew
