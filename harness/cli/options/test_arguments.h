#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "harness/cli/options/access_options.h"
#include "harness/cli/options/keep_options.h"
#include "harness/cli/options/notify.h"
#include "harness/cli/options/option_table.h"
#include "harness/cli/options/ssh_options.h"
#include "harness/run/spec.h"
#include "harness/store/store.h"
#include "harness/systems/existing_cluster.h"

namespace clew {

struct SimulationRecord;

// The options of `clew test`: those of a run, where its nodes are, and what is done with it.
struct TestArguments : RunOptions {
  SshOptions ssh{};
  std::vector<ExistingNode> existing{};  // Not empty: the nodes run already.
  AccessOptions access{};                // How clients connect to those.
  std::string data = "tmpfs";            // or disk
  bool capture = false;
  bool replaces_lab = false;  // It is simulated because the lab cannot start.

  int max_log_mb = 32;
  std::optional<std::uint64_t> seed{};
  int test_count = 1;
  bool same_seed = false;  // All runs have the seed that was given.
  std::string store = "store";
  std::string name{};
  std::vector<std::string> gates{};
  std::string known_issues_file{};
  std::string expect = "linearizable";  // or promised
  std::string isolation{};              // Of transactions; empty: not given.
  Limits check{};
  Notify notify{};
  KeepOptions keep{};
  std::vector<OptionRow> rows{};  // Every option, with its default and what was given.
  bool has_default_nodes = false, has_default_rate = false;  // From the [defaults] of a TOML file.
  // Of a simulated run that is repeated.
  bool is_replay = false;
  std::optional<Nanos> interrupt_at{};
  std::shared_ptr<const SimulationRecord> replayed{};

  // Of a search: a file of sim::WatchedFiles. The run answers in one with ".news" added.
  std::string watched{};
};

// Those of the system's file, of --known-issues and of a matrix. Throws UsageError.
std::vector<KnownIssue> known_issues_for(const TestArguments& test);

// Parses a `clew test` command line, without a configuration file. Throws UsageError.
TestArguments parse_test(std::vector<std::string> words);

// Those of the stored run in `folder`, with the defaults that it had in place of today's.
TestArguments arguments_of(const RunInfo& run, const std::filesystem::path& folder);

}  // namespace clew
