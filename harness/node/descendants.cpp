#include "harness/node/descendants.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <future>
#include <random>
#include <set>
#include <string>
#include <string_view>

#include "harness/error.h"
#include "harness/node/process.h"

namespace clew {
namespace {

std::filesystem::path folder_in_proc(pid_t pid) { return "/proc/" + std::to_string(pid); }

ino_t namespace_at(const std::filesystem::path& path) {
  struct stat status {};
  return ::stat(path.c_str(), &status) == 0 ? status.st_ino : 0;
}

bool are_all_threads_in(std::string_view states, const std::vector<pid_t>& processes) {
  return std::ranges::all_of(processes, [&](pid_t pid) {
    std::error_code gone;
    for (std::filesystem::directory_iterator task(folder_in_proc(pid) / "task", gone), end;
         !gone && task != end; task.increment(gone))
      if (states.find(state_letter(task->path() / "stat")) == states.npos) return false;
    return true;
  });
}

pid_t parent_process_of(pid_t pid) {
  std::ifstream status(folder_in_proc(pid) / "status");
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("PPid:")) return std::stoi(line.substr(5));
  return 0;
}

// Other copies of clew may run on this machine, so it must not follow from a seed.
rlim_t unique_limit() {
  std::random_device device;
  return std::uniform_int_distribution<rlim_t>(rlim_t{1} << 32U, rlim_t{1} << 62U)(device);
}

// None without privileges.
Fd new_namespace(const std::string& host_name) {
  return std::async(
             std::launch::async,
             [&] {
               if (::unshare(CLONE_NEWUTS) != 0) return Fd();
               if (!host_name.empty() && ::sethostname(host_name.data(), host_name.size()) != 0)
                 throw EnvironmentError(errno_text("sethostname()", errno));
               return Fd(::open("/proc/thread-self/ns/uts", O_RDONLY | O_CLOEXEC));
             })
      .get();
}

}  // namespace

Descendants::Descendants(const std::string& host_name)
    : limit_(unique_limit()), namespace_(new_namespace(host_name)) {}

rlim_t Descendants::mark_of(pid_t pid) {
  rlimit locks{};
  return ::prlimit(pid, RLIMIT_LOCKS, nullptr, &locks) == 0 ? locks.rlim_cur : 0;
}

void Descendants::mark_caller() const {
  if (namespace_) ::setns(namespace_.get(), CLONE_NEWUTS);
  rlimit locks{};
  ::getrlimit(RLIMIT_LOCKS, &locks);
  locks.rlim_cur = limit_;
  ::setrlimit(RLIMIT_LOCKS, &locks);
}

std::vector<pid_t> Descendants::find() const {
  struct stat ours {};
  const bool has_namespace = namespace_ && ::fstat(namespace_.get(), &ours) == 0;
  std::vector<pid_t> found;
  std::error_code error;
  for (std::filesystem::directory_iterator it("/proc", error), end; !error && it != end;
       it.increment(error)) {
    const auto pid = static_cast<pid_t>(std::strtol(it->path().filename().c_str(), nullptr, 10));
    if (pid > 0 && (mark_of(pid) == limit_ ||
                    (has_namespace && namespace_at(it->path() / "ns/uts") == ours.st_ino)))
      found.push_back(pid);
  }
  return found;
}

std::vector<pid_t> Descendants::daemons(pid_t group) const {
  const std::vector<pid_t> all = find();
  std::vector<pid_t> found;
  for (const pid_t pid : all)
    if (::getpgid(pid) != group && std::ranges::count(all, parent_process_of(pid)) == 0)
      found.push_back(pid);
  return found;
}

void Descendants::signal(int signal_number) const {
  constexpr int most_rounds = 100;
  std::set<pid_t> reached;
  for (int round = 0; round < most_rounds; ++round) {
    const std::size_t before = reached.size();
    for (const pid_t pid : find())
      if (reached.insert(pid).second) ::kill(pid, signal_number);
    if (reached.size() == before || signal_number == SIGCONT) return;
  }
}

// One that waits for a disk, or for the child of a vfork, stops before its next instruction.
bool Descendants::are_stopped() const { return are_all_threads_in("TtDZX?", find()); }

bool Descendants::are_gone() const { return are_all_threads_in("ZX?", find()); }

}  // namespace clew
