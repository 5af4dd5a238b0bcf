#include "harness/ssh/host_key_check.h"

#include <algorithm>
#include <fstream>
#include <map>
#include <sstream>

#include "harness/error.h"
#include "harness/node/process.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;
using Marker = KnownHost::Marker;

// ssh prints them on one line, as absolute paths that may have spaces.
std::vector<fs::path> known_hosts_files(const SshConfig& config, const std::string& keyword) {
  std::vector<fs::path> files;
  if (config.flag(keyword))
    for (const std::string& name : split_by(config.value(keyword), " /"))
      files.emplace_back(files.empty() ? name : "/" + name);
  return files;
}

// The first entry with this marker and, if one is given, this key.
const KnownHost* find_entry(const std::vector<KnownHost>& entries, Marker marker,
                            const SshPublicKey* key = nullptr) {
  const auto found = std::ranges::find_if(entries, [&](const KnownHost& entry) {
    return entry.marker == marker && (key == nullptr || entry.key.stands_for(*key));
  });
  return found == entries.end() ? nullptr : &*found;
}

// The file of RevokedHostKeys is a list of keys, or a binary KRL, which ssh-keygen reads for us.
bool is_revoked_by(const std::string& file, const SshPublicKey& key, Deadline deadline) {
  std::ifstream in(file);
  if (!in) throw EnvironmentError("RevokedHostKeys: " + errno_text("open(" + file + ")", errno));
  bool first = true;
  for (std::string line; std::getline(in, line); first = false) {
    if (first && line == "SSHKRL") {
      const CommandResult result =
          run_command({"/bin/sh", "-c", R"(echo "$1" | ssh-keygen -Q -f "$0" /dev/stdin)", file,
                       key.type + " " + key.base64},
                      deadline);
      if (result.exit_code == 0 || result.exit_code == 1) return result.exit_code == 1;
      throw EnvironmentError("RevokedHostKeys: ssh-keygen -Q cannot check " + file + ": " +
                             result.err.substr(0, result.err.find_first_of("\r\n")));
    }
    SshPublicKey listed;
    std::istringstream(line) >> listed.type >> listed.base64;
    if (!listed.type.starts_with('#') && listed.stands_for(key)) return true;
  }
  if (in.bad()) throw EnvironmentError("RevokedHostKeys: " + file + " cannot be read");
  return false;
}

}  // namespace

HostKeyCheck::HostKeyCheck(const SshConfig& config, const std::string& typed, Deadline deadline)
    : config_(config),
      name_(ascii_lower(config.value("hostkeyalias"))),
      user_files_(known_hosts_files(config, "userknownhostsfile")) {
  const std::map<std::string, Policy> policies{{"", Policy::unset},
                                               {"yes", Policy::yes},
                                               {"true", Policy::yes},
                                               {"ask", Policy::ask},
                                               {"accept-new", Policy::accept_new},
                                               {"no", Policy::no},
                                               {"false", Policy::no}};
  policy_ = policies.at(typed.empty() ? config.host_key_policy() : typed);

  std::vector<fs::path> files = user_files_;
  for (const fs::path& file : known_hosts_files(config, "globalknownhostsfile"))
    files.emplace_back(config.expand_path(file));
  if (name_.empty()) {
    name_ = ascii_lower(config.host_name());
    if (config.port() != 22) {
      entries_without_port_ = find_known_hosts(files, name_, unreadable_files_, deadline);
      name_ = "[" + name_ + "]:" + std::to_string(config.port());
    }
  }
  entries_ = find_known_hosts(files, name_, unreadable_files_, deadline);
}

std::string HostKeyCheck::algorithms() const {
  std::vector<std::string> names = split_by(config_.value("hostkeyalgorithms"), ",");
  // libssh would accept a host certificate without verifying it.
  std::erase_if(names,
                [](const std::string& name) { return name.find("-cert-") != std::string::npos; });
  // A host has several keys. Any but the one on record would look like a changed key.
  const auto prefer = [&](const std::vector<KnownHost>& entries) {
    std::stable_partition(names.begin(), names.end(), [&](const std::string& name) {
      const std::string type = name.starts_with("rsa-") ? "ssh-rsa" : name;
      return std::ranges::any_of(entries, [&](const KnownHost& entry) {
        return entry.marker == Marker::none && entry.key.type == type;
      });
    });
  };
  prefer(entries_without_port_);
  prefer(entries_);
  return join(names, ",");
}

HostKeyCheck::Accepted HostKeyCheck::check(const SshPublicKey& key, Deadline deadline) const {
  const std::string revoked = "its host key " + key.fingerprint() + " is revoked in ";
  if (config_.flag("revokedhostkeys")) {
    const std::string file = config_.expand_path(config_.value("revokedhostkeys"));
    if (is_revoked_by(file, key, deadline))
      throw EnvironmentError(revoked + file + "; give the machine a new host key");
  }
  const KnownHost* on_record = find_entry(entries_, Marker::none);
  const KnownHost* revocation = find_entry(entries_, Marker::revoked, &key);
  if (revocation == nullptr && on_record == nullptr)
    revocation = find_entry(entries_without_port_, Marker::revoked, &key);
  if (revocation != nullptr)
    return distrust(revoked + revocation->where() +
                    "; a stolen key may be in use, or the machine needs a new one");
  if (find_entry(on_record != nullptr ? entries_ : entries_without_port_, Marker::none, &key) !=
      nullptr)
    return {};
  if (on_record == nullptr) return check_new(key);
  return distrust(
      "its host key is not the one that is known (" + on_record->where() +
      "): the connection may be intercepted; if the machine was reinstalled, remove the "
      "old key: ssh-keygen -f '" +
      on_record->file.string() + "' -R '" + name_ + "'");
}

HostKeyCheck::Accepted HostKeyCheck::distrust(const std::string& why) const {
  if (policy_ != Policy::no) throw EnvironmentError(why);
  return {.trusted = false, .warning = why};
}

HostKeyCheck::Accepted HostKeyCheck::check_new(const SshPublicKey& key) const {
  const std::string unknown = "its host key is unknown (" + key.fingerprint() + ")";
  const std::string add = "; add the key of " + name_ + " to known_hosts";
  const std::string allow = ", or allow new ones: --strict-host-key-checking accept-new";
  if (policy_ != Policy::no && config_.flag("knownhostscommand"))
    throw EnvironmentError(unknown + ", and KnownHostsCommand is not supported" + add);
  // ssh would verify a certificate here; trusting the first key instead is the user's decision.
  const KnownHost* authority = find_entry(entries_, Marker::cert_authority);
  if (authority == nullptr) authority = find_entry(entries_without_port_, Marker::cert_authority);
  if (authority != nullptr && policy_ != Policy::accept_new && policy_ != Policy::no)
    throw EnvironmentError(unknown +
                           ", and host certificates are not supported (@cert-authority in " +
                           authority->where() + ")" + add + allow);
  if (policy_ == Policy::yes || policy_ == Policy::ask)
    throw EnvironmentError(unknown + (policy_ == Policy::ask ? ", and clew cannot prompt" : "") +
                           add + allow);
  if (user_files_.empty())
    throw EnvironmentError(unknown + ", and UserKnownHostsFile is none; name a file there");
  try {
    add_known_host(user_files_.front(), name_, key, config_.flag("hashknownhosts"));
  } catch (const EnvironmentError& e) {
    return {.warning = std::string("its host key was not added to known_hosts: ") + e.what()};
  }
  return {};
}

}  // namespace clew
