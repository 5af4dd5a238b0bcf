#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "harness/cli/options/option_table.h"
#include "harness/cli/options/plugin_options.h"
#include "harness/cli/voice.h"

namespace clew {

// The options of one command. It hides CLI11, which takes seconds to compile for each file.
class OptionSet {
 public:
  // Receives the value. What it holds before is the default.
  using Target =
      std::variant<std::string*, std::optional<std::string>*, std::vector<std::string>*, int*,
                   unsigned*, std::size_t*, std::uint16_t*, std::optional<std::uint64_t>*>;

  explicit OptionSet(CLI::App& command) : command_(command) {}

  // `flags` is "-r,--rate", or a bare name for a positional argument.
  OptionSet& add(const char* flags, Target target, const char* placeholder, const char* help);
  OptionSet& flag(const char* flags, bool& target, const char* help);
  // These apply to the option that was added last.
  OptionSet& required();
  OptionSet& repeated();
  OptionSet& one_of(std::vector<std::string> choices);
  OptionSet& between(long long low, long long high);
  OptionSet& excludes(const char* flag);
  OptionSet& shown_default(const char* text);

  // The heading in --help of the options that follow.
  void group(const char* heading = "Options") { group_ = heading; }
  // Words that it does not know are no error: the command parses Invocation::words again.
  void allow_others();
  void alias(const char* name);
  void footer(const char* text);

  // Options that several commands have.
  void add_store(std::string& store);
  void add_import(std::string& fail_means, bool& independent, std::string& fields);
  void add_report_size();
  void add_progress();
  // Those of every command, with --config and --print-config.
  void add_common();

  // After parsing.
  bool given(const char* flag) const;  // On the command line or in a configuration file.
  std::vector<OptionRow> rows() const;
  Voice voice() const;

  PluginOptions plugins{};
  bool print_config = false;

 private:
  void add_verbose();

  CLI::App& command_;
  CLI::Option* last_ = nullptr;
  std::string group_ = "Options";
  Voice voice_{};
  std::string colour_ = "auto", progress_ = "auto", progress_interval_ = "10s", config_{};
};

}  // namespace clew
