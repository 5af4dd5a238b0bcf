#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.h"
#include "harness/systems/fetch/fetched.h"
#include "harness/systems/fetch/go_module.h"
#include "harness/systems/images/image.h"

namespace clew {

// Where some versions of a server come from. A system has a table of these in its own file, the
// quicker ways first.
struct ServerSource {
  // path: `program` lies on this machine. command: `main` is a line for sh that leaves `program` in
  // an empty folder.
  enum class Kind : std::uint8_t { debian, wheel, conda, go_module, path, command };
  Kind kind = Kind::debian;
  // "3.4.23"; of a Go module ranges, too: "3.5.0-36 3.6.0-17". Empty: the one that is tested where
  // none is asked for, whatever its version.
  std::string_view versions{};
  std::string_view package{};  // "etcd-server", or several; of a Go module its path.
  std::string_view program{};  // Where it lies in the package; how a Go program is to be called.
  std::string_view suite{};    // Debian's: "trixie"; empty: this machine's own.
  std::string_view sha256{};   // Of a wheel; of a path or a command that of `program`, or empty.
  std::string_view main{};     // Of a Go module: see GoModule.
  // Of a Go module that needs more than that: all that this version is built from.
  GoModule (*module)(const std::string& version) = nullptr;

  std::string text() const;  // "a package of Debian trixie"
};

// The table, and what tells the version of a program.
struct ServerTable {
  std::string_view system{};  // "etcd"
  // What stands before it in the answer to --version: "etcd Version: ". Empty: it is not asked.
  std::string_view label{};
  // The series that clew was tried with, "3.4" and "3.7". An older one is refused, a newer one gets
  // a warning.
  std::string_view oldest{}, newest{};
  std::span<const ServerSource> sources{};
  // The version that is tested where none is asked for; empty: that of the source without versions.
  std::string_view usual{};
  // A file of the user's tells all this: a server may be a script, an archive or a folder that
  // something else runs, and there is no --bin.
  bool described = false;
  // "NAME=value": what the program needs even to tell its version.
  std::span<const std::string_view> environment{};
  std::string_view
      in_image{};  // Its program in an image, if that is named like none of those above.
};

// One version that can be asked for.
struct ServerVersion {
  std::string version{};
  const ServerSource* source = nullptr;
};
std::vector<ServerVersion> known_versions(const ServerTable& table);  // In ascending order.

// 3.4.23 before 3.5.1 before 3.10.0.
bool older(const std::string& version, const std::string& than);

// Which version of its server each node of a run has, and where that program lies. Thread-safe once
// prepare() returned.
class Servers {
 public:
  // `bin`: the user's own program, a path or one that PATH has, or an image; empty: one of the
  // table.
  Servers(const ServerTable& table, std::string bin)
      : table_(table), bin_(std::move(bin)), steps_{std::string(table.usual)} {}

  // As it is typed behind the system's name and an @: "3.5.16", "n1=3.4.23,n2=3.5.16", also with
  // one for all others, "3.5.16,n1=3.4.23", or "3.4.23..3.5.16", which starts with the first and
  // goes on to the next when an upgrade comes. What has a slash is a program of the user's own.
  // Throws UsageError.
  void ask(const std::string& versions, std::span<const std::string> nodes);

  const ServerTable& table() const { return table_; }
  // Whether that version was fetched before.
  bool is_here(const std::filesystem::path& cache, const ServerVersion& version) const;
  // How a program tells its version, where that is not by --version and a label.
  using AskVersion = std::function<std::string(const std::filesystem::path& program)>;
  void ask_versions_by(AskVersion ask) { ask_version_ = std::move(ask); }

  // Who is told how far prepare() is.
  void tell(Tell tell) { tell_ = std::move(tell); }
  // Fetches and builds what was asked for. Throws UsageError where --bin is no program,
  // EnvironmentError with the mend.
  void prepare(const std::filesystem::path& cache);
  // What prepare() found strange, for people.
  const std::vector<std::string>& warnings() const { return warnings_; }

  std::vector<std::filesystem::path> programs() const;  // Of all versions that were asked for.

  const std::vector<const Image*>& images() const { return images_; }  // Those that they are in.
  bool uses_images() const;                                            // Also before prepare().

  // As it is typed, with what the programs call themselves: "3.4.23..3.5.16".
  std::string text() const;
  // Of an upgrade, from the first version to the last; else one.
  std::vector<std::string> steps() const;

  // What a node runs from its next start on.
  std::filesystem::path program(const Node& node) const;
  std::string version(const Node& node) const;
  std::size_t step_of(const Node& node) const;  // Its place in steps().
  // To the next one of steps(), if there is one.
  void upgrade(const Node& node);

 private:
  struct Program {
    std::filesystem::path path{};
    std::string version{};  // As the program says itself.
  };

  const Program& of(const Node& node) const;  // Under the lock.
  Program own_program(const std::string& name) const;
  Program program_in_image(const std::string& name, const std::filesystem::path& cache);
  Program program_of(const std::string& version, const std::filesystem::path& cache);
  std::string said(const std::string& asked) const;  // The program's own word, once it is known.
  Program fetch(const std::string& version, const std::filesystem::path& cache) const;
  std::optional<Program> substitute_for_default(const std::filesystem::path& cache);
  void need_known(const Program& program);
  void need_same(const std::string& asked, const Program& program);
  std::string version_of(const std::filesystem::path& program) const;

  const ServerTable table_;
  const std::string bin_;
  bool is_asked_ = false;
  Tell tell_{};
  AskVersion ask_version_{};
  std::vector<std::string> warnings_{};
  std::vector<const Image*> images_{};
  std::vector<std::string> steps_;             // As asked for; "": whatever comes.
  std::map<std::string, std::string> own_{};   // By node name, where they differ.
  std::map<std::string, Program> programs_{};  // By version as asked for.
  mutable std::mutex mutex_{};
  std::map<std::string, std::size_t> at_{};  // By node name: its place in steps_.
};

// Optional face of a System: its servers are to be had in several versions.
class HasVersions {
 public:
  virtual ~HasVersions() = default;
  virtual Servers& servers() = 0;
  const Servers& servers() const { return const_cast<HasVersions*>(this)->servers(); }
  // "" if a cluster may go from one to the other while it serves, else why not. Asked before
  // anything is started.
  virtual std::string why_no_step(const std::string& from, const std::string& to) const = 0;
  // Before a node takes that step: what the cluster must be told, if it was not yet. "", or why it
  // refused.
  virtual std::string announce_step(Cluster& /*cluster*/, const Node& /*via*/,
                                    const std::string& /*to*/, Deadline /*deadline*/) {
    return {};
  }
  // Of the server that runs there now; nothing: it did not answer by the deadline.
  virtual std::optional<std::string> running_version(Cluster& cluster, const Node& node,
                                                     Deadline deadline) = 0;
};

}  // namespace clew
