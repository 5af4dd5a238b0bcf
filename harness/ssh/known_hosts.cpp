#include "harness/ssh/known_hosts.h"

#include <fcntl.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <sstream>

#include "harness/error.h"
#include "harness/io/base64.h"
#include "harness/io/sha256.h"
#include "harness/ssh/ssh_config.h"
#include "harness/util/fd.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

unsigned char* as_bytes(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

std::string hashed_host_name(std::string name, const std::string& salt) {
  std::string hash(SHA_DIGEST_LENGTH, '\0');
  HMAC(EVP_sha1(), salt.data(), static_cast<int>(salt.size()), as_bytes(name), name.size(),
       as_bytes(hash), nullptr);
  return "|1|" + base64_encode(salt) + "|" + base64_encode(hash);
}

// What follows the first `count` strings of a key's encoding, each of which begins with its length.
std::string after_strings(const std::string& base64, int count) {
  std::string rest = base64_decode(base64).value_or("");
  for (int i = 0; i < count; ++i) {
    std::size_t length = 0;
    for (const char byte : rest.substr(0, 4))
      length = (length << 8U) | static_cast<unsigned char>(byte);
    rest.erase(0, 4 + length);
  }
  return rest;
}

}  // namespace

bool SshPublicKey::stands_for(const SshPublicKey& key) const {
  if (!type.ends_with("-cert-v01@openssh.com")) return base64 == key.base64;
  // A key is its type and its numbers; a certificate has a nonce between the two.
  const std::string numbers = after_strings(key.base64, 1);
  return !numbers.empty() && after_strings(base64, 2).starts_with(numbers);
}

std::string SshPublicKey::fingerprint() const {
  const std::string text = base64_encode(sha256(base64_decode(base64).value_or("")));
  return "SHA256:" + text.substr(0, text.find('='));
}

std::vector<KnownHost> find_known_hosts(const std::vector<fs::path>& files, const std::string& name,
                                        std::vector<std::string>& unreadable, Deadline deadline) {
  constexpr int not_found = 1;
  std::vector<KnownHost> found;
  for (const fs::path& file : files) {
    if (::access(file.c_str(), R_OK) != 0) {
      if (errno != ENOENT && errno != ENOTDIR)
        unreadable.push_back(errno_text("open(" + file.string() + ")", errno));
      continue;
    }
    // Each entry follows a comment such as "# Host a found: line 2 REVOKED".
    std::istringstream lines(
        run_openssh({"ssh-keygen", "-F", name, "-f", file}, deadline, not_found));
    for (std::string comment, line; std::getline(lines, comment) && std::getline(lines, line);) {
      KnownHost& entry = found.emplace_back(KnownHost{.file = file});
      std::string marker, hosts;
      std::istringstream(comment.substr(comment.rfind(" line ") + 6)) >> entry.line >> marker;
      std::istringstream fields(line);
      if (!marker.empty()) {
        entry.marker =
            marker == "CA" ? KnownHost::Marker::cert_authority : KnownHost::Marker::revoked;
        fields >> marker;
      }
      fields >> hosts >> entry.key.type >> entry.key.base64;
    }
  }
  return found;
}

void add_known_host(const fs::path& file, const std::string& name, const SshPublicKey& key,
                    bool hashed) {
  std::string salt(SHA_DIGEST_LENGTH, '\0');
  if (hashed && RAND_bytes(as_bytes(salt), SHA_DIGEST_LENGTH) != 1)
    throw EnvironmentError("OpenSSL returned no random bytes");
  // As a pattern, such a name would vouch for other hosts.
  if (name.find_first_of("*?!,# \t") != std::string::npos)
    throw EnvironmentError("'" + name + "' is not a valid host name");
  std::string line =
      (hashed ? hashed_host_name(name, salt) : name) + " " + key.type + " " + key.base64 + "\n";
  ::mkdir(file.parent_path().c_str(), 0700);  // ~/.ssh may be missing.
  const Fd out(::open(file.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0644));
  if (!out) throw EnvironmentError(errno_text("open(" + file.string() + ")", errno));
  char last = '\n';
  const off_t size = ::lseek(out.get(), 0, SEEK_END);
  if (size > 0 && ::pread(out.get(), &last, 1, size - 1) == 1 && last != '\n') line.insert(0, "\n");
  // One write: the logins to other nodes append to the same file.
  if (::write(out.get(), line.data(), line.size()) != static_cast<ssize_t>(line.size()))
    throw EnvironmentError(errno_text("write(" + file.string() + ")", errno));
}

}  // namespace clew
