#include "harness/cli/options/plugin_options.h"

#include <CLI/CLI.hpp>

#include "harness/defaults.h"
#include "harness/error.h"

namespace clew {
namespace {

std::string group_of(const std::string& owner) { return "Options of " + owner; }

const char* placeholder(OptionSpec::Kind kind) {
  if (kind == OptionSpec::Kind::flag) return "";
  if (kind == OptionSpec::Kind::number) return "NUMBER";
  return kind == OptionSpec::Kind::duration ? "DURATION" : "VALUE";
}

}  // namespace

void PluginOptions::declare(CLI::App& command, const std::string& owner,
                            std::span<const OptionSpec> specs) {
  owners_[owner] = specs;
  for (const OptionSpec& spec : specs) {
    const std::string name(spec.name), help(spec.help), fallback(spec.fallback);
    const bool flag = spec.kind == OptionSpec::Kind::flag;
    const auto [it, fresh] = declared_.try_emplace(name, Declared{.kind = spec.kind});
    Declared& declared = it->second;
    if (CLI::Option* own = fresh ? command.get_option_no_throw("--" + name) : nullptr;
        own != nullptr &&
        (own->get_group() == retention_group || own->get_group() == access_group ||
         own->get_group() == shards_group || std::ranges::count(younger_options, name) > 0))
      command.remove_option(own);
    if (fresh && command.get_option_no_throw("--" + name) != nullptr)
      throw UsageError("--" + name + " is an option of clew " + command.get_name() +
                       " itself: " + owner + " must give its own another name");
    if (!fresh) {
      if (flag != (declared.kind == OptionSpec::Kind::flag))
        throw UsageError("--" + name + " takes a value for one and none for the other: " + owner +
                         " cannot be used here");
      declared.option->description(declared.option->get_description() + "; to " + owner + ": " +
                                   help + (fallback.empty() ? "" : ", default " + fallback));
      continue;
    }
    if (flag) {
      declared.option = command.add_flag_callback(
          "--" + name, [&declared] { declared.typed = {"true"}; }, help);
    } else {
      declared.option = command.add_option("--" + name, declared.typed, help);
      declared.option->expected(1)->allow_extra_args(false)->type_name(placeholder(spec.kind));
      if (spec.kind == OptionSpec::Kind::many) {
        declared.option->take_all();
      } else {
        declared.option->take_last();
      }
      declared.option->default_str(fallback);
    }
    declared.option->group(group_of(owner));
  }
}

Options PluginOptions::of(const std::string& owner) const {
  const std::span<const OptionSpec> specs = owners_.at(owner);
  Options options = defaults_of(specs);
  for (const OptionSpec& spec : specs) {
    const std::string name(spec.name);
    const Declared& declared = declared_.at(name);
    if (declared.option->count() > 0) options.set(name, declared.typed);
  }
  return options;
}

std::vector<OptionRow> rows_of(const std::string& owner, std::span<const OptionSpec> specs) {
  std::vector<OptionRow> rows;
  for (const OptionSpec& spec : specs)
    rows.push_back({.name = std::string(spec.name),
                    .flags = {"--" + std::string(spec.name)},
                    .placeholder = placeholder(spec.kind),
                    .fallback = std::string(spec.fallback),
                    .help = std::string(spec.help),
                    .group = group_of(owner),
                    .many = spec.kind == OptionSpec::Kind::many});
  return rows;
}

}  // namespace clew
