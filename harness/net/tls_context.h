#pragma once

#include <memory>
#include <string>

struct ssl_ctx_st;
struct ssl_st;

namespace clew {

// Starts each error that is due to TLS itself, and so will not go away by waiting.
inline constexpr const char* tls_failed = "TLS failed";

struct PemText {
  std::string text{};
  std::string source{};  // For errors: "--tls-ca ca.pem". Empty: none was given.

  explicit operator bool() const { return !source.empty(); }
};

struct TlsSettings {
  PemText ca{};               // None: the machine's trusted CAs.
  PemText certificate{};      // The client's, followed by its chain.
  PemText key{};              // None: it is in `certificate`.
  std::string server_name{};  // Verified in place of the host that is dialled.
  bool insecure = false;      // The server is not verified.
};

// What the TLS connections to a cluster share. Thread-safe.
class TlsContext {
 public:
  // Throws UsageError if a certificate or the key cannot be used.
  explicit TlsContext(const TlsSettings& settings);
  static const TlsContext& unverified();

  // A new client session that expects `host`, a name or an IP address, and offers the ALPN
  // `protocol` unless that is empty. The caller frees it.
  ssl_st* new_session(const std::string& host, const std::string& protocol) const;

 private:
  std::unique_ptr<ssl_ctx_st, void (*)(ssl_ctx_st*)> context_;
  std::string server_name_;
};

// Why the call on `session` that has just failed did; empty if only the socket failed.
std::string tls_error_of(ssl_st* session);

}  // namespace clew
