#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/clock.h"
#include "harness/machine.h"

namespace clew {

// The only place that forks for another program. Every child gets a process
// group of its own, no terminal, stdin from /dev/null, no descriptor of ours but
// stdout and stderr, and default signal handling.

class ContainerUser;

// What is done to a process that stands still before its first instruction.
using AtExec = std::function<void(pid_t)>;

// Our own environment, with `more` ("NAME=value") in place of what has those names.
std::vector<std::string> environment_with(const std::vector<std::string>& more);

// In a list of "NAME=value"; empty if it is not there.
std::string value_of_variable(const std::vector<std::string>& env, const std::string& name);

// `home` is that of Command::user.
std::vector<std::string> server_environment(const Command& command, const std::string& home = "/");

struct SpawnOptions {
  std::vector<std::string> argv{};  // Never a shell string; argv[0] is a path or found in PATH.
  std::vector<std::string> env{};   // The whole environment: "NAME=value".
  std::filesystem::path log{};      // stdout and stderr are appended; empty: /dev/null.
  std::filesystem::path cwd{};      // Empty: ours.
  int in = -1;                      // Borrowed; its standard input instead of /dev/null.
  int out = -1;                     // Borrowed descriptors that take the place of `log`.
  int err = -1;
  int netns = -1;  // Borrowed; the network namespace the child enters before exec.
  // SIGKILL to the child when the THREAD that spawned it ends, be it by a crash.
  // Only for callers that wait for the child in that same thread; servers of the
  // lab are spawned by many threads and die with their pid namespace instead.
  bool die_with_thread = false;
  // Called in the spawning thread while the child stands still before the first
  // instruction of its program, by ptrace; empty: no ptrace is involved. When it
  // throws, the child is killed and the exception passed on.
  AtExec at_exec{};
  std::vector<ProgramVariable> variables{};  // Set at that moment, too.
  int sync_calls_to = -1;                    // Borrowed; a socket for hand_over_sync_calls().
  int mounts = -1;  // Borrowed; the mount namespace that the child enters. It needs a `cwd`.
  bool has_descendants = false;  // That may leave its process group; see Process::signal().
  std::string host_name{};       // Needs `has_descendants` and privileges. Empty: ours.
  int ipc = -1;                  // Borrowed; the IPC namespace that the child enters.
  bool mounts_proc = false;      // For a child in another pid namespace than our /proc shows.
  std::string user{};            // See ServerUser; its home is `cwd`. Empty: ours.
  // It takes the place of `cwd`, `mounts` and `user`, and adds to `env`.
  std::optional<Container> container{};
  std::string root{};  // Where that is mounted. Empty: one of the clients' side.
  std::shared_ptr<const ContainerUser> container_user{};  // For a thread that can start no other.
};

// A child process and its process group. Its pid is not reaped before this
// object goes, so neither pid nor group can come to mean another process.
// Thread-safe.
class Process {
 public:
  // Returns after exec() succeeded. Throws EnvironmentError when the program
  // cannot be executed or the log not be opened; the text names it.
  explicit Process(const SpawnOptions& options);
  // Kills the whole group and reaps; does not wait longer than a few seconds.
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  pid_t pid() const;
  // running, stopped (every thread is in state T) or gone; never absent.
  ProcessStatus status() const;
  std::optional<int> exit_code() const;  // Nothing while it lives, or if a signal has killed it.
  // Waits until the status is `wanted`; false when the deadline came first, or
  // the process is gone and will never be what was wanted.
  bool await(Life wanted, Deadline deadline) const;
  // To every process of the group, also after its leader is gone. With `has_descendants`, SIGKILL,
  // SIGSTOP and SIGCONT reach those outside it too, and the status changes once all have obeyed.
  // So does SIGTERM, but only to daemons: other children are left to their parents.
  void signal(int signal_number) const;
  void signal_first(int signal_number) const;  // To no other process.
  // With `has_descendants`: itself and all that it has started, and their Descendants::mark_of().
  std::vector<pid_t> family() const;
  std::uint64_t mark() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

struct CommandResult {
  int exit_code = -1;  // 128 + signal number when a signal killed it, as shells say.
  std::string out{};   // What it printed, up to 1 MiB of each.
  std::string err{};
  bool timed_out = false;  // Killed at the deadline; exit_code is 137 then.
};

// Runs a short program to its end in our environment and network: to ask a
// server its version, to fetch a package. It dies with us. Throws
// EnvironmentError when it cannot be executed; its failing is data.
CommandResult run_command(const std::vector<std::string>& argv, Deadline deadline,
                          const std::filesystem::path& cwd = {});

// The same in our network, but with the command's own variables and its container.
CommandResult run_in_image(const Command& command, Deadline deadline);

// The same for any process. It gets its output, and is started by `spawn` unless that is null.
using Spawn = std::function<std::shared_ptr<const Process>(const SpawnOptions&)>;
CommandResult run_to_end(SpawnOptions options, Deadline deadline, const Spawn& spawn = {});

// Of a file /proc/.../stat: 'R', 'S', 'T'; '?' if the thread is gone.
char state_letter(const std::filesystem::path& stat);

// "exited with 1", "killed by SIGKILL", "killed by SIGSEGV (core dumped)", from
// what waitid() tells.
std::string describe_ending(int code, int status);

}  // namespace clew
