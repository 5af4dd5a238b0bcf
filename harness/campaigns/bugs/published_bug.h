#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/campaigns/bugs/recorded_rate.h"
#include "harness/cli/options/run_command.h"
#include "reports/results/results.h"

namespace clew {

inline constexpr const char* bug_file_name = "bug.toml";  // In the folder of a run.

// The [bug] table of a file; docs/reference/bugs.md describes the format.
struct PublishedBug {
  struct Setup {
    std::string system{};                // As for `clew test`: "etcd@3.5.1".
    std::vector<std::string> options{};  // Each "--name" or "--name=value".
  };

  std::string name{};  // "etcd-13766"
  std::string title{}, link{}, explanation{};
  Setup affected{};
  Setup cure{};                         // Only what differs.
  std::vector<std::string> findings{};  // Anomalies or diagnoses, any of which is this bug.
  std::vector<std::string> versions{};  // That have it: "3.5.1", "3.5", "3.5.0..3.5.2", "..3.6".
  std::vector<std::string> claims{};    // Of a dossier, that it breaks.
  bool has_faults = false;              // The file is a schedule too.
  RecordedRate recorded{};
  std::string plan{};  // A hash of its options and faults, without the server's program.
  std::vector<std::string> images{};  // In which it was found, as a run records them.

  Setup fixed() const;
  // Why the recorded rate says nothing of runs in the simulator or outside it; empty if it holds.
  std::string why_rate_is_void(bool is_simulated) const;
  std::string cure_text() const;  // "etcd@3.5.16", "--sync=always"
  bool affects(const std::string& version) const;
  bool shows_in(const Results& results) const;
};

// `file` gives the name, and the place in a UsageError.
PublishedBug parse_bug(const std::string& text, const std::filesystem::path& file);

PublishedBug read_bug(const std::filesystem::path& file);
bool is_bug_file(const std::filesystem::path& file);  // Throws UsageError if it is not TOML.

// A description of the system is looked for beside `file`, in the folder
// above, and in the current one.
RunCommand command_for(const PublishedBug& bug, bool fixed, const std::filesystem::path& file);

}  // namespace clew
