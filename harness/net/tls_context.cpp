#include "harness/net/tls_context.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <ctime>
#include <vector>

#include "harness/error.h"

namespace clew {
namespace {

using Certificate = std::unique_ptr<X509, decltype(&X509_free)>;
using MemoryBio = std::unique_ptr<BIO, decltype(&BIO_free)>;

MemoryBio bio_of(const PemText& pem) {
  return {BIO_new_mem_buf(pem.text.data(), static_cast<int>(pem.text.size())), BIO_free};
}

int no_passphrase(char* /*to*/, int /*size*/, int /*writing*/, void* /*user*/) { return -1; }

std::string openssl_reason() {
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  return reason == nullptr ? "unknown reason" : reason;
}

std::vector<Certificate> certificates_in(const PemText& pem) {
  std::vector<Certificate> all;
  const MemoryBio bio = bio_of(pem);
  while (X509* next = PEM_read_bio_X509(bio.get(), nullptr, no_passphrase, nullptr))
    all.emplace_back(next, X509_free);
  if (all.empty() || ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
    throw UsageError(pem.source + ": not a certificate in PEM format");
  return all;
}

std::string date_of(const ASN1_TIME* time) {
  std::tm parts{};
  ASN1_TIME_to_tm(time, &parts);
  std::array<char, 32> text{};
  std::strftime(text.data(), text.size(), "%F %R UTC", &parts);
  return text.data();
}

void trust(SSL_CTX* context, const PemText& ca) {
  // As in Go and curl, an intermediate CA may be the one that is trusted.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
  if (ca) {
    for (const Certificate& each : certificates_in(ca))
      X509_STORE_add_cert(SSL_CTX_get_cert_store(context), each.get());
    return;
  }
  SSL_CTX_set_default_verify_paths(context);
  // The packages bundle Debian's OpenSSL, whose paths other distributions lack.
  if (std::getenv(X509_get_default_cert_file_env()) != nullptr ||
      ::access(X509_get_default_cert_file(), R_OK) == 0)
    return;
  for (const char* file : {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
                           "/etc/ssl/ca-bundle.pem"})
    if (SSL_CTX_load_verify_file(context, file) == 1) return;
}

void identify(SSL_CTX* context, const PemText& certificate, const PemText& key_text) {
  const std::vector<Certificate> chain = certificates_in(certificate);
  X509* own = chain.front().get();
  if (X509_cmp_current_time(X509_get0_notAfter(own)) < 0)
    throw UsageError(certificate.source + ": the certificate expired on " +
                     date_of(X509_get0_notAfter(own)) + "; renew it");
  if (X509_cmp_current_time(X509_get0_notBefore(own)) > 0)
    throw UsageError(certificate.source + ": the certificate is not valid before " +
                     date_of(X509_get0_notBefore(own)) + "; check this machine's clock");
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PrivateKey(bio_of(key_text).get(), nullptr, no_passphrase, nullptr),
      EVP_PKEY_free);
  if (!key)
    throw UsageError(key_text.source +
                     (key_text.text.find("ENCRYPTED") != std::string::npos
                          ? ": the key has a passphrase; remove it with openssl pkey"
                          : ": no private key in PEM format; give the certificate's key"));
  if (X509_check_private_key(own, key.get()) != 1)
    throw UsageError(key_text.source + ": not the key of " + certificate.source);
  bool usable =
      SSL_CTX_use_certificate(context, own) == 1 && SSL_CTX_use_PrivateKey(context, key.get()) == 1;
  for (std::size_t i = 1; i < chain.size(); ++i)
    usable = usable && SSL_CTX_add1_chain_cert(context, chain[i].get()) == 1;
  if (!usable) throw UsageError(certificate.source + ": OpenSSL rejects it: " + openssl_reason());
}

bool is_ip_address(const std::string& host) {
  in6_addr parsed{};
  return ::inet_pton(AF_INET, host.c_str(), &parsed) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), &parsed) == 1;
}

std::string expected_name(SSL* session) {
  X509_VERIFY_PARAM* wanted = SSL_get0_param(session);
  if (const char* host = X509_VERIFY_PARAM_get0_host(wanted, 0)) return host;
  char* address = X509_VERIFY_PARAM_get1_ip_asc(wanted);
  std::string name = address == nullptr ? "this host" : address;
  OPENSSL_free(address);
  return name;
}

std::string verification_error(SSL* session) {
  const long code = SSL_get_verify_result(session);
  const std::string reason = X509_verify_cert_error_string(code);
  if (code == X509_V_ERR_HOSTNAME_MISMATCH || code == X509_V_ERR_IP_ADDRESS_MISMATCH)
    return "the server's certificate is not for " + expected_name(session) +
           "; use a name that it has, or give one with --tls-server-name";
  if (code == X509_V_ERR_CERT_HAS_EXPIRED || code == X509_V_ERR_CERT_NOT_YET_VALID)
    return "the server's " + reason + "; renew it, or check this machine's clock";
  return "the server's certificate is not trusted (" + reason + "); give its CA with --tls-ca";
}

bool is_about_client_certificate(int alert) {
  return alert == SSL_AD_BAD_CERTIFICATE || alert == SSL_AD_CERTIFICATE_REQUIRED ||
         alert == SSL_AD_UNKNOWN_CA || alert == SSL_AD_CERTIFICATE_EXPIRED ||
         alert == SSL_AD_CERTIFICATE_REVOKED || alert == SSL_AD_CERTIFICATE_UNKNOWN ||
         alert == SSL_AD_UNSUPPORTED_CERTIFICATE || alert == SSL_AD_DECRYPT_ERROR;
}

}  // namespace

TlsContext::TlsContext(const TlsSettings& settings)
    : context_(SSL_CTX_new(TLS_client_method()), SSL_CTX_free), server_name_(settings.server_name) {
  SSL_CTX* context = context_.get();
  if (context == nullptr) throw HarnessError("no TLS from OpenSSL");
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_verify(context, settings.insecure ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  // The protocol on top shows whether a response is complete.
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
  if (!settings.insecure) trust(context, settings.ca);
  if (settings.key && !settings.certificate)
    throw UsageError(settings.key.source + ": a key needs its certificate; add --tls-cert");
  if (settings.certificate)
    identify(context, settings.certificate, settings.key ? settings.key : settings.certificate);
}

const TlsContext& TlsContext::unverified() {
  static const auto* const context = new TlsContext({.insecure = true});  // Outlives all threads.
  return *context;
}

SSL* TlsContext::new_session(const std::string& host, const std::string& protocol) const {
  std::unique_ptr<SSL, decltype(&SSL_free)> session(SSL_new(context_.get()), SSL_free);
  if (!session) throw HarnessError("no TLS session from OpenSSL");
  SSL* ssl = session.get();
  std::string name = server_name_.empty() ? host : server_name_;
  if (name.size() > 1 && name.back() == '.') name.pop_back();
  bool ready = !name.empty() || SSL_get_verify_mode(ssl) == SSL_VERIFY_NONE;
  if (is_ip_address(name)) {
    ready = X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), name.c_str()) == 1;
  } else if (!name.empty()) {
    SSL_set_hostflags(ssl, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
    ready =
        SSL_set1_host(ssl, name.c_str()) == 1 && SSL_set_tlsext_host_name(ssl, name.data()) == 1;
  }
  if (!protocol.empty()) {
    const std::string list = static_cast<char>(protocol.size()) + protocol;
    ready = ready && SSL_set_alpn_protos(ssl, reinterpret_cast<const unsigned char*>(list.data()),
                                         static_cast<unsigned>(list.size())) == 0;
  }
  if (!ready) throw HarnessError("OpenSSL cannot make a TLS session for '" + name + "'");
  return session.release();
}

std::string tls_error_of(SSL* session) {
  const unsigned long error = ERR_peek_last_error();
  if (error == 0 || ERR_GET_LIB(error) == ERR_LIB_SYS) return {};
  const int reason = ERR_GET_REASON(error);
  std::string why = openssl_reason();
  if (reason == SSL_R_CERTIFICATE_VERIFY_FAILED) {
    why = verification_error(session);
  } else if (reason == SSL_R_WRONG_VERSION_NUMBER || reason == SSL_R_PACKET_LENGTH_TOO_LONG) {
    why = "the server does not use TLS on this port";
  } else if (is_about_client_certificate(reason - SSL_AD_REASON_OFFSET)) {
    why = SSL_get_certificate(session) == nullptr
              ? "the server requires a client certificate; give --tls-cert and --tls-key"
              : "the server rejects the client certificate (" + why + "); use one from its CA";
  }
  return std::string(tls_failed) + ": " + why;
}

}  // namespace clew
