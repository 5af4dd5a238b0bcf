#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/lab/lab.h"

namespace clew::testing {

// Why there can be no farm here; empty: there can.
std::string missing_for_farms();

// Machines with a real sshd each, "10.88.0.1" and on: namespaces of the lab, which share their
// files. Only inside run_in_sandbox(), and as root: /run, /var/tmp and the list of users become the
// sandbox' own.
class SshdFarm {
 public:
  // Who may log in besides root: "plain" may not do more, "helper" may use sudo.
  static constexpr const char* plain_user = "plain";
  static constexpr const char* sudo_user = "helper";

  // Of both of them.
  static constexpr const char* password = "Ariadne's thread";

  // `more`: lines for sshd_config.
  SshdFarm(int nodes, const std::filesystem::path& folder, const std::string& more = {});

  // From now on "fd58::1" and on are what options() and address() tell, and neighbours are looked
  // for, as in any network; the clients' side is fd58::fe.
  void speak_ipv6();

  // Starts the sshd of one whose processes have all ended, and waits until it listens.
  void boot(const Node& node);

  std::string address(const Node& node) const;
  // All that clew could change on the nodes, seen from outside, a line each: processes, files and
  // mounts; addresses, routes, rules and queues of the network.
  std::vector<std::string> state() const;
  // What is different, "+ new" and "- gone", when what cuts a network has let go by itself.
  std::string changes_since(const std::vector<std::string>& before) const;

  // What a program prints that is run in the network of node `id`; 0: on the clients' side. Throws
  // HarnessError where it fails.
  std::string run(int id, const std::vector<std::string>& argv) const;
  // Options that lead clew in: a key, and a configuration with its own known_hosts.
  std::vector<std::string> options() const;
  std::filesystem::path file(const std::string& name) const { return folder_ / name; }
  Lab& lab() { return lab_; }
  const Lab& lab() const { return lab_; }

 private:
  std::string nodes() const;
  void await_quiet() const;
  void make_users() const;
  void make_keys() const;

  const std::filesystem::path folder_;
  Lab lab_;
  bool ipv6_ = false;
};

}  // namespace clew::testing
