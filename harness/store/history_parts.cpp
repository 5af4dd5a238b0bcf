#include "harness/store/history_parts.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <tuple>

#include "harness/error.h"
#include "harness/store/ordered_events.h"

namespace clew {
namespace {

constexpr std::size_t all_buffers_bytes = std::size_t{16} << 20;

enum class Packed : std::uint8_t { nil, integer, list, json };

// Numbers are LEB128. An event is short as a rule, and is then appended in one piece.
class Packer {
 public:
  explicit Packer(std::string& out) : out_(out) {}

  void number(std::uint64_t number) {
    constexpr std::size_t longest = 10;
    if (size_ + longest > bytes_.size()) flush();
    for (; number >= 0x80; number >>= 7U) bytes_[size_++] = static_cast<char>(number | 0x80U);
    bytes_[size_++] = static_cast<char>(number);
  }
  void integer(std::int64_t value) { number(static_cast<std::uint64_t>(value)); }
  void text(std::string_view text) {
    number(text.size());
    if (size_ + text.size() <= bytes_.size()) {
      for (const char byte : text) bytes_[size_++] = byte;
      return;
    }
    flush();
    out_ += text;
  }
  void value(const Value& value) {
    if (value.is_nil()) return tag(Packed::nil);
    if (value.is_int()) {
      tag(Packed::integer);
      return integer(value.as_int());
    }
    if (!value.is_list()) {
      tag(Packed::json);
      return text(to_json(value));
    }
    tag(Packed::list);
    number(value.as_list().size());
    for (const Value& item : value.as_list()) this->value(item);
  }
  void flush() { out_.append(bytes_.data(), std::exchange(size_, 0)); }

 private:
  void tag(Packed kind) { number(static_cast<std::uint64_t>(kind)); }

  std::string& out_;
  std::array<char, 128> bytes_{};
  std::size_t size_ = 0;
};

class Unpacker {
 public:
  explicit Unpacker(std::string_view bytes) : at_(bytes.data()), end_(at_ + bytes.size()) {}

  bool more() const { return at_ < end_; }
  std::uint64_t number() {
    std::uint64_t number = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = static_cast<unsigned char>(*at_++);
      number |= std::uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) return number;
    }
  }
  std::int64_t integer() { return static_cast<std::int64_t>(number()); }
  std::string text() {
    const std::size_t size = number();
    return {std::exchange(at_, at_ + size), size};
  }
  Value value() {
    switch (static_cast<Packed>(number())) {
      case Packed::nil: return {};
      case Packed::integer: return integer();
      case Packed::json: return parse_json(text());
      case Packed::list: break;
    }
    Value::List items(number());
    for (Value& item : items) item = value();
    return items;
  }
  Op event() {
    return {.index = integer(),
            .time = Nanos(integer()),
            .process = integer(),
            .kind = static_cast<Kind>(number()),
            .f = text(),
            .key = text(),
            .value = value(),
            .node = text(),
            .error = text(),
            .revision = integer()};
  }

 private:
  const char* at_;
  const char* end_;
};

void pack_event(const Op& op, std::string& out) {
  Packer packer(out);
  packer.integer(op.index);
  packer.integer(op.time.count());
  packer.integer(op.process);
  packer.number(static_cast<std::uint64_t>(op.kind));
  packer.text(op.f);
  packer.text(op.key);
  packer.value(op.value);
  packer.text(op.node);
  packer.text(op.error);
  packer.integer(op.revision);
  packer.flush();
}

Fd unlinked_file(const std::filesystem::path& folder) {
  std::error_code error;
  for (const auto& place : {folder, std::filesystem::temp_directory_path(error)}) {
    if (place.empty()) continue;
    std::string name = place / ".clew-parts-XXXXXX";
    Fd file(::mkostemp(name.data(), O_CLOEXEC));
    if (!file) continue;
    ::unlink(name.c_str());
    return file;
  }
  throw NotStreamable("no temporary file can be created; set TMPDIR");
}

// `transfer` is pread or pwrite.
template <class Byte, class Transfer>
void transfer_all(Transfer transfer, int file, Byte* bytes, std::size_t size, std::uint64_t at) {
  for (std::size_t done = 0; done < size;) {
    const ssize_t moved = transfer(file, bytes + done, size - done, static_cast<off_t>(at + done));
    if (moved < 0 && errno == EINTR) continue;
    if (moved <= 0) throw NotStreamable(errno_text("a temporary file", moved < 0 ? errno : EIO));
    done += static_cast<std::size_t>(moved);
  }
}

}  // namespace

HistoryParts::HistoryParts(std::size_t parts, const std::filesystem::path& folder)
    : parts_(parts),
      chunk_bytes_(std::clamp<std::size_t>(all_buffers_bytes / parts, 4096, 65536)),
      file_(unlinked_file(folder)) {}

std::size_t HistoryParts::part_of(std::string_view key) const {
  return std::hash<std::string_view>()(key) % parts_.size();
}

void HistoryParts::add(const Op& op) {
  Part& part = parts_[part_of(op.key)];
  ++part.events;
  std::string& bytes = part.unwritten;
  pack_event(op, bytes);
  if (bytes.size() < chunk_bytes_) return;
  transfer_all(::pwrite, file_.get(), bytes.data(), bytes.size(), written_);
  part.chunks.emplace_back(written_, bytes.size());
  written_ += bytes.size();
  bytes.clear();
  if (bytes.capacity() > 4 * chunk_bytes_) bytes.shrink_to_fit();  // After a large value.
}

void HistoryParts::read(const Part& part, const Keys* only, std::vector<Op>& ops) const {
  const auto unpack = [&](std::string_view bytes) {
    for (Unpacker unpacker(bytes); unpacker.more();)
      if (Op op = unpacker.event(); only == nullptr || only->contains(op.key))
        ops.push_back(std::move(op));
  };
  std::string bytes;
  for (const auto& [offset, size] : part.chunks) {
    bytes.resize(size);
    transfer_all(::pread, file_.get(), bytes.data(), size, offset);
    unpack(bytes);
  }
  unpack(part.unwritten);
}

std::vector<Op> HistoryParts::events(std::size_t part) const {
  std::vector<Op> ops;
  ops.reserve(parts_[part].events);
  read(parts_[part], nullptr, ops);
  return ops;
}

std::vector<Op> HistoryParts::events_of(const Keys& keys) const {
  std::set<std::size_t> parts;
  for (const std::string& key : keys) parts.insert(part_of(key));
  std::vector<Op> ops;
  for (const std::size_t part : parts) read(parts_[part], &keys, ops);
  std::ranges::stable_sort(
      ops, {}, [](const Op& op) { return std::tuple(op.time, op.kind != Kind::invoke, op.index); });
  return ops;
}

}  // namespace clew
