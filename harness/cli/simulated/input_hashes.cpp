#include "harness/cli/simulated/input_hashes.h"

#include <sys/utsname.h>

#include <fstream>

#include "harness/net/sha256.h"
#include "harness/util/cpu_model.h"

namespace clew {
namespace {

// The hash of a short file could reveal a password in it, so files that only their owner may read
// are known by their size.
std::string hash_of_input(const std::filesystem::path& path) {
  namespace fs = std::filesystem;
  constexpr std::uintmax_t largest_secret = 4096, largest_hashed = 1U << 30U;
  std::error_code error;
  const std::uintmax_t size = fs::file_size(path, error);
  if (error) return "unreadable";
  const bool is_private =
      (fs::status(path, error).permissions() & fs::perms::others_read) == fs::perms::none;
  if (size > largest_hashed || (is_private && size <= largest_secret))
    return std::to_string(size) + " bytes";
  std::string bytes(size, '\0'), digits;
  std::ifstream(path, std::ios::binary).read(bytes.data(), std::ssize(bytes));
  for (const char byte : sha256(bytes))
    for (const unsigned shift : {4U, 0U})
      digits += "0123456789abcdef"[static_cast<unsigned char>(byte) >> shift & 15U];
  return digits;
}

}  // namespace

void add_input_hashes(SimulationRecord& record, const std::vector<std::string>& files) {
  static const std::string own = hash_of_input("/proc/self/exe");
  record.clew = own;
  for (const std::string& file : files) record.inputs[file] = hash_of_input(file);
  utsname name{};
  ::uname(&name);
  record.machine = cpu_model() + " with Linux " + name.release;
}

}  // namespace clew
