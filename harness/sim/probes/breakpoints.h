#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/sim/code/program.h"
#include "harness/sim/intercept/interceptor.h"

namespace clew::sim {

// A program or a library that a server has loaded.
struct CodeFile {
  std::string path{}, name{}, key{};  // See WatchedFile.
  std::string why_unreadable{};
  std::string seen_at{};                       // By the server, whose root may be an image.
  std::unique_ptr<Program> program{};          // See Breakpoints::program_of().
  std::unordered_map<Offset, char> covered{};  // What each breakpoint replaces.
};

// An executable mapping of it.
struct LoadedCode {
  CodeFile* file = nullptr;
  Address begin = 0, end = 0;
  Address base = 0;  // Where the file's first byte would be.

  bool has(Address address) const { return begin <= address && address < end; }
  bool operator==(const LoadedCode&) const = default;
};

// Breakpoints in the servers' code. Each is gone once a thread of its process has reached it.
class Breakpoints {
 public:
  // Before the guests' view of the files makes /proc read-only.
  explicit Breakpoints(OwnCode own);

  const Program& program_of(CodeFile& file) const;  // Throws UnreadableCode.

  std::vector<LoadedCode> look_for_new_code(pid_t process, const std::string& program);
  const std::vector<LoadedCode>& code_of(pid_t process) { return processes_[process].code; }
  void see_fork(pid_t parent, pid_t child);
  void forget(pid_t process) { processes_.erase(process); }

  void set(pid_t process, const LoadedCode& code, std::span<const Offset> sorted);
  // Removes the one at `address`. Null if there never was one.
  const LoadedCode* take(pid_t process, Address address);

 private:
  struct Image {
    std::vector<LoadedCode> code{};
    Fd memory{};
  };

  int memory_of(pid_t process);
  void write(pid_t process, Address to, std::string_view bytes);

  const OwnCode own_;
  Fd proc_;
  std::map<std::string, CodeFile> files_{};  // By key.
  std::map<pid_t, Image> processes_{};
};

}  // namespace clew::sim
