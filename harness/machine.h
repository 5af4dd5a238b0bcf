#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/clock.h"
#include "harness/container.h"
#include "harness/disk.h"

namespace clew {

// A global integer of an executable, and the value that it gets before the program starts.
struct ProgramVariable {
  std::string symbol{};  // A Go package may lack its path: "wal.SegmentSizeBytes".
  std::int64_t value = 0;
  // Unless 0, a stripped executable is searched for the only 64-bit word with this initial value.
  std::int64_t initially = 0;
};

struct Command {
  std::vector<std::string> argv{};  // Never a shell string; argv[0] is a path.
  std::vector<std::string>
      env{};  // "NAME=value", added to an otherwise empty environment with PATH.
  // A folder of this machine that the program needs as a whole: libraries, jars. Other machines are
  // sent it, and wherever the words above name it they mean that copy.
  std::filesystem::path installation{};
  std::vector<ProgramVariable> variables{};  // Only on this machine.
  bool shares_tmp =
      false;  // With the clients; otherwise a node of the lab or the simulator has its own.
  std::string user{};  // It runs as this user, who owns the node's folder; empty: root.
  // Only on this machine. Its paths are then the container's, and argv[0] may be a name in PATH.
  std::optional<Container> container{};
};

enum class Life : std::uint8_t {
  absent,  // Never started.
  running,
  stopped,  // SIGSTOP took effect.
  gone,     // Exited or was killed.
};

// A stopped process is alive too: SIGKILL needs no cooperation.
inline bool is_alive(Life life) { return life == Life::running || life == Life::stopped; }

struct ProcessStatus {
  Life life = Life::absent;
  pid_t pid = 0;         // Tells one process of its machine from the next; 0 when absent.
  std::string ending{};  // "exited with 1", "killed by SIGKILL"; empty unless gone.
};

// How the clocks of a machine go wrong, as its servers see them.
struct ClockCourse {
  enum class Kind : std::uint8_t {
    jump,    // `by` ahead, once.
    strobe,  // `by` ahead, true, ahead, true ... each for `every`.
    drift,   // Gains `rate` seconds a second.
  };
  Kind kind = Kind::jump;
  Nanos by{};  // Negative: back.
  Nanos every{};
  double rate = 0;
  bool monotonic = false;  // The monotonic clock too, not only the wall clock.
};

// How far a process' clocks are ahead of its machine's.
struct ClockOffsets {
  Nanos realtime{};
  Nanos monotonic{};
  bool operator==(const ClockOffsets&) const = default;
};

// In bytes.
struct MemoryUse {
  std::int64_t has = 0;
  std::int64_t most = 0;  // That it can get; 0: we set no limit.
};

// The pipe that a server prints into.
struct LogJam {
  bool unread = false;              // Nobody reads it.
  std::size_t holds = 0, room = 0;  // Bytes.
  int waiting = 0;                  // Threads of the server that stand still because they print.
};

// One machine of a cluster: its files, its server processes, and what can go wrong there. It may be
// a namespace of this machine or a host elsewhere, so paths and process numbers are its own.
//
// A server process is named by its service, "" where there is only one. Thread-safe. Where
// something cannot be done each throws HarnessError, or EnvironmentError where the machine itself
// is in the way.
class Machine {
 public:
  virtual ~Machine() = default;

  // ---- Files. Their names are paths in the machine's folder: "sentinel.conf", "data/wal/0.wal".

  // The folder as programs there name it, for command lines and configuration files. What servers
  // keep belongs in "data" below it: that survives restarts, and is what wipe() and a Disk are
  // about.
  virtual std::filesystem::path folder() const = 0;
  virtual void put(const std::string& file, std::string_view text) = 0;
  // At most `most` bytes from `from` on; "" behind the end, and where there is no such file.
  virtual std::string read(const std::string& file, std::uint64_t from, std::size_t most) const = 0;
  virtual std::uint64_t size_of(const std::string& file) const = 0;  // 0 where there is none.
  // Copies a file or a folder to this machine.
  virtual void fetch(const std::string& file, const std::filesystem::path& to) const = 0;
  // Empties "data". No server may be alive.
  virtual void wipe() = 0;

  // ---- Server processes. What they print is appended to log_of(service).

  static std::string log_of(const std::string& service) {
    return service.empty() ? "log" : service + ".log";
  }
  // No process of that service may be alive. EnvironmentError if the program cannot be executed.
  virtual void start(const std::string& service, const Command& command) = 0;
  virtual std::vector<std::string> services() const = 0;  // All that were started once, in order.
  // SIGKILL, SIGSTOP and SIGCONT go to all that the service has started, and other signals to its
  // process group. Does nothing when no process is alive.
  virtual void signal(const std::string& service, int signal_number) = 0;
  // Only to the process that start() made.
  virtual void signal_first(const std::string& /*service*/, int /*signal_number*/) {
    throw EnvironmentError("this machine cannot signal a single process");
  }
  virtual ProcessStatus status(const std::string& service) const = 0;
  // False when the deadline came first.
  virtual bool await(const std::string& service, Life wanted, Deadline deadline) const = 0;

  // ---- What goes wrong.

  // From now on the servers' clocks take that course, also of those that start meanwhile, until
  // straighten_clocks(). One course at a time; where it throws nothing is bent.
  virtual void bend_clocks(const ClockCourse& course, Deadline deadline) = 0;
  virtual void straighten_clocks(Deadline deadline) = 0;  // Idempotent.
  // As the process is told the time; nothing where it is gone.
  virtual std::optional<ClockOffsets> clocks_of(const std::string& service) const = 0;

  // The process gets no more memory than it has, and `room` bytes.
  virtual void limit_memory(const std::string& service, std::int64_t room) = 0;
  virtual void lift_memory_limit(const std::string& service) = 0;  // Idempotent.
  // Nothing where the process that was limited is gone.
  virtual std::optional<MemoryUse> memory_of(const std::string& service) const = 0;

  // Nobody reads what the service prints, until read_log_on(): its pipe is full. Also for processes
  // of it that start meanwhile. Where logs go into files at once (Need::pipe_logs) nothing is done.
  virtual void stop_reading_log(const std::string& /*service*/) {}
  virtual void read_log_on(const std::string& /*service*/) {}  // Idempotent.
  virtual std::optional<LogJam> log_jam_of(const std::string& /*service*/) const { return {}; }

  // Wrong bits in a `share` of the pages of one file in "data" whose path there has a match for the
  // regular expression `which`; drawn from `seed`. Nobody may have it open.
  struct Damage {
    std::size_t number = 0;
    std::string text{};  // "3 wrong bits in member/snap/db"
  };
  virtual Damage damage(const std::string& which, double share, std::uint64_t seed) = 0;
  // Puts it right. False, and nothing is done, where a server has changed the file meanwhile.
  virtual bool mend(const Damage& damage) = 0;

  // The disk under "data"; nullptr where it is an ordinary one.
  virtual Disk* disk() = 0;

  // ---- For people.

  // Where they find a server's log, on the machine of clew and also when all is over.
  virtual std::filesystem::path kept_log(const std::string& service) const {
    return folder() / log_of(service);
  }
};

}  // namespace clew
