#include "harness/net/scram.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>
#include <sys/random.h>

#include <charconv>

#include "harness/error.h"
#include "harness/io/base64.h"
#include "harness/io/sha256.h"

namespace clew {
namespace {

constexpr int most_rounds = 1'000'000;  // Half a second; PostgreSQL and RethinkDB take 4096.

const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

unsigned char* room_of(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

std::string hmac(const std::string& key, std::string_view text) {
  std::string out(SHA256_DIGEST_LENGTH, '\0');
  if (::HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), bytes_of(text), text.size(),
             room_of(out), nullptr) == nullptr)
    throw HarnessError("no HMAC from OpenSSL");
  return out;
}

std::string salted(const std::string& password, const std::string& salt, int rounds) {
  std::string out(SHA256_DIGEST_LENGTH, '\0');
  if (::PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), bytes_of(salt),
                          static_cast<int>(salt.size()), rounds, EVP_sha256(),
                          static_cast<int>(out.size()), room_of(out)) != 1)
    throw HarnessError("no PBKDF2 from OpenSSL");
  return out;
}

// Of "r=abc,s=def,i=1" the part behind "s=".
std::string attribute(std::string_view message, char name) {
  while (!message.empty()) {
    const std::string_view part = message.substr(0, message.find(','));
    if (part.size() > 1 && part[0] == name && part[1] == '=') return std::string(part.substr(2));
    message.remove_prefix(std::min(message.size(), part.size() + 1));
  }
  return {};
}

}  // namespace

Scram::Scram(std::string_view user, std::string password, std::string nonce)
    : password_(std::move(password)),
      nonce_(std::move(nonce)),
      first_bare_("n=" + std::string(user) + ",r=" + nonce_) {}

std::string Scram::new_nonce() {
  std::string bytes(18, '\0');
  if (::getrandom(bytes.data(), bytes.size(), 0) != static_cast<ssize_t>(bytes.size()))
    throw HarnessError("no random bytes");
  return base64_encode(bytes);
}

std::optional<std::string> Scram::proof(const std::string& server_first) {
  const std::string nonce = attribute(server_first, 'r');
  const auto salt = base64_decode(attribute(server_first, 's'));
  const std::string digits = attribute(server_first, 'i');
  int rounds = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), rounds);
  if (!nonce.starts_with(nonce_) || nonce == nonce_ || !salt || rounds < 1 || rounds > most_rounds)
    return std::nullopt;
  const std::string last = "c=biws,r=" + nonce;
  const std::string all = first_bare_ + "," + server_first + "," + last;
  const std::string key = salted(password_, *salt, rounds);
  std::string shown = hmac(key, "Client Key");
  const std::string mask = hmac(sha256(shown), all);
  for (std::size_t i = 0; i < shown.size(); ++i) shown[i] = static_cast<char>(shown[i] ^ mask[i]);
  signature_ = base64_encode(hmac(hmac(key, "Server Key"), all));
  return last + ",p=" + base64_encode(shown);
}

bool Scram::is_confirmed_by(const std::string& server_last) const {
  return !signature_.empty() && attribute(server_last, 'v') == signature_;
}

}  // namespace clew
