#include "harness/store/history_parts.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "harness/key_kinds.h"

namespace clew {
namespace {

constexpr std::size_t all_buffers_bytes = std::size_t{16} << 20;

enum class Packed : std::uint8_t { nil, boolean, integer, text, list, object, json };

constexpr std::size_t longest_number = 10;

// LEB128. These return the end of what they wrote.
char* put_number(char* at, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7U) *at++ = static_cast<char>(number | 0x80U);
  *at++ = static_cast<char>(number);
  return at;
}
char* put_integer(char* at, std::int64_t number) {
  return put_number(at, static_cast<std::uint64_t>(number));
}
char* put_text(char* at, std::string_view text) {
  at = put_number(at, text.size());
  for (const char byte : text) *at++ = byte;
  return at;
}

// Appends to a buffer whose first `size` bytes are in use.
class Packer {
 public:
  Packer(std::string& bytes, std::size_t& size) : bytes_(bytes), size_(size) {}

  void event(const Op& op) {
    constexpr std::size_t numbers = 9;
    char* at = room_for(numbers * longest_number + op.f.size() + op.key.size() + op.node.size() +
                        op.error.size());
    at = put_integer(at, op.index);
    at = put_integer(at, op.time.count());
    at = put_integer(at, op.process);
    at = put_number(at, static_cast<std::uint64_t>(op.kind));
    at = put_integer(at, op.revision);
    used_until(put_text(put_text(put_text(put_text(at, op.f), op.key), op.node), op.error));
    value(op.value);
  }

 private:
  void value(const Value& value) {
    if (value.is_nil()) return used_until(tagged(Packed::nil, 0));
    if (value.is_int()) return used_until(put_integer(tagged(Packed::integer, 0), value.as_int()));
    if (value.is_bool())
      return used_until(put_number(tagged(Packed::boolean, 0), value.as_bool() ? 1 : 0));
    if (value.is_text()) return text(Packed::text, value.as_text());
    if (value.is_list()) {
      used_until(put_number(tagged(Packed::list, 0), value.as_list().size()));
      for (const Value& item : value.as_list()) this->value(item);
    } else if (value.is_object()) {
      used_until(put_number(tagged(Packed::object, 0), value.as_object().size()));
      for (const auto& [name, member] : value.as_object()) {
        used_until(put_text(room_for(longest_number + name.size()), name));
        this->value(member);
      }
    } else {
      text(Packed::json, to_json(value));
    }
  }
  void text(Packed kind, std::string_view bytes) {
    used_until(put_text(tagged(kind, bytes.size()), bytes));
  }

  // Leaves room for a number and `more` bytes.
  char* tagged(Packed kind, std::size_t more) {
    return put_number(room_for(1 + longest_number + more), static_cast<std::uint64_t>(kind));
  }
  char* room_for(std::size_t more) {
    if (size_ + more > bytes_.size()) bytes_.resize(size_ + size_ / 4 + more);
    return bytes_.data() + size_;
  }
  void used_until(const char* end) { size_ = static_cast<std::size_t>(end - bytes_.data()); }

  std::string& bytes_;
  std::size_t& size_;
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
  std::string_view text() {
    const std::size_t size = number();
    return {std::exchange(at_, at_ + size), size};
  }
  Value value() {
    switch (static_cast<Packed>(number())) {
      case Packed::nil: return {};
      case Packed::integer: return integer();
      case Packed::boolean: return number() != 0;
      case Packed::text: return std::string(text());
      case Packed::list: return list();
      case Packed::object: return object();
      case Packed::json: break;
    }
    return parse_json(text());
  }
  Value list() {
    Value::List items;
    std::size_t left = number();
    for (items.reserve(left); left > 0; --left) items.push_back(value());
    return items;
  }
  Value object() {
    Value::Object members;
    std::size_t left = number();
    for (members.reserve(left); left > 0; --left) {
      const std::string_view name = text();
      members.emplace_back(name, value());
    }
    return Value::object(std::move(members));
  }
  // `op` is a fresh one.
  void event(Op& op) {
    op.index = integer();
    op.time = Nanos(integer());
    op.process = integer();
    op.kind = static_cast<Kind>(number());
    op.revision = integer();
    for (std::string* field : {&op.f, &op.key, &op.node, &op.error})
      if (const std::string_view bytes = text(); !bytes.empty()) field->append(bytes);
    if (Value found = value(); !found.is_nil()) op.value = std::move(found);
  }

 private:
  const char* at_;
  const char* end_;
};

}  // namespace

HistoryParts::HistoryParts(std::size_t parts, const std::filesystem::path& folder)
    : plain_parts_(parts),
      parts_(parts + parts / 4 + 1),
      chunk_bytes_(std::clamp<std::size_t>(all_buffers_bytes / parts_.size(), 4096, 65536)),
      file_(folder) {}

// A part with registers alone is checked without being split again.
std::size_t HistoryParts::part_of(std::string_view key) const {
  const auto hash = static_cast<std::uint32_t>(std::hash<std::string_view>()(key));
  const auto one_of = [hash](std::size_t count) { return hash * count >> 32U; };
  return kind_of_key(key) == KeyKind::plain ? one_of(plain_parts_)
                                            : plain_parts_ + one_of(parts_.size() - plain_parts_);
}

void HistoryParts::add(const Op& op) {
  Part& part = parts_[part_of(op.key)];
  ++part.events;
  Packer(part.buffer, part.unwritten).event(op);
  if (part.unwritten < chunk_bytes_) return;
  part.chunks.push_back(file_.append({part.buffer.data(), std::exchange(part.unwritten, 0)}));
  if (part.buffer.size() > 2 * chunk_bytes_) std::string().swap(part.buffer);  // A large value.
}

void HistoryParts::read(const Part& part, const Keys* only, std::vector<Op>& ops) const {
  const auto unpack = [&](std::string_view bytes) {
    for (Unpacker unpacker(bytes); unpacker.more();) {
      unpacker.event(ops.emplace_back());
      if (only != nullptr && !only->contains(ops.back().key)) ops.pop_back();
    }
  };
  std::string bytes;
  for (const SpillFile::Chunk& chunk : part.chunks) {
    file_.read(chunk, bytes);
    unpack(bytes);
  }
  unpack({part.buffer.data(), part.unwritten});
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
