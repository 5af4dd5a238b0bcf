#include "harness/sim/kernel/proc_files.h"

#include <algorithm>
#include <array>

namespace clew::sim {

bool is_steady_process_file(const std::string& name) {
  constexpr std::array steady{"auxv", "cmdline", "comm",   "cwd", "environ",
                              "exe",  "fd",      "limits", "maps"};
  return std::ranges::find(steady, name.substr(0, name.find('/'))) != steady.end();
}

std::optional<std::string> proc_file_text(const std::string& path, const World& world) {
  const auto for_each_processor = [&](const std::string& before, const std::string& after) {
    std::string text;
    for (int i = 0; i < world.processors; ++i)
      text.append(before + std::to_string(i)).append(after);
    return text;
  };
  if (path == "/proc/meminfo") {
    const std::string all = std::to_string(machine_memory / 1024) + " kB\n";
    const std::string half = std::to_string(machine_memory / 2048) + " kB\n";
    return "MemTotal: " + all + "MemFree: " + half + "MemAvailable: " + half +
           "Buffers: 0 kB\nCached: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n";
  }
  if (path == "/proc/cpuinfo")
    return for_each_processor("processor\t: ", "\nmodel name\t: simulated\ncpu MHz\t\t: 1000\n\n");
  if (path == "/proc/stat") {
    const std::string idle = " 0 0 0 0 0 0 0 0 0 0\n";
    return "cpu " + idle + for_each_processor("cpu", idle) + "btime " +
           std::to_string(std::chrono::duration_cast<std::chrono::seconds>(boot_date).count()) +
           "\n";
  }
  if (path == "/proc/self/cgroup") return "0::/\n";
  if (path == "/proc/self/mountinfo") return "1 1 0:1 / / rw - tmpfs root rw\n";
  if (path == "/proc/loadavg") return "0.00 0.00 0.00 1/1 1\n";
  if (path == "/proc/sys/net/core/somaxconn") return "4096\n";
  if (path == "/proc/sys/vm/overcommit_memory") return "1\n";
  return std::nullopt;
}

}  // namespace clew::sim
