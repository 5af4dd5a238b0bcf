#include "tests/subjects/raft/journal.h"

#include <fcntl.h>
#include <unistd.h>
#include <zlib.h>

#include <array>
#include <cerrno>
#include <fstream>
#include <iterator>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "tests/subjects/raft/codec.h"

namespace raft {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t smallest_rewrite = std::size_t{4} << 20;
constexpr std::size_t header_size = 8;  // Of each write: its size and checksum.

[[noreturn]] void give_up(const char* what) {
  throw std::runtime_error(std::string("journal: ") + what + ": " +
                           std::generic_category().message(errno));
}

void put_number(std::string& out, std::uint32_t number) {
  for (int i = 0; i < 4; ++i, number >>= 8) out += static_cast<char>(number & 0xff);
}
std::uint32_t number_at(std::string_view bytes) {
  std::uint32_t number = 0;
  for (std::size_t i = 4; i-- > 0;) number = number << 8 | static_cast<unsigned char>(bytes[i]);
  return number;
}
std::uint32_t checksum(std::string_view bytes) {
  return static_cast<std::uint32_t>(::crc32_z(
      ::crc32_z(0, nullptr, 0), reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

std::string frame(const std::vector<Record>& records) {
  Writer out;
  for (const Record& record : records) out << encode(record);
  const std::string bytes = out.take();
  std::string frame;
  put_number(frame, static_cast<std::uint32_t>(bytes.size()));
  put_number(frame, checksum(bytes));
  return frame + bytes;
}

// What one write put there; nothing if not all of it is there.
std::optional<std::string_view> frame_at(std::string_view bytes) {
  if (bytes.size() < header_size) return std::nullopt;
  const std::size_t size = number_at(bytes);
  if (size == 0 || size > bytes.size() - header_size) return std::nullopt;
  const std::string_view content = bytes.substr(header_size, size);
  if (checksum(content) != number_at(bytes.substr(4))) return std::nullopt;
  return content;
}

void write_all(int file, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(file, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) give_up("cannot write");
    if (written > 0) bytes.remove_prefix(static_cast<std::size_t>(written));
  }
}

clew::Fd open_file(const fs::path& path, int flags) {
  clew::Fd file(::open(path.c_str(), flags | O_CLOEXEC, 0644));
  if (!file) give_up(("cannot open " + path.string()).c_str());
  return file;
}

void sync_folder(const fs::path& folder) {
  if (::fsync(open_file(folder, O_RDONLY | O_DIRECTORY).get()) != 0) give_up("cannot sync");
}

}  // namespace

Journal::Journal(fs::path folder, Bug bug) : folder_(std::move(folder)) {
  fs::create_directories(folder_);
  const fs::path path = folder_ / "journal";
  if (bug == Bug::second_restart_loses_all && fs::exists(path) &&
      !fs::create_directory(folder_ / "restarted"))
    fs::remove(path);
  file_ = open_file(path, O_RDWR | O_CREAT | O_APPEND);
  std::ifstream in(path, std::ios::binary);
  const std::string bytes{std::istreambuf_iterator<char>(in), {}};
  size_ = replay(bytes, bug);
  if (bug == Bug::no_recovery && !bytes.empty()) throw std::runtime_error("journal: it exists");
  if (bug == Bug::no_torn_write_recovery && size_ < bytes.size())
    throw std::runtime_error("journal: its last write is incomplete");
  if (bug == Bug::keeps_torn_tail) size_ = bytes.size();
  if (::ftruncate(file_.get(), static_cast<off_t>(size_)) != 0) give_up("cannot cut");
  if (::fsync(file_.get()) != 0) give_up("cannot sync");
  sync_folder(folder_);
  rewrite_at_ = size_ + smallest_rewrite;
}

std::size_t Journal::replay(const std::string& bytes, Bug bug) {
  std::string_view rest = bytes;
  while (const auto content = frame_at(rest)) {
    for (Reader in(*content); !in.done();) log_.redo(decode_record(in.text()));
    rest.remove_prefix(header_size + content->size());
  }
  const std::size_t sound = bytes.size() - rest.size();
  // Each write was synced before the next one began: what is followed by a sound one was promised.
  for (; !rest.empty() && bug != Bug::drops_damaged_tail; rest.remove_prefix(1))
    if (frame_at(rest))
      throw std::runtime_error("journal: corrupt at byte " + std::to_string(sound));
  return sound;
}

void Journal::write(const std::vector<Record>& records, bool sync) {
  if (records.empty()) return;
  const std::string bytes = frame(records);
  write_all(file_.get(), bytes);
  size_ += bytes.size();
  for (const Record& record : records) log_.redo(record);
  if (sync && ::fdatasync(file_.get()) != 0) give_up("cannot sync");
  if (size_ >= rewrite_at_) rewrite();
}

// The new file takes the old one's name when it is whole.
void Journal::rewrite() {
  const fs::path fresh = folder_ / "journal.new";
  clew::Fd file = open_file(fresh, O_RDWR | O_CREAT | O_TRUNC | O_APPEND);
  const std::string bytes = frame(log_.records());
  write_all(file.get(), bytes);
  if (::fsync(file.get()) != 0) give_up("cannot sync");
  fs::rename(fresh, folder_ / "journal");
  sync_folder(folder_);
  file_ = std::move(file);
  size_ = bytes.size();
  rewrite_at_ = 2 * size_ + smallest_rewrite;
}

}  // namespace raft
