#pragma once

#include <optional>
#include <string>
#include <vector>

namespace clew {

struct TestArguments;

// The system and options of a run that is yet to start. Campaigns edit this, and render it as
// arguments only to start, print or store it.
struct RunCommand {
  struct Option {
    std::string name{};                  // Without the dashes.
    std::optional<std::string> value{};  // A flag has none.
    bool operator==(const Option&) const = default;
  };

  // Each of `stored` is "--name" or "--name=value", as in TestArguments::given and in files.
  explicit RunCommand(std::string its_system = "", const std::vector<std::string>& stored = {});
  explicit RunCommand(const TestArguments& test);

  const Option* find(std::string_view name) const;
  RunCommand& set(const std::string& name, std::optional<std::string> value = {});
  RunCommand& erase(std::initializer_list<std::string_view> names);
  RunCommand& add(const RunCommand& more);  // Its options, beside those of the same name.
  // As --bin if the system of `test` has that option, and otherwise as its version.
  RunCommand& set_program(const TestArguments& test, const std::string& path);

  std::vector<std::string> stored_options() const;
  // `start`, such as {"clew", "test"}, and then the system and the options.
  std::vector<std::string> arguments(std::vector<std::string> start = {}) const;
  TestArguments parse() const;  // Throws UsageError.

  std::string system;
  std::vector<Option> options{};
};

}  // namespace clew
