#include "harness/sim/kernel/proc_files.h"

#include <dirent.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>

#include "harness/sim/kernel/kernel.h"
#include "harness/sim/kernel/process_files.h"

namespace clew::sim {
namespace {

// Removes a leading "PREFIX123" or "PREFIX123/" from `path`, and returns the number.
std::optional<Tid> take_id(std::string_view& path, std::string_view prefix) {
  if (!path.starts_with(prefix)) return std::nullopt;
  Tid id = 0;
  const char* const end = path.data() + path.size();
  const auto [rest, error] = std::from_chars(path.data() + prefix.size(), end, id);
  if (error != std::errc{} || (rest != end && *rest != '/')) return std::nullopt;
  path = {rest == end ? end : rest + 1, end};
  return id;
}

// "/proc/7/task/8/fd/3" has the id 8 and the name "fd/3".
struct ProcessPath {
  explicit ProcessPath(std::string_view path) : name(path), id(take_id(name, "/proc/")) {
    if (const auto thread = id ? take_id(name, "task/") : std::nullopt) id = thread;
  }

  std::string_view name;
  std::optional<Tid> id;
};

bool is_visible_to(const Call& call, const Process& process) {
  return process.node == call.process.node && !process.is_harness;
}

const Process* visible_process(const Call& call, Tid id) {
  const Thread* thread = call.kernel.scheduler.find(id);
  const Process* process = thread != nullptr ? thread->process : call.kernel.processes.find(id);
  return process != nullptr && is_visible_to(call, *process) ? process : nullptr;
}

// By their names in /proc.
std::map<std::string, std::string> machine_files(const Call& call) {
  const auto for_each_processor = [&](const std::string& before, const std::string& after) {
    std::string text;
    for (int i = 0; i < call.kernel.world.processors; ++i)
      text.append(before + std::to_string(i)).append(after);
    return text;
  };
  const auto seconds = [](Nanos time) { return std::to_string(to_timespec(time).tv_sec); };
  const Nanos uptime = call.kernel.read_clock(call.process, CLOCK_BOOTTIME);
  const Nanos booted = call.kernel.read_clock(call.process, CLOCK_REALTIME) - uptime;
  const std::string all = std::to_string(machine_memory / 1024) + " kB\n";
  const std::string half = std::to_string(machine_memory / 2048) + " kB\n";
  const std::string idle = " 0 0 0 0 0 0 0 0 0 0\n";
  return {
      {"cpuinfo",
       for_each_processor("processor\t: ", "\nmodel name\t: simulated\ncpu MHz\t\t: 1000\n\n")},
      {"filesystems", "nodev\tproc\nnodev\ttmpfs\n"},
      {"loadavg", "0.00 0.00 0.00 1/1 1\n"},
      {"meminfo", "MemTotal: " + all + "MemFree: " + half + "MemAvailable: " + half +
                      "Buffers: 0 kB\nCached: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n"
                      "Active: 0 kB\nInactive: 0 kB\nShmem: 0 kB\n"},
      {"mounts", mounts_text},
      {"stat", "cpu " + idle + for_each_processor("cpu", idle) + "btime " + seconds(booted) + "\n"},
      {"sys/kernel/cap_last_cap", std::to_string(Credentials::last_capability) + "\n"},
      {"sys/kernel/hostname", host_name_of(call.process) + "\n"},
      {"sys/kernel/ngroups_max", "65536\n"},
      {"sys/kernel/osrelease", "6.1.0\n"},
      {"sys/kernel/pid_max", "4194304\n"},
      {"sys/net/core/somaxconn", "4096\n"},
      {"sys/vm/max_map_count", "1048576\n"},
      {"sys/vm/overcommit_memory", "1\n"},
      {"uptime", seconds(uptime) + ".00 0.00\n"},
      {"version", "Linux version 6.1.0 #1 SMP\n"}};
}

}  // namespace

bool is_of_foreign_process(const Call& call, const std::string& path) {
  const ProcessPath it(path);
  return it.id && visible_process(call, *it.id) == nullptr;
}

bool is_steady_proc_file(const std::string& path) {
  constexpr std::array steady{"",    "auxv", "cmdline", "comm", "cwd", "environ",
                              "exe", "fd",   "limits",  "maps", "task"};
  const ProcessPath it(path);
  return it.id ? std::ranges::count(steady, it.name.substr(0, it.name.find('/'))) > 0
               : path == "/proc/";
}

std::optional<std::string> proc_file_text(const Call& call, const std::string& path) {
  if (const ProcessPath it(path); it.id) {
    const Process* process = visible_process(call, *it.id);
    return process == nullptr ? std::nullopt : process_file_text(call, *process, *it.id, it.name);
  }
  const auto files = machine_files(call);
  const auto found = files.find(path.substr(std::string_view("/proc/").size()));
  return found == files.end() ? std::nullopt : std::optional(found->second);
}

bool is_optional_proc_file(const std::string& path) {
  constexpr std::array optional{"/cgroups", "/coredump_filter", "/fips_enabled", "/if_inet6",
                                "/ipv6_route"};
  return std::ranges::any_of(optional, [&](const char* name) { return path.ends_with(name); });
}

std::vector<ListedEntry> proc_listing(const Call& call) {
  std::vector<ListedEntry> entries{{".", 1, DT_DIR}, {"..", 1, DT_DIR}, {"self", 1, DT_LNK}};
  for (const auto& [name, text] : machine_files(call))
    if (name.find('/') == std::string::npos) entries.push_back({name, 1, DT_REG});
  for (const Process* process :
       call.kernel.processes.all_that([&](const Process& it) { return is_visible_to(call, it); }))
    entries.push_back({std::to_string(process->id), 1, DT_DIR});
  return entries;
}

}  // namespace clew::sim
