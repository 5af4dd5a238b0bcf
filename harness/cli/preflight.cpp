#include "harness/cli/preflight.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <set>
#include <sstream>

#include "harness/capabilities/simulated_faults.h"
#include "harness/cli/options/chosen_system.h"
#include "harness/cli/remote_access.h"
#include "harness/error.h"
#include "harness/node/clock/clock_look.h"
#include "harness/node/disk/fuse_disk.h"
#include "harness/run/run.h"
#include "harness/sim/cluster/simulated_cluster.h"
#include "harness/systems/described/has_description.h"
#include "harness/systems/servers.h"
#include "harness/util/program_name.h"
#include "nemesis/schedule/plan.h"
#include "workloads/fit.h"

namespace clew {
namespace {

// Servers::prepare() for a program on this machine, which is not run to learn its version.
void look_for_server(const ServerTable& table, const std::string& bin, const std::string& version,
                     const TestArguments& test) {
  if (is_image_name(bin.empty() ? version : bin)) return;
  Servers servers(table, bin);
  servers.ask_versions_by([](const std::filesystem::path&) { return std::string(); });
  if (bin.empty()) servers.ask(version, test.nodes);
  servers.prepare({});
}

// The steps of an upgrade, and the versions of single nodes: "n1=1.1,n2=1.2".
std::set<std::string> wanted_versions(const Servers& servers, const TestArguments& test) {
  const std::vector<std::string> steps = servers.steps();
  std::set<std::string> versions(steps.begin(), steps.end());
  std::istringstream parts(test.versions.value_or(""));
  for (std::string part; std::getline(parts, part, ',');)
    if (const std::size_t equals = part.find('='); equals != std::string::npos)
      versions.insert(part.substr(equals + 1));
  return versions;
}

bool is_local_version(const ServerTable& table, const std::string& version) {
  if (version.find('/') != std::string::npos) return true;
  for (const ServerVersion& known : known_versions(table))
    if (known.version == version)
      return known.source->kind == ServerSource::Kind::path &&
             !is_image_name(known.source->program);
  return false;
}

void need_local_servers(const TestArguments& test, const Servers& servers) {
  const ServerTable& table = servers.table();
  if (!table.described && test.system_options.has("bin"))
    if (const std::string bin = expanded_options(test).text("bin"); !bin.empty())
      return look_for_server(table, bin, "", test);
  for (const std::string& version : wanted_versions(servers, test))
    if (is_local_version(table, version)) look_for_server(table, "", version, test);
}

// With --existing, make_system() returns a wrapper that has none of the optional interfaces.
std::unique_ptr<System> unwrapped_system(const TestArguments& test) {
  return SystemRegistry::instance().find("system", test.system).make(expanded_options(test));
}

}  // namespace

PlannedCluster::PlannedCluster(const TestArguments& test) : test_(test) {
  for (const std::string& name : test.nodes)
    nodes_.push_back({.id = static_cast<int>(nodes_.size()) + 1, .name = name});
}

std::string PlannedCluster::why_not(Need need) const {
  if (!test_.existing.empty() && !(test_.over_ssh && need == Need::cut_links))
    return ExistingCluster({}, {}).why_not(need);
  if (test_.over_ssh) {
    const std::string why = remote_access(test_.ssh)->why_never(need);
    return why.empty() ? why : nodes_.front().name + ": " + why;
  }
  if (test_.simulated) return sim::why_not_simulated(need);
  if (need == Need::stall_threads || need == Need::single_connections) return only_simulated;
  if (need == Need::lossy_disks) return FuseDisk::why_not();
  if (need != Need::bend_clocks) return {};
  static const std::string why = why_clocks_cannot_be_bent();  // It takes a quarter of a second.
  return why.empty() ? why
                     : why + "; " + std::string(program_name()) + " doctor shows what is missing";
}

Machine& PlannedCluster::machine(const Node& node) {
  throw HarnessError("a planned cluster has no machine " + node.name);
}

Fd PlannedCluster::dial(const Node& node, std::uint16_t /*port*/, Deadline /*deadline*/,
                        std::string& /*why*/) {
  throw HarnessError("a planned cluster cannot connect to " + node.name);
}

void warn_of_unused_operations(const TestArguments& test) {
  static std::set<std::string> warned;  // A matrix has many runs of one system.
  const auto system = unwrapped_system(test);
  const auto* described = dynamic_cast<const HasDescription*>(system.get());
  if (described == nullptr || !warned.insert(test.system).second) return;
  for (const UnusedOperation& unused : unused_operations(*system))
    std::fprintf(stderr, "clew: warning: %s: no workload will use the operation '%s'; %s\n",
                 described->place_of(unused.name).c_str(), unused.name.c_str(),
                 unused.advice.c_str());
}

void need_secrets(const TestArguments& test) {
  const auto system = unwrapped_system(test);
  if (const auto* described = dynamic_cast<const HasDescription*>(system.get()))
    return need_references(described->references());
  std::vector<ReferenceUse> uses;
  for (const auto& [name, values] : test.system_options.all())
    for (const std::string& value : values) uses.push_back({.where = "--" + name, .text = value});
  need_references(uses);
}

void need_local_programs(const TestArguments& test, const System& system) {
  if (const auto* versions = dynamic_cast<const HasVersions*>(&system))
    need_local_servers(test, versions->servers());
  if (const auto* described = dynamic_cast<const HasDescription*>(&system))
    described->need_programs();
}

void need_possible_faults(const TestArguments& test, const System& system, const RunSpec& spec) {
  const bool in_lab = !test.ssh.is_used() && test.existing.empty() && !test.simulated;
  if (in_lab && spec.uses_lossy_disks())
    if (const std::string why = FuseDisk::why_not(); !why.empty())
      throw EnvironmentError("no disk can lose anything here: " + why + "; " +
                             std::string(program_name()) + " doctor shows what is missing");
  if (const std::string why = why_impossible(spec, PlannedCluster(test), system); !why.empty())
    throw EnvironmentError(why);
}

void need_writable_store(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::path existing = std::filesystem::absolute(folder);
  while (!std::filesystem::exists(existing, error) && existing.has_relative_path())
    existing = existing.parent_path();
  int why = ENOTDIR;
  if (std::filesystem::is_directory(existing, error))
    why = ::access(existing.c_str(), W_OK | X_OK) == 0 ? 0 : errno;
  if (why != 0)
    throw EnvironmentError("cannot make the folder " + folder.string() + ": " +
                           std::generic_category().message(why) +
                           "; choose another one with --store DIR");
}

}  // namespace clew
