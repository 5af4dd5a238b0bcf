#include "harness/ssh/ssh_login.h"

#include <libssh/libssh.h>

#include <algorithm>
#include <cstdio>
#include <mutex>
#include <set>

#include "harness/error.h"
#include "harness/ssh/config_in_memory.h"
#include "harness/ssh/host_key_check.h"
#include "harness/ssh/ssh_config.h"
#include "harness/ssh/ssh_identities.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// Each node and each run of a command would repeat it.
void warn_once(const std::string& text) {
  static std::mutex mutex;
  static std::set<std::string> printed;
  const std::lock_guard lock(mutex);
  if (printed.insert(text).second) std::fprintf(stderr, "clew: warning: %s\n", text.c_str());
}

// Those that would change which host or key is used or trusted.
void warn_of_unsupported_settings(const SshConfig& config) {
  for (const std::string keyword :
       {"CheckHostIP", "KnownHostsCommand", "NoHostAuthenticationForLocalhost", "PKCS11Provider",
        "ProxyUseFdpass", "VerifyHostKeyDNS"})
    if (config.flag(ascii_lower(keyword)))
      warn_once("ssh config: " + keyword + " is not supported and is ignored");
}

SshNode with_user(SshNode node, const SshAccess& access) {
  if (node.user.empty()) node.user = access.user;
  return node;
}

class Login {
 public:
  Login(const SshNode& node, const SshAccess& access, Deadline deadline)
      : node_(node),
        access_(access),
        deadline_(deadline),
        config_(with_user(node, access), access.config, deadline),
        host_keys_(config_, access.host_keys, deadline) {
    connection_.session.reset(ssh_new());
    if (session() == nullptr) throw HarnessError("libssh makes no session");
  }

  SshSession run() {
    warn_of_unsupported_settings(config_);
    for (const std::string& why : host_keys_.unreadable_files())
      warn_once("a known_hosts file is skipped: " + why);
    configure();
    connect();
    const HostKeyCheck::Accepted accepted = host_keys_.check(server_key(), deadline_);
    warn(accepted.warning);
    authenticate(accepted.trusted);
    return std::move(connection_);
  }

 private:
  [[noreturn]] static void fail(const std::string& why) { throw EnvironmentError(why); }
  void warn(const std::string& text) const {
    if (!text.empty()) warn_once(node_.name + ": " + text);
  }
  ssh_session session() const { return connection_.session.get(); }
  std::string error() const { return ssh_get_error(session()); }

  void set(ssh_options_e option, const void* value) {
    if (ssh_options_set(session(), option, value) != SSH_OK) fail("bad option: " + error());
  }

  // libssh parses these itself, from a file that has only the lines that apply to this host.
  void pass_on_settings() {
    std::string lines;
    for (const std::string keyword :
         {"addressfamily", "bindaddress", "ciphers", "compression", "identitiesonly",
          "kexalgorithms", "macs", "pubkeyacceptedalgorithms", "pubkeyacceptedkeytypes",
          "rekeylimit", "requiredrsasize"})
      if (!config_.value(keyword).empty()) lines += keyword + " " + config_.value(keyword) + "\n";
    const ConfigInMemory file(lines);
    if (ssh_options_parse_config(session(), file.path().c_str()) != SSH_OK)
      fail("its ssh config cannot be used: " + error());
  }

  // With IdentitiesOnly, libssh 0.11 offers only those keys of the agent that it finds here.
  void name_identities() {
    std::vector<std::string> files;
    if (!access_.private_key.empty()) files.push_back(access_.private_key.string());
    for (const std::string& name : config_.values("identityfile"))
      if (!name.starts_with("pkcs11:")) files.push_back(config_.expand_path(name));
    for (std::string& file : files) {
      for (std::size_t at = 0; (at = file.find('%', at)) != std::string::npos; at += 2)
        file.insert(at, "%");
      set(SSH_OPTIONS_ADD_IDENTITY, file.c_str());
    }
  }

  void configure() {
    set(SSH_OPTIONS_HOST, config_.host_name().c_str());
    set(SSH_OPTIONS_USER, config_.user().c_str());
    const int port = config_.port(), no = 0, yes = 1;
    set(SSH_OPTIONS_PORT, &port);
    pass_on_settings();
    name_identities();
    set(SSH_OPTIONS_PROCESS_CONFIG, &no);
    const long seconds =
        std::clamp<long>(std::chrono::ceil<std::chrono::seconds>(left(deadline_)).count(), 1, 10);
    set(SSH_OPTIONS_TIMEOUT, &seconds);
    set(SSH_OPTIONS_NODELAY, &yes);
    // Else libssh reorders the algorithms by its own reading of the default files.
    set(SSH_OPTIONS_KNOWNHOSTS, "/dev/null");
    set(SSH_OPTIONS_GLOBAL_KNOWNHOSTS, "/dev/null");
    set(SSH_OPTIONS_HOSTKEYS, host_keys_.algorithms().c_str());
  }

  void connect() {
    if (const auto command = proxy_command(config_, access_, deadline_); !command.empty()) {
      connection_.proxy = std::make_unique<SshProxy>(command);
      const socket_t socket = connection_.proxy->socket();
      set(SSH_OPTIONS_FD, &socket);
    }
    if (ssh_connect(session()) == SSH_OK) return;
    const std::string of_proxy = connection_.proxy ? connection_.proxy->errors() : "";
    fail("no SSH connection to " + node_.host + ": " +
         (of_proxy.empty() ? error() : "its proxy reports: " + of_proxy));
  }

  SshPublicKey server_key() const {
    ssh_key key = nullptr;
    char* base64 = nullptr;
    SshPublicKey result;
    if (ssh_get_server_publickey(session(), &key) == SSH_OK &&
        ssh_pki_export_pubkey_base64(key, &base64) == SSH_OK)
      result = {ssh_key_type_to_char(ssh_key_type(key)), base64};
    ssh_string_free_char(base64);
    ssh_key_free(key);
    if (result.base64.empty()) fail("its host key cannot be read: " + error());
    return result;
  }

  unsigned methods() const { return static_cast<unsigned>(ssh_userauth_list(session(), nullptr)); }

  void authenticate(bool trusted) {
    if (ssh_userauth_none(session(), nullptr) == SSH_AUTH_SUCCESS) return;
    KeyLogin keys{.result = SSH_AUTH_DENIED};
    if ((methods() & SSH_AUTH_METHOD_PUBLICKEY) != 0 && config_.flag("pubkeyauthentication"))
      keys = log_in_with_keys(session(), config_, access_.private_key, deadline_);
    warn(keys.warning);
    if (keys.result == SSH_AUTH_SUCCESS) return;
    const bool has_password = !access_.password.empty();
    const bool can_go_on = keys.result != SSH_AUTH_AGAIN && ssh_is_connected(session()) != 0;
    if (has_password && trusted && can_go_on && by_password(methods())) return;
    std::string why = "neither a key nor the password fits";
    if (!has_password)
      why =
          "no key of the agent or of ~/.ssh fits; see --private-key, --username and "
          "--password-file";
    if (has_password && !trusted)
      why =
          "no key fits, and the password is not sent to a host whose key has changed or is revoked";
    if (keys.result == SSH_AUTH_AGAIN) why = "its sshd did not respond in time";
    if (ssh_is_connected(session()) == 0)
      why =
          "its sshd closed the connection, perhaps after too many keys (MaxAuthTries); name the "
          "right one with --private-key";
    for (const std::string& note : keys.unusable) why += "; " + note;
    fail("it does not let " + config_.user() + " in: " + why);
  }

  bool by_password(unsigned methods) {
    const char* password = access_.password.c_str();
    if ((methods & SSH_AUTH_METHOD_PASSWORD) != 0 &&
        ssh_userauth_password(session(), nullptr, password) == SSH_AUTH_SUCCESS)
      return true;
    if ((methods & SSH_AUTH_METHOD_INTERACTIVE) == 0) return false;
    int state = ssh_userauth_kbdint(session(), nullptr, nullptr);
    for (int round = 0; state == SSH_AUTH_INFO && round < 5; ++round) {
      for (int i = 0; i < ssh_userauth_kbdint_getnprompts(session()); ++i)
        ssh_userauth_kbdint_setanswer(session(), static_cast<unsigned>(i), password);
      state = ssh_userauth_kbdint(session(), nullptr, nullptr);
    }
    return state == SSH_AUTH_SUCCESS;
  }

  const SshNode& node_;
  const SshAccess& access_;
  const Deadline deadline_;
  const SshConfig config_;
  const HostKeyCheck host_keys_;
  SshSession connection_;
};

}  // namespace

void EndSshSession::operator()(ssh_session_struct* session) const {
  ssh_disconnect(session);
  ssh_free(session);
}

SshSession log_in(const SshNode& node, const SshAccess& access, Deadline deadline) try {
  return Login(node, access, deadline).run();
} catch (const EnvironmentError& e) { throw EnvironmentError(node.name + ": " + e.what()); }

}  // namespace clew
