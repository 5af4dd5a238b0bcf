#include "harness/sim/kernel/process_files.h"

#include <fstream>
#include <iomanip>
#include <sstream>

#include "harness/sim/kernel/kernel.h"

namespace clew::sim {
namespace {

// The real sizes differ from run to run.
constexpr std::uint64_t virtual_pages = 65536, resident_pages = 16384;
constexpr Nanos stat_tick = std::chrono::milliseconds(10);

std::string command_name(const Process& process, Tid id) {
  constexpr std::size_t longest = 15;
  if (process.ending)
    return std::filesystem::path(process.program).filename().string().substr(0, longest);
  std::string name;
  std::getline(std::ifstream("/proc/" + std::to_string(id) + "/comm"), name);
  return name;
}

std::string_view state_text(const Call& call, const Process& process, Tid id) {
  if (process.ending) return "Z (zombie)";
  if (process.is_stopped) return "T (stopped)";
  const Thread* thread = call.kernel.scheduler.find(id);
  return thread == nullptr || thread->is_waiting ? "S (sleeping)" : "R (running)";
}

std::size_t thread_count(const Process& process) {
  return std::max<std::size_t>(process.threads.size(), 1);
}

// The fields are those of proc_pid_stat(5).
std::string stat_text(const Call& call, const Process& process, Tid id) {
  std::ostringstream text;
  text << id << " (" << command_name(process, id) << ") " << state_text(call, process, id)[0] << ' '
       << std::max(process.parent, 1) << ' ' << process.group << ' ' << process.session
       << " 0 -1 0 0 0 0 0 " << process.processor_time / stat_tick << " 0 0 0 20 0 "
       << thread_count(process) << " 0 " << process.started / stat_tick << ' '
       << virtual_pages * 4096 << ' ' << resident_pages << ' ' << ~std::uint64_t{0};
  for (int field = 26; field <= 52; ++field) text << " 0";
  return text.str() + '\n';
}

std::string status_text(const Call& call, const Process& process, Tid id) {
  const Credentials& who = process.credentials;
  std::ostringstream text;
  text << "Name:\t" << command_name(process, id) << "\nState:\t" << state_text(call, process, id)
       << "\nTgid:\t" << process.id << "\nPid:\t" << id << "\nPPid:\t"
       << std::max(process.parent, 1) << "\nTracerPid:\t0";
  for (const auto& [label, ids] : {std::pair{"\nUid:\t", who.user}, {"\nGid:\t", who.group}})
    text << label << ids.real << '\t' << ids.effective << '\t' << ids.saved << '\t'
         << ids.for_files;
  text << "\nGroups:\t";
  for (const gid_t group : who.groups) text << group << ' ';
  text << "\nVmSize:\t" << virtual_pages * 4 << " kB\nVmRSS:\t" << resident_pages * 4
       << " kB\nVmSwap:\t0 kB\nThreads:\t" << thread_count(process) << std::hex
       << std::setfill('0');
  for (const auto& [label, set] : {std::pair{"\nCapInh:\t", who.inheritable},
                                   {"\nCapPrm:\t", who.permitted},
                                   {"\nCapEff:\t", who.effective},
                                   {"\nCapBnd:\t", Credentials::all_capabilities},
                                   {"\nCapAmb:\t", 0}})
    text << label << std::setw(16) << set;
  return text.str() + "\nvoluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n";
}

}  // namespace

std::optional<std::string> process_file_text(const Call& call, const Process& process, Tid id,
                                             std::string_view name) {
  if (name == "stat") return stat_text(call, process, id);
  if (name == "status") return status_text(call, process, id);
  if (name == "statm")
    return std::to_string(virtual_pages) + " " + std::to_string(resident_pages) + " 0 0 0 0 0\n";
  if (name == "cgroup") return "0::/\n";
  if (name == "mounts") return mounts_text;
  if (name == "mountinfo") return "1 1 0:1 / / rw - tmpfs root rw\n";
  // The real process of a zombie is gone.
  if (name == "cmdline" && process.ending) return "";
  if (name == "comm" && process.ending) return command_name(process, id) + '\n';
  return std::nullopt;
}

}  // namespace clew::sim
