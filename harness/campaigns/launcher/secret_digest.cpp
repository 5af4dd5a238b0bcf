#include "harness/campaigns/launcher/secret_digest.h"

#include <filesystem>
#include <random>

#include "harness/cli/cache.h"
#include "harness/io/atomic_file.h"
#include "harness/io/sha256.h"
#include "harness/util/text.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

std::string own_key() {
  constexpr int words = 8;
  std::string key;
  std::random_device random;
  for (int i = 0; i < words; ++i) key += std::to_string(random()) + " ";
  try {
    const fs::path folder = cache_dir() / "private";
    fs::create_directories(folder);
    fs::permissions(folder, fs::perms::owner_all);
    if (!fs::exists(folder / "key")) write_file_atomically(folder / "key", key);
    return read_file(folder / "key");
  } catch (const std::runtime_error&) {
    return key;  // Without a cache, no later command finds the same digest.
  }
}

}  // namespace

std::string secret_digest(std::string_view secret) {
  static const std::string key = own_key();
  return to_hex(sha256(key + sha256(key + std::string(secret))));
}

}  // namespace clew
