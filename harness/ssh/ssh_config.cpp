#include "harness/ssh/ssh_config.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/error.h"
#include "harness/node/process.h"
#include "harness/ssh/config_in_memory.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// They end up in the shell commands of ProxyCommand and Match exec, and ssh before 9.6 takes any.
void check_shell_safe(const std::string& name, const char* forbidden) {
  const bool control = std::ranges::any_of(name, [](unsigned char c) { return c < ' '; });
  if (control || name.starts_with('-') || name.find_first_of(forbidden) != std::string::npos)
    throw EnvironmentError("its host or user name contains characters that ssh does not allow");
}

}  // namespace

std::string run_openssh(const std::vector<std::string>& command, Deadline deadline,
                        int other_success) {
  CommandResult result;
  try {
    result = run_command(command, deadline);
  } catch (const EnvironmentError& error) {
    throw EnvironmentError(std::string(error.what()) +
                           "; install OpenSSH's client (openssh-client)");
  }
  if (result.timed_out) throw EnvironmentError(command.front() + " did not end in time");
  if (result.exit_code != 0 && result.exit_code != other_success)
    throw EnvironmentError(command.front() + ": " +
                           result.err.substr(0, result.err.find_first_of("\r\n")));
  return result.out;
}

SshConfig::SshConfig(const SshNode& node, std::filesystem::path file, Deadline deadline)
    : node_(node), file_(std::move(file)), deadline_(deadline) {
  check_shell_safe(node.host, "'`\"$\\;&<>|(){}, ");
  check_shell_safe(node.user, "'`\";&<>|(){}");
  settings_ = file_.empty() ? run_ssh({"ssh"}) : run_ssh({"ssh", "-F", file_});
}

SshConfig::Settings SshConfig::run_ssh(std::vector<std::string> command) const {
  if (!node_.user.empty()) command.insert(command.end(), {"-l", node_.user});
  if (node_.port != 0) command.insert(command.end(), {"-p", std::to_string(node_.port)});
  command.insert(command.end(), {"-GT", "--", node_.host});
  Settings settings;
  std::istringstream lines(run_openssh(command, deadline_));
  for (std::string keyword, rest; lines >> keyword && std::getline(lines, rest);)
    settings.emplace(ascii_lower(keyword), rest.erase(0, 1));
  return settings;
}

std::vector<std::string> SshConfig::values(const std::string& keyword) const {
  std::vector<std::string> all;
  for (auto [it, end] = settings_.equal_range(keyword); it != end; ++it) all.push_back(it->second);
  return all;
}

std::string SshConfig::value(const std::string& keyword) const {
  return join(values(keyword), " ");
}

bool SshConfig::flag(const std::string& keyword) const {
  const std::string word = value(keyword);
  return !word.empty() && word != "no" && word != "false" && word != "none";
}

// ssh prints "ask" for its default too. So the files are read again, with another default after
// them.
std::string SshConfig::host_key_policy() const {
  std::string policy = value("stricthostkeychecking");
  if (policy != "ask") return policy;
  std::vector<std::string> files{file_};
  if (file_.empty()) files = {expand_path("~/.ssh/config"), "/etc/ssh/ssh_config"};
  std::string text;
  for (const std::string& file : files)
    text += (std::ostringstream() << std::ifstream(file).rdbuf()).str() + "\nMatch all\n";
  const ConfigInMemory copy(text + "StrictHostKeyChecking yes\n");
  const Settings settings = run_ssh({"ssh", "-F", copy.path()});
  return settings.find("stricthostkeychecking")->second == policy ? policy : "";
}

// ssh expands some settings as it prints them.
std::string SshConfig::value_with(const std::string& keyword, const std::string& argument) const {
  std::vector<std::string> command{"ssh", "-o", keyword + "=" + argument};
  if (!file_.empty()) command.insert(command.end(), {"-F", file_});
  const Settings settings = run_ssh(command);
  return settings.contains(keyword) ? settings.find(keyword)->second : "";
}

std::string SshConfig::expand(const std::string& text) const {
  return text.find('%') == std::string::npos ? text : value_with("remotecommand", text);
}

std::string SshConfig::expand_path(const std::string& text) const {
  if (text.find_first_of("%~$") == std::string::npos) return text;
  return value_with("controlpath",
                    '"' + replace_all(replace_all(text, "\\", "\\\\"), "\"", "\\\"") + '"');
}

}  // namespace clew
