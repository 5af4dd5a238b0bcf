#include "harness/io/packed_events.h"

#include <bit>
#include <cstdint>
#include <cstring>
#include <utility>

#include "harness/util/short_text.h"

namespace clew {
namespace {

static_assert(std::endian::native == std::endian::little && packing_margin >= short_text_bytes);

enum class Packed : std::uint8_t { nil, boolean, integer, text, list, object, json };

using EventBytes = std::uint32_t;  // An event begins with its size, and then its key.
constexpr std::size_t longest_number = 9;

// Both classes pass a copy of themselves to the code for lists and objects, so that their position
// can stay in a register.
class Packer {
 public:
  Packer(std::string& buffer, std::size_t size) : buffer_(&buffer), at_(buffer.data() + size) {}

  std::size_t size() const { return static_cast<std::size_t>(at_ - buffer_->data()); }

  void event(const Op& op) {
    constexpr std::size_t numbers = 11;
    const std::size_t start = size();
    make_room(numbers * longest_number + op.f.size() + op.key.size() + op.node.size() +
              op.error.size() + op.served_by.size());
    at_ += sizeof(EventBytes);
    text(op.key);
    text(op.f);
    integer(op.index);
    integer(op.time.count());
    integer(op.process);
    byte(op.kind);
    const bool has_details =
        op.revision != 0 || !op.node.empty() || !op.error.empty() || !op.served_by.empty();
    byte(has_details);
    if (has_details) {
      integer(op.revision);
      text(op.node);
      text(op.error);
      text(op.served_by);
    }
    value(op.value);
    const auto bytes = static_cast<EventBytes>(size() - start);
    std::memcpy(at_ - bytes, &bytes, sizeof bytes);
  }

 private:
  template <class Small>
  void byte(Small small) {
    *at_++ = static_cast<char>(small);
  }
  // The count of its bytes, then these.
  void integer(std::int64_t number) {
    const int bytes = (71 - std::countl_zero(static_cast<std::uint64_t>(number) | 1U)) / 8;
    byte(bytes);
    std::memcpy(at_, &number, sizeof number);
    at_ += bytes;
  }
  void text(const std::string& text) {
    const std::size_t size = text.size();
    const char* const bytes = text.data();
    if (size <= short_text_bytes && std::string().capacity() >= short_text_bytes) {
      byte(size);
      std::memcpy(at_, bytes, short_text_bytes);
    } else {
      byte(short_text_bytes + 1);
      integer(std::ssize(text));
      std::memcpy(at_, bytes, size);
    }
    at_ += size;
  }

  void value(const Value& value) {
    make_room(0);
    if (value.is_nil()) return byte(Packed::nil);
    if (value.is_int()) {
      const std::int64_t number = value.as_int();
      byte(Packed::integer);
      return integer(number);
    }
    at_ = Packer(*this).other_value(value);
  }
  [[gnu::noinline, gnu::flatten]] char* other_value(const Value& value) {
    if (value.is_bool()) {
      byte(Packed::boolean);
      byte(value.as_bool());
    } else if (value.is_list()) {
      byte(Packed::list);
      integer(std::ssize(value.as_list()));
      for (const Value& item : value.as_list()) this->value(item);
    } else if (value.is_object()) {
      byte(Packed::object);
      integer(std::ssize(value.as_object()));
      for (const auto& [name, member] : value.as_object()) {
        make_room(name.size());
        text(name);
        this->value(member);
      }
    } else {
      const std::string bytes = value.is_text() ? value.as_text() : to_json(value);
      make_room(bytes.size());
      byte(value.is_text() ? Packed::text : Packed::json);
      text(bytes);
    }
    return at_;
  }

  // For two bytes, a number and `more`.
  void make_room(std::size_t more) {
    const std::size_t used = size(), needed = used + 2 + longest_number + more + packing_margin;
    if (needed > buffer_->size()) at_ = grow(*buffer_, needed + used / 4) + used;
  }
  [[gnu::noinline]] static char* grow(std::string& buffer, std::size_t size) {
    buffer.resize(size);
    return buffer.data();
  }

  std::string* buffer_;
  char* at_;
};

class Unpacker {
 public:
  explicit Unpacker(const char* event) : at_(event + sizeof(EventBytes)) {}

  std::string_view text() {
    auto size = byte<std::size_t>();
    if (size > short_text_bytes) size = count();
    return {std::exchange(at_, at_ + size), size};
  }

  void event(Op& op) {
    assign_padded(op.key, text());
    assign_padded(op.f, text());
    op.index = integer();
    op.time = Nanos(integer());
    op.process = integer();
    op.kind = byte<Kind>();
    if (byte<bool>()) {
      op.revision = integer();
      assign_padded(op.node, text());
      assign_padded(op.error, text());
      assign_padded(op.served_by, text());
    } else {
      op.revision = 0;
      if (!op.node.empty()) op.node.clear();
      if (!op.error.empty()) op.error.clear();
      if (!op.served_by.empty()) op.served_by.clear();
    }
    value(op.value);
  }

 private:
  template <class Small>
  Small byte() {
    return static_cast<Small>(static_cast<unsigned char>(*at_++));
  }
  std::int64_t integer() {
    const auto bytes = byte<unsigned>();
    std::uint64_t number = 0;
    std::memcpy(&number, std::exchange(at_, at_ + bytes), sizeof number);
    return static_cast<std::int64_t>(number & ~std::uint64_t{0} >> (64 - 8 * bytes));
  }
  std::size_t count() { return static_cast<std::size_t>(integer()); }

  void value(Value& out) {
    const auto kind = byte<Packed>();
    if (kind == Packed::nil) {
      out = {};
    } else if (kind == Packed::integer) {
      out = integer();
    } else {
      at_ = Unpacker(*this).other_value(kind, out);
    }
  }
  [[gnu::noinline, gnu::flatten]] const char* other_value(Packed kind, Value& out) {
    if (kind == Packed::boolean) {
      out = byte<bool>();
    } else if (kind == Packed::list) {
      Value::List items(count());
      for (Value& item : items) value(item);
      out = std::move(items);
    } else if (kind == Packed::object) {
      Value::Object members(count());
      for (auto& [name, member] : members) {
        assign_padded(name, text());
        value(member);
      }
      out = Value::object(std::move(members));
    } else {
      out = kind == Packed::text ? Value(std::string(text())) : parse_json(text());
    }
    return at_;
  }

  const char* at_;
};

}  // namespace

[[gnu::flatten]] void pack_event(const Op& op, std::string& buffer, std::size_t& size) {
  Packer packer(buffer, size);
  packer.event(op);
  size = packer.size();
}

[[gnu::flatten]] void unpack_events(std::string_view bytes, const KeySet* only,
                                    std::vector<Op>& ops, std::size_t& count) {
  for (EventBytes size = 0; !bytes.empty(); bytes.remove_prefix(size)) {
    std::memcpy(&size, bytes.data(), sizeof size);
    if (only != nullptr && !only->contains(Unpacker(bytes.data()).text())) continue;
    if (count == ops.size()) ops.emplace_back();
    Unpacker(bytes.data()).event(ops[count++]);
  }
}

}  // namespace clew
