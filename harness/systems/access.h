#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "harness/net/tls_context.h"
#include "harness/systems/existing_cluster.h"

namespace clew {

struct Credentials {
  std::string token{};
  std::string user{}, password{};

  bool any() const { return !token.empty() || !user.empty(); }
};

// How clients reach an existing cluster, as far as its system's own options and files say.
struct ClientConfig {
  bool use_tls = false;
  TlsSettings tls{};
  Credentials credentials{};
  std::string path_prefix{};  // Of each HTTP request, for a server behind a proxy.
  std::optional<ExistingNode> server{};
  std::string missing_credentials{};  // The error, unless options supply a token or a certificate.
};

// How clients reach one node of an existing cluster.
struct NodeAccess {
  std::shared_ptr<const TlsContext> tls{};  // Null: no TLS.
  Credentials credentials{};
  std::string path_prefix{};
  bool speaks_http = false;

  // What a login returned, for all clients of the node: each login costs the server a password
  // hash.
  std::timed_mutex login_mutex{};
  std::string login_token{};
};

// Optional interface of an Attachable system whose clients use client_connection.h. Without it the
// TLS options and --token-file are refused.
class SupportsAccess {
 public:
  virtual ~SupportsAccess() = default;
  virtual bool supports_tls() const { return true; }
  virtual bool speaks_http() const { return true; }  // Only then is there a place for a token.
  // An option of the system that was given and applies only to an existing cluster: "--kubeconfig".
  virtual std::string given_access_option() const { return {}; }
  // Whether client_config() has a server, so that --nodes may be left out. It reads no file.
  virtual bool configures_server() const { return false; }
  // Throws UsageError.
  virtual ClientConfig client_config() const { return {}; }
};

// These throw a UsageError that starts with `option`, and mark the secrets that they read.
std::string read_access_file(const std::string& option, const std::filesystem::path& file);
PemText read_pem(const std::string& option, const std::filesystem::path& file);
std::string read_token(const std::string& option, const std::filesystem::path& file);
std::string checked_token(const std::string& source, const std::string& text);
Credentials read_login(const std::string& option,
                       const std::filesystem::path& file);  // USER:PASSWORD

// Throws an EnvironmentError with advice if `error`, of a request before the run, shows that TLS or
// the credentials are wrong. Waiting would not help then.
void throw_if_access_denied(Cluster& cluster, const Node& node, const std::string& error);

}  // namespace clew
