#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/ssh/ssh_channel.h"

namespace clew {

// The settings of ssh_config(5) that apply to one host.
//
// libssh parses these files too, but does not return StrictHostKeyChecking, reads only one
// known_hosts file and skips HostKeyAlias. `ssh -G` prints "ask" both when the file says so and
// when it says nothing, and needs the ssh program.
class SshConfig {
 public:
  // Reads `file`; if it is empty, ~/.ssh/config and /etc/ssh/ssh_config. The node's user and port
  // override the files. `deadline` is for Match exec. Throws EnvironmentError.
  SshConfig(const SshNode& node, const std::filesystem::path& file, Deadline deadline);

  std::string host_name() const;
  std::string user() const;
  int port() const;

  // Keywords are in lower case. What is not set is empty.
  std::vector<std::string> arguments(const std::string& keyword) const;
  std::string value(const std::string& keyword) const;  // The first argument.
  std::string text(const std::string& keyword) const;   // All arguments, as they were written.
  bool flag(const std::string& keyword, bool fallback) const;

  // Expands tokens such as %h. Throws EnvironmentError for an unknown one.
  std::string expand(const std::string& text) const;
  // Also ~ and ${NAME}.
  std::string expand_path(const std::string& text) const;

 private:
  struct Setting {
    std::vector<std::string> arguments{};
    std::string text{};
  };

  void read(const std::filesystem::path& file, const std::filesystem::path& includes, int depth);
  void include(const std::string& pattern, const std::filesystem::path& includes, int depth);
  void set(const std::string& keyword, const Setting& setting);
  bool matches(const std::vector<std::string>& criteria);
  bool matches_one(const std::string& criterion, const std::string& argument) const;
  std::string token(char letter) const;

  std::string typed_host_;
  Deadline deadline_;
  std::map<std::string, Setting> settings_{};
  bool wants_final_pass_ = false;
  bool final_pass_ = false;
};

}  // namespace clew
