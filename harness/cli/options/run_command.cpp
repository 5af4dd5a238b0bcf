#include "harness/cli/options/run_command.h"

#include <algorithm>

#include "harness/cli/options/test_arguments.h"
#include "harness/systems/images/image.h"

namespace clew {

RunCommand::RunCommand(std::string its_system, const std::vector<std::string>& stored)
    : system(std::move(its_system)) {
  for (const std::string& text : stored) {
    const std::size_t equals = text.find('=');
    options.push_back({text.substr(0, equals).substr(2)});
    if (equals != text.npos) options.back().value = text.substr(equals + 1);
  }
}

RunCommand::RunCommand(const TestArguments& test) : RunCommand(test.asked_system(), test.given) {}

const RunCommand::Option* RunCommand::find(std::string_view name) const {
  const auto found = std::ranges::find(options, name, &Option::name);
  return found == options.end() ? nullptr : &*found;
}

RunCommand& RunCommand::set(const std::string& name, std::optional<std::string> value) {
  erase({name}).options.push_back({name, std::move(value)});
  return *this;
}

RunCommand& RunCommand::erase(std::initializer_list<std::string_view> names) {
  std::erase_if(options, [&](const Option& it) { return std::ranges::count(names, it.name) > 0; });
  return *this;
}

RunCommand& RunCommand::add(const RunCommand& more) {
  options.insert(options.end(), more.options.begin(), more.options.end());
  return *this;
}

RunCommand& RunCommand::set_program(const TestArguments& test, const std::string& path) {
  system = test.system;
  if (std::ranges::count(test.rows, "bin", &OptionRow::name) > 0) return set("bin", path);
  system += "@" + (is_image_name(path) ? image_name_from("", path)
                                       : std::filesystem::absolute(path).string());
  return *this;
}

std::vector<std::string> RunCommand::stored_options() const {
  std::vector<std::string> all = arguments();
  return {all.begin() + 1, all.end()};
}

std::vector<std::string> RunCommand::arguments(std::vector<std::string> start) const {
  start.push_back(system);
  for (const Option& it : options)
    start.push_back("--" + it.name + (it.value ? "=" + *it.value : ""));
  return start;
}

TestArguments RunCommand::parse() const { return parse_test(arguments({"clew", "test"})); }

}  // namespace clew
