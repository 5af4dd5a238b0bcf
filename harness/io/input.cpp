#include "harness/io/input.h"

#include <poll.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <memory>
#include <new>

#include "harness/error.h"
#include "harness/io/atomic_file.h"

namespace clew {
namespace {

std::string read_standard_input(const ReadLimits& limits) {
  std::string text;
  std::array<char, std::size_t{64} << 10> part{};
  std::size_t next_look = 1 << 16;  // A small file is read whole.
  for (;;) {
    // Whoever writes may take its time, but limits are kept meanwhile.
    pollfd input{STDIN_FILENO, POLLIN, 0};
    if (::poll(&input, 1, 100) == 0) limits.check();
    limits.check_at(text.size(), next_look);
    if (input.revents == 0) continue;
    const ssize_t got = ::read(STDIN_FILENO, part.data(), part.size());
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) throw EnvironmentError(errno_text("read(standard input)", errno));
    if (got == 0) return text;
    text.append(part.data(), static_cast<std::size_t>(got));
  }
}

}  // namespace

bool is_gzip(std::string_view bytes) { return bytes.substr(0, 2) == "\x1f\x8b"; }

// By zlib, because libarchive ignores the checksum, and gzread() what follows the last member.
std::string gunzip(std::string_view packed, const ReadLimits& limits, std::size_t most_bytes) {
  constexpr int either_header = MAX_WBITS + 32;
  z_stream stream{};
  if (::inflateInit2(&stream, either_header) != Z_OK) throw std::bad_alloc();
  const std::unique_ptr<z_stream, decltype(&::inflateEnd)> ends(&stream, ::inflateEnd);
  std::string text, part(std::size_t{64} << 10, '\0');
  for (std::size_t taken = 0, next_look = part.size(); text.size() <= most_bytes;) {
    limits.check_at(text.size(), next_look);
    const auto given = std::min<std::size_t>(packed.size() - taken, UINT_MAX);
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data() + taken));
    stream.avail_in = static_cast<uInt>(given);
    stream.next_out = reinterpret_cast<Bytef*>(part.data());
    stream.avail_out = static_cast<uInt>(part.size());
    const int code = ::inflate(&stream, Z_NO_FLUSH);
    taken += given - stream.avail_in;
    text.append(part.data(), part.size() - stream.avail_out);
    if (code == Z_OK || text.size() > most_bytes) continue;
    if (code == Z_MEM_ERROR) throw std::bad_alloc();
    if (code != Z_STREAM_END)
      throw UsageError((code == Z_BUF_ERROR
                            ? "the gzip ends too early"
                            : "the gzip is damaged near byte " + std::to_string(taken)) +
                       ": copy or record it again");
    if (packed.find_first_not_of('\0', taken) == std::string_view::npos) return text;  // Or padded.
    if (!is_gzip(packed.substr(taken)))
      throw UsageError("the gzip stream is followed by other data");
    ::inflateReset(&stream);
  }
  throw UsageError("the gzip holds more than " + std::to_string(most_bytes) + " bytes");
}

std::string read_input(const std::filesystem::path& path, const ReadLimits& limits) {
  const bool standard = path == "-";
  std::error_code error;
  if (!standard && std::filesystem::is_regular_file(path, error) &&
      std::filesystem::file_size(path, error) > limits.memory_bytes)
    throw LimitReached(cause_code::memory_limit);
  std::string text = standard ? read_standard_input(limits) : read_file(path);
  if (!is_gzip(text)) return text;
  try {
    return gunzip(text, limits);
  } catch (const UsageError& e) {
    throw UsageError((standard ? std::string(standard_input) : path.string()) + ": " + e.what());
  }
}

}  // namespace clew
