#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/cli/options/option_set.h"
#include "harness/system.h"

namespace clew {

class HasVersions;
struct TestArguments;

// "etcd@3.5.16": a system, and which version of it.
struct SystemWord {
  std::string name{};
  std::optional<std::string> versions{};  // What stands behind the @; see Servers::ask.
};
SystemWord read_system(const std::string& word);

// The options of a built-in system, with the values of {env:NAME} and {file:PATH} that are
// available. A TOML-defined system expands its own.
Options expanded_options(const TestArguments& test);

// A system that is one server gets one node where nobody says how many. Throws UsageError where
// somebody wants more, or another number than a system's roles have.
void fit_nodes_to_system(TestArguments& test, const OptionSet& command);

// The system that is to be tested, in the versions that were asked for. Throws UsageError where
// there is none, or they do not follow each other in an upgrade.
std::unique_ptr<System> make_system(const TestArguments& test);

// Of a program of the user's own that is known only once the system is prepared: asked again then.
void need_upgradable(const HasVersions& versions, const TestArguments& test);

}  // namespace clew
