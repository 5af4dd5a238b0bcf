#include "harness/campaigns/certify/checksums.h"

#include <fcntl.h>
#include <openssl/evp.h>
#include <unistd.h>

#include <cerrno>
#include <memory>
#include <sstream>
#include <vector>

#include "harness/error.h"
#include "harness/io/sha256.h"
#include "harness/util/fd.h"
#include "harness/util/text.h"

namespace clew {

std::string file_sha256(const std::filesystem::path& file) {
  const Fd in(::open(file.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  if (!in) throw EnvironmentError(errno_text("open(" + file.string() + ")", errno));
  const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> hash(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  bool good = hash && EVP_DigestInit_ex(hash.get(), EVP_sha256(), nullptr) == 1;
  std::vector<char> buffer(std::size_t{1} << 18);
  while (good) {
    const ssize_t size = ::read(in.get(), buffer.data(), buffer.size());
    if (size == 0) break;
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) throw EnvironmentError(errno_text("read(" + file.string() + ")", errno));
    good = EVP_DigestUpdate(hash.get(), buffer.data(), static_cast<std::size_t>(size)) == 1;
  }
  std::string sum(32, '\0');
  if (!good ||
      EVP_DigestFinal_ex(hash.get(), reinterpret_cast<unsigned char*>(sum.data()), nullptr) != 1)
    throw EnvironmentError("OpenSSL cannot compute the SHA-256 of " + file.string());
  return to_hex(sum);
}

Checksums checksums_of(const std::filesystem::path& folder) try {
  namespace fs = std::filesystem;
  Checksums all;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder)) {
    const fs::file_status status = entry.symlink_status();
    if (fs::is_directory(status)) continue;
    // One line for each file, whatever its name.
    const std::string name = replace_all(
        replace_all(entry.path().lexically_relative(folder).string(), "\\", "\\\\"), "\n", "\\n");
    if (fs::is_regular_file(status)) {
      all[name] = file_sha256(entry.path());
    } else {
      const std::string target = fs::is_symlink(status) ? fs::read_symlink(entry).string() : "";
      all[name] = to_hex(sha256("not a regular file: " + target));
    }
  }
  return all;
} catch (const std::filesystem::filesystem_error& e) { throw EnvironmentError(e.what()); }

std::string checksums_text(const Checksums& checksums) {
  std::string text;
  for (const auto& [name, sum] : checksums) text += sum + "  " + name + "\n";
  return text;
}

Checksums parse_checksums(const std::string& text) {
  constexpr std::size_t digits = 64;
  Checksums all;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);)
    if (line.size() <= digits + 2 ||
        !all.emplace(line.substr(digits + 2), line.substr(0, digits)).second)
      throw UsageError("SHA256SUMS is damaged in line " + std::to_string(all.size() + 1));
  return all;
}

}  // namespace clew
