#include "harness/systems/access.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>

#include "harness/error.h"
#include "harness/net/wire.h"
#include "harness/secrets/redact.h"
#include "harness/util/text.h"

namespace clew {
namespace {

constexpr std::size_t largest_access_file = std::size_t{16} << 20U;
constexpr auto tls_probe_patience = std::chrono::seconds(2);

// How HTTP, Consul, etcd, Kubernetes, MySQL and Redis reject a client, in lower case.
constexpr std::array denial_texts{"http 401",
                                  "http 403",
                                  "acl not found",
                                  "permission denied",
                                  "invalid auth token",
                                  "user name is empty",
                                  "authentication failed",
                                  "authentication is not enabled",
                                  "unauthorized",
                                  "is forbidden",
                                  "access denied",
                                  "command denied",
                                  "insecure transport",
                                  "noauth ",
                                  "wrongpass ",
                                  "noperm "};

bool is_denial(const std::string& error) {
  const std::string text = ascii_lower(error);
  return !text.starts_with("connect(") &&
         std::any_of(denial_texts.begin(), denial_texts.end(),
                     [&](const char* part) { return text.find(part) != std::string::npos; });
}

// A server that expects TLS usually just closes a connection without it.
bool expects_tls(ExistingCluster& cluster, const Node& node) {
  const Deadline deadline = Clock::now() + tls_probe_patience;
  std::string why;
  Fd socket = cluster.dial(node, cluster.last_port(node), deadline, why);
  return socket && (Wire::under_tls(std::move(socket), TlsContext::unverified(), node.address, "",
                                    deadline, why) ||
                    why.find("client certificate") != std::string::npos);
}

bool may_be_missing_tls(const std::string& error) {
  constexpr std::array signs{"connection closed", "ECONNRESET", "HTTP 400", "without TLS",
                             "HTTP/1.x status line"};
  return std::any_of(signs.begin(), signs.end(),
                     [&](const char* word) { return error.find(word) != std::string::npos; });
}

}  // namespace

// It may be a pipe: --token-file <(vault ...).
std::string read_access_file(const std::string& option, const std::filesystem::path& file) {
  const std::string source = option + " " + file.string();
  errno = 0;
  std::ifstream in(file, std::ios::binary);
  std::string text;
  std::array<char, 4096> part{};
  while (in && text.size() <= largest_access_file) {
    in.read(part.data(), part.size());
    text.append(part.data(), static_cast<std::size_t>(in.gcount()));
  }
  if (text.size() > largest_access_file) throw UsageError(source + ": the file is too large");
  if (!in.eof()) throw UsageError(source + ": cannot read it: " + std::strerror(errno));
  return text;
}

PemText read_pem(const std::string& option, const std::filesystem::path& file) {
  return {.text = read_access_file(option, file), .source = option + " " + file.string()};
}

std::string checked_token(const std::string& source, const std::string& text) {
  const std::size_t begin = text.find_first_not_of(" \t\r\n");
  if (begin == std::string::npos) throw UsageError(source + ": the token is empty");
  std::string token = text.substr(begin, text.find_last_not_of(" \t\r\n") + 1 - begin);
  if (std::any_of(token.begin(), token.end(), [](char c) { return c <= ' ' || c > '~'; }))
    throw UsageError(source + ": it must contain only the token, one word in ASCII");
  remember_secret(token);
  return token;
}

std::string read_token(const std::string& option, const std::filesystem::path& file) {
  return checked_token(option + " " + file.string(), read_access_file(option, file));
}

Credentials read_login(const std::string& option, const std::filesystem::path& file) {
  const std::string text = read_access_file(option, file);
  const std::string line = text.substr(0, text.find_first_of("\r\n"));
  const std::size_t colon = line.find(':');
  if (colon == std::string::npos)
    throw UsageError(option + " " + file.string() + ": write USER:PASSWORD into it");
  remember_secret(line.substr(colon + 1));
  return {.user = line.substr(0, colon), .password = line.substr(colon + 1)};
}

void throw_if_access_denied(Cluster& cluster, const Node& node, const std::string& error) {
  auto* existing = dynamic_cast<ExistingCluster*>(&cluster);
  if (existing == nullptr || error.empty()) return;
  const NodeAccess* access = existing->access(node);
  const std::string where = node.name + " (" + existing->authority(node, 0) + ")";
  const std::string line = redacted(error.substr(0, error.find('\n')));
  if (const std::size_t at = line.find(tls_failed); at != std::string::npos)
    throw EnvironmentError(where + ": " + line.substr(at));
  if (is_denial(line))
    throw EnvironmentError(
        where + " denies access: " + line +
        "; check the credentials and their permissions, see docs/guides/existing.md");
  if (access != nullptr && !access->tls && access->speaks_http && may_be_missing_tls(line) &&
      expects_tls(*existing, node))
    throw EnvironmentError(where + " expects TLS; give --tls, or --tls-ca with its CA");
}

}  // namespace clew
