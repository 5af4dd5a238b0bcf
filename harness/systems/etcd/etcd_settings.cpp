#include "harness/systems/etcd/etcd_settings.h"

#include "harness/node/process.h"

namespace clew {

std::string find_catch_up_flag(const Servers& servers) {
  constexpr Nanos timeout = std::chrono::seconds(2);
  if (servers.text().find('=') != std::string::npos || servers.steps().size() > 1) return {};
  const std::string program = servers.program({.id = 1, .name = "n1"}).string();
  for (const char* flag : {"--snapshot-catchup-entries", "--experimental-snapshot-catchup-entries"})
    if (run_command({program, std::string(flag) + "=1", "--version"}, Clock::now() + timeout)
            .exit_code == 0)
      return flag;
  return {};
}

// What all of 3.4 to 3.7 have. By itself etcd takes no snapshot in a minute. A larger batch loses
// more of what is applied when it dies; batches of one leave scenarios too few operations.
// Without a pre-vote, the default of 3.4 alone, they spend a quarter of the run on elections.
std::vector<ServerSetting> etcd_settings(std::chrono::milliseconds heartbeat,
                                         std::chrono::milliseconds election_timeout,
                                         const std::string& catch_up_flag) {
  ServerSetting election{"--election-timeout", {""}, "election", {"100", "120"}, "ms"};
  if (heartbeat.count() <= 50) election.values = {"250", "300"};  // At least five heartbeats.
  constexpr bool per_node = true;
  std::vector<ServerSetting> all{
      {"--heartbeat-interval",
       {"20", election_timeout.count() < 150 ? "" : "30"},
       "heartbeat",
       {"10"},
       "ms"},
      election,
      {"--snapshot-count", {"", "100", "1000"}, "", {"50", "100", "300"}, "", per_node},
      {"--pre-vote",
       {"", "true", "false"},
       "",
       {"true", "true", "true", "true", "false"},
       "",
       per_node},
      {"--backend-batch-interval", {"", "10ms", "1s"}, "", {}, "", per_node},
      {"--backend-batch-limit", {"", "1", "1000"}, "", {"", "10", "1000"}, "", per_node},
      // The check refuses every membership change for five seconds after a restart.
      {"--strict-reconfig-check", {""}, "", {"false"}}};
  // Otherwise a follower needs a snapshot only once it is 5,000 entries behind.
  if (!catch_up_flag.empty())
    all.push_back({catch_up_flag, {""}, "", {"300", "400"}, "", per_node});
  return all;
}

}  // namespace clew
