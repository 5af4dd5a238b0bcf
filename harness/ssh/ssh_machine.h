#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "harness/cluster.h"
#include "harness/machine.h"
#include "harness/ssh/agent/calls.h"
#include "harness/ssh/agent_link.h"
#include "harness/ssh/ssh_channel.h"

namespace clew {

// "" if what an agent found out of its machine allows it, else why not.
std::string why_not(Need need, const AgentInfo& info);

// A machine behind SSH: each call goes to the agent there, which does it as the lab does. Programs
// and files of this machine that a command names are sent there first, but for those of the
// operating system. Its logs are copied to a folder here.
class SshMachine final : public Machine {
 public:
  // `kept`: a folder of this machine, for the logs; it must be there when they are copied.
  SshMachine(const SshNode& node, const SshAccess& access, std::filesystem::path kept,
             Deadline deadline);

  AgentLink& agent() { return *agent_; }
  const AgentInfo& info() const { return info_; }

  // Called before each start of a server, in the thread that starts it.
  void before_start(std::function<void(const Command&)> hook) { before_start_ = std::move(hook); }
  // Sends a file or a folder, if it is not there yet. Where it lies on the node.
  std::filesystem::path bring(const std::filesystem::path& local);
  // Those of a command that have to be brought.
  std::vector<std::filesystem::path> needed_by(const Command& command) const;
  // Puts a disk that can lose something under "data", before any server is started. Throws
  // EnvironmentError.
  void mount_disk();
  // Copies what is new in the logs. Throws EnvironmentError.
  void copy_logs();

  std::filesystem::path folder() const override { return info_.folder; }
  void put(const std::string& file, std::string_view text) override;
  std::string read(const std::string& file, std::uint64_t from, std::size_t most) const override;
  std::uint64_t size_of(const std::string& file) const override;
  void fetch(const std::string& file, const std::filesystem::path& to) const override;
  void wipe() override;

  std::filesystem::path kept_log(const std::string& service) const override;
  void start(const std::string& service, const Command& command) override;
  std::vector<std::string> services() const override;
  void signal(const std::string& service, int signal_number) override;
  void signal_first(const std::string& service, int signal_number) override;
  ProcessStatus status(const std::string& service) const override;
  bool await(const std::string& service, Life wanted, Deadline deadline) const override;

  void bend_clocks(const ClockCourse& course, Deadline deadline) override;
  void straighten_clocks(Deadline deadline) override;
  std::optional<ClockOffsets> clocks_of(const std::string& service) const override;
  void limit_memory(const std::string& service, std::int64_t room) override;
  void lift_memory_limit(const std::string& service) override;
  std::optional<MemoryUse> memory_of(const std::string& service) const override;
  Damage damage(const std::string& which, double share, std::uint64_t seed) override;
  bool mend(const Damage& damage) override;
  Disk* disk() override { return disk_.get(); }

 private:
  bool is_local(const std::string& path) const;
  void send_file(const std::filesystem::path& local, const std::string& to);

  const std::filesystem::path kept_;
  SshChannel channel_;
  std::unique_ptr<AgentLink> agent_;  // Goes before the channel.
  AgentInfo info_;
  std::unique_ptr<Disk> disk_;
  std::function<void(const Command&)> before_start_;
  std::mutex bringing_;  // Guards the next one, held while something is sent.
  std::map<std::filesystem::path, std::filesystem::path> brought_;
  std::mutex copying_;                           // Guards the next one.
  std::map<std::string, std::uint64_t> copied_;  // Bytes of each log.
};

}  // namespace clew
