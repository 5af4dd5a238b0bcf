#include "harness/systems/described/programs.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "harness/error.h"
#include "harness/systems/described/plain_system.h"
#include "harness/util/nearest.h"

namespace clew {
namespace {

bool names_version(const Template& text) {
  const std::vector<std::string> names = text.names();
  return contains(names, "program") || contains(names, "version");
}

// Its program is not there before it is fetched.
bool is_fetched(const DescribedService& service) {
  return service.container || names_version(service.command.front());
}

void need_service_programs(Description what, const Variables& options) {
  if (!what.version_command.empty())
    what.services.push_back({.command = what.version_command, .line = 1});
  std::erase_if(what.services, is_fetched);
  Options given;
  for (DescribedOption& option : what.options) {
    option.flag = false;
    given.set(option.name, {options.at(option.name)});
  }
  PlainSystem(what, given).need_local_programs();
}

void need_client_program(const Description& what, Variables values) {
  values["here"] = what.folder.string();
  const std::string name = what.client_command.front().fill(values);
  if (name.empty()) return;  // An option that was not given: the next word is the program.
  if (::access((what.folder / name).c_str(), X_OK) == 0) return;
  const char* path = std::getenv("PATH");
  std::istringstream folders(std::string(path != nullptr ? path : "") + ":/usr/bin:/bin");
  if (name.find('/') == std::string::npos)
    for (std::string folder; std::getline(folders, folder, ':');)
      if (::access((what.folder / folder / name).c_str(), X_OK) == 0) return;
  throw EnvironmentError(what.place(what.speaks.begin()->second) + ": the client program '" + name +
                         "' cannot be executed; install it, or write its path");
}

}  // namespace

void need_described_programs(const Description& what, const Variables& options) {
  need_service_programs(what, options);
  if (!what.client_command.empty() && !what.client_container &&
      !names_version(what.client_command.front()))
    need_client_program(what, options);
}

bool has_local_client(const Description& what) {
  return !what.client_command.empty() && !what.client_container &&
         std::ranges::none_of(what.client_command, names_version) &&
         std::ranges::none_of(what.client_environment, names_version,
                              &std::pair<std::string, Template>::second);
}

}  // namespace clew
