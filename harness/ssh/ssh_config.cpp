#include "harness/ssh/ssh_config.h"

#include <glob.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <fstream>

#include "harness/error.h"
#include "harness/io/sha256.h"
#include "harness/node/process.h"
#include "harness/ssh/ssh_patterns.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

constexpr int max_include_depth = 16;  // As in OpenSSH.

struct Account {
  std::string name{}, home{};
};

// Of `name`; if that is empty, our own. Like ssh, this prefers the password file to $HOME.
Account find_account(const std::string& name = {}) {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 16384> buffer{};
  if (name.empty()) {
    ::getpwuid_r(::getuid(), &entry, buffer.data(), buffer.size(), &found);
  } else {
    ::getpwnam_r(name.c_str(), &entry, buffer.data(), buffer.size(), &found);
  }
  if (found != nullptr) return {entry.pw_name, entry.pw_dir};
  if (!name.empty()) throw EnvironmentError("~" + name + ": there is no such user");
  const char* user = std::getenv("USER");
  const char* home = std::getenv("HOME");
  return {user == nullptr ? "" : user, home == nullptr ? "/" : home};
}

std::string expand_tilde(const std::string& path) {
  if (!path.starts_with('~')) return path;
  const std::size_t end = std::min(path.find('/'), path.size());
  return find_account(path.substr(1, end - 1)).home + path.substr(end);
}

std::string local_host_name() {
  std::array<char, 256> name{};
  ::gethostname(name.data(), name.size() - 1);
  return name.data();
}

// Quotes group, a backslash escapes a quote or a space, and a word that begins with # ends the
// line.
std::vector<std::string> split_arguments(std::string_view text) {
  std::vector<std::string> words;
  char quote = 0;
  bool in_word = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote == 0 && (c == ' ' || c == '\t')) {
      in_word = false;
      continue;
    }
    if (!in_word && c == '#') break;
    if (!in_word) words.emplace_back();
    in_word = true;
    const std::string_view escapable = quote == 0 ? "'\"\\ " : "'\"\\";
    if (c == '\\' && i + 1 < text.size() && escapable.find(text[i + 1]) != std::string_view::npos) {
      words.back() += text[++i];
    } else if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else if (c == quote) {
      quote = 0;
    } else {
      words.back() += c;
    }
  }
  if (quote != 0) throw EnvironmentError("a quote is not closed");
  return words;
}

// Host and user names end up in the shell commands of ProxyCommand and Match exec.
void check_shell_safe(const std::string& name, const char* forbidden) {
  const bool control = std::ranges::any_of(name, [](unsigned char c) { return c < ' '; });
  if (control || name.starts_with('-') || name.find_first_of(forbidden) != std::string::npos)
    throw EnvironmentError("its host or user name contains characters that ssh does not allow");
}

}  // namespace

SshConfig::SshConfig(const SshNode& node, const fs::path& file, Deadline deadline)
    : typed_host_(node.host), deadline_(deadline) {
  check_shell_safe(node.host, "'`\"$\\;&<>|(){}, ");
  check_shell_safe(node.user, "'`\";&<>|(){}");
  if (!node.user.empty()) set("user", {{node.user}});
  if (node.port != 0) set("port", {{std::to_string(node.port)}});
  const fs::path own = expand_tilde("~/.ssh");
  const auto read_all = [&] {
    read(file.empty() ? own / "config" : file, own, 0);
    if (file.empty()) read("/etc/ssh/ssh_config", "/etc/ssh", 0);
  };
  read_all();
  if (!wants_final_pass_) return;
  set("hostname", {{"%h"}});  // The second pass cannot change it.
  final_pass_ = true;
  read_all();
}

void SshConfig::read(const fs::path& file, const fs::path& includes, int depth) {
  std::ifstream in(file);
  bool active = true;
  int number = 0;
  for (std::string line; std::getline(in, line);) {
    ++number;
    line.erase(line.find_last_not_of(" \t\r\f") + 1);
    line.erase(0, line.find_first_not_of(" \t"));
    if (line.empty() || line.front() == '#') continue;
    const std::size_t end = std::min(line.find_first_of(" \t="), line.size());
    const std::string keyword = ascii_lower(line.substr(0, end));
    Setting setting{.text =
                        line.substr(std::min(line.find_first_not_of(" \t=", end), line.size()))};
    try {
      setting.arguments = split_arguments(setting.text);
      if (setting.arguments.empty()) throw EnvironmentError(keyword + " needs a value");
      if (keyword == "host") {
        active = matches_ssh_patterns(final_pass_ ? host_name() : typed_host_, setting.arguments);
      } else if (keyword == "match") {
        active = matches(setting.arguments);
      } else if (active && keyword == "include") {
        for (const std::string& pattern : setting.arguments) include(pattern, includes, depth + 1);
      } else if (active) {
        set(keyword, setting);
      }
    } catch (const EnvironmentError& e) {
      if (std::string_view(e.what()).starts_with("ssh config ")) throw;  // Of an included file.
      throw EnvironmentError("ssh config " + file.string() + ":" + std::to_string(number) + ": " +
                             e.what());
    }
  }
}

void SshConfig::include(const std::string& pattern, const fs::path& includes, int depth) {
  if (depth > max_include_depth) throw EnvironmentError("Include is nested too deeply");
  glob_t found{};
  std::vector<std::string> files;
  if (::glob((includes / expand_path(pattern)).c_str(), 0, nullptr, &found) == 0)
    files.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  for (const std::string& file : files) {
    if (::access(file.c_str(), R_OK) != 0 && errno != ENOENT)
      throw EnvironmentError(errno_text("open(" + file + ")", errno));
    read(file, includes, depth);
  }
}

// The first value wins, except for the keywords that add to a list.
void SshConfig::set(const std::string& keyword, const Setting& setting) {
  if (keyword == "identityfile" || keyword == "certificatefile") {
    std::vector<std::string>& files = settings_[keyword].arguments;
    if (std::ranges::find(files, setting.arguments.front()) == files.end())
      files.push_back(setting.arguments.front());
    return;
  }
  const bool has_proxy = settings_.contains("proxyjump") || settings_.contains("proxycommand");
  if (has_proxy && (keyword == "proxyjump" || keyword == "proxycommand")) return;
  settings_.try_emplace(keyword, setting);
}

bool SshConfig::matches(const std::vector<std::string>& criteria) {
  bool all = true;
  for (std::size_t i = 0; i < criteria.size(); ++i) {
    const bool negated = criteria[i].starts_with('!');
    const std::size_t equals = criteria[i].find('=');
    const std::string name = ascii_lower(criteria[i].substr(0, equals).substr(negated ? 1 : 0));
    if (name == "all" || name == "final" || name == "canonical") {
      wants_final_pass_ = wants_final_pass_ || name == "final";
      all = all && (name == "all" || final_pass_) != negated;
      continue;
    }
    if (equals == std::string::npos && ++i == criteria.size())
      throw EnvironmentError("Match " + name + " needs a value");
    const std::string argument =
        equals == std::string::npos ? criteria[i] : criteria[i].substr(equals + 1);
    all = all && matches_one(name, argument) != negated;
  }
  return all;
}

bool SshConfig::matches_one(const std::string& criterion, const std::string& argument) const {
  if (criterion == "host" || criterion == "originalhost")
    return matches_ssh_patterns(criterion == "host" ? host_name() : ascii_lower(typed_host_),
                                split_at_commas(ascii_lower(argument)));
  const std::vector<std::string> patterns = split_at_commas(argument);
  if (criterion == "user") return matches_ssh_patterns(user(), patterns);
  if (criterion == "localuser") return matches_ssh_patterns(find_account().name, patterns);
  if (criterion == "tagged") return matches_ssh_patterns(value("tag"), patterns);
  if (criterion != "exec")
    throw EnvironmentError("Match " + criterion +
                           " is not supported; name a file without it in --ssh-config");
  const char* shell = std::getenv("SHELL");
  const CommandResult result = run_command(
      {shell == nullptr || *shell == '\0' ? "/bin/sh" : shell, "-c", expand(argument)}, deadline_);
  if (result.timed_out) throw EnvironmentError("Match exec timed out");
  return result.exit_code == 0;
}

std::string SshConfig::host_name() const {
  std::string name = value("hostname").empty() ? "%h" : value("hostname");
  for (std::size_t at = 0; (at = name.find('%', at)) != std::string::npos;) {
    const std::string_view pair = std::string_view(name).substr(at, 2);
    const std::string meaning = pair == "%h" ? typed_host_ : "%";
    name.replace(at, pair == "%h" || pair == "%%" ? 2 : 1, meaning);
    at += meaning.size();
  }
  return name.find(':') == std::string::npos ? ascii_lower(name) : name;  // IPv6 may name a device.
}

std::string SshConfig::user() const {
  return value("user").empty() ? find_account().name : value("user");
}

int SshConfig::port() const {
  const std::string digits = value("port");
  if (digits.empty() || digits == "ssh") return 22;
  int number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  if (error != std::errc{} || end != digits.data() + digits.size() || number < 1 || number > 65535)
    throw EnvironmentError("ssh config: Port '" + digits + "' is not a number from 1 to 65535");
  return number;
}

std::vector<std::string> SshConfig::arguments(const std::string& keyword) const {
  const auto found = settings_.find(keyword);
  return found == settings_.end() ? std::vector<std::string>{} : found->second.arguments;
}

std::string SshConfig::value(const std::string& keyword) const {
  const auto found = settings_.find(keyword);
  return found == settings_.end() ? "" : found->second.arguments.front();
}

std::string SshConfig::text(const std::string& keyword) const {
  const auto found = settings_.find(keyword);
  return found == settings_.end() ? "" : found->second.text;
}

bool SshConfig::flag(const std::string& keyword, bool fallback) const {
  const std::string word = ascii_lower(value(keyword));
  return word.empty() ? fallback : word != "no" && word != "false" && word != "none";
}

std::string SshConfig::token(char letter) const {
  switch (letter) {
    case '%': return "%";
    case 'C':
      return to_hex(sha1(local_host_name() + host_name() + std::to_string(port()) + user()));
    case 'd': return find_account().home;
    case 'h': return host_name();
    case 'i': return std::to_string(::getuid());
    case 'j': return value("proxyjump");
    case 'k': return value("hostkeyalias").empty() ? typed_host_ : value("hostkeyalias");
    case 'L': return local_host_name().substr(0, local_host_name().find('.'));
    case 'l': return local_host_name();
    case 'n': return typed_host_;
    case 'p': return std::to_string(port());
    case 'r': return user();
    case 'u': return find_account().name;
    default:
      throw EnvironmentError(std::string("the token %") + letter + " is unknown; write %% for %");
  }
}

std::string SshConfig::expand(const std::string& text) const {
  std::string expanded;
  for (std::size_t i = 0; i < text.size(); ++i)
    expanded += text[i] == '%' && i + 1 < text.size() ? token(text[++i]) : std::string(1, text[i]);
  return expanded;
}

std::string SshConfig::expand_path(const std::string& text) const {
  std::string path = expand_tilde(expand(text));
  for (std::size_t at = 0; (at = path.find("${", at)) != std::string::npos;) {
    const std::size_t end = path.find('}', at);
    const std::string name = path.substr(at + 2, end - at - 2);
    const char* content = end == std::string::npos ? nullptr : std::getenv(name.c_str());
    if (content == nullptr) throw EnvironmentError(text + ": the variable " + name + " is not set");
    path.replace(at, end + 1 - at, content);
    at += std::string_view(content).size();
  }
  return path;
}

}  // namespace clew
