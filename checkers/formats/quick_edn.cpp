#include "checkers/formats/quick_edn.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "checkers/formats/words.h"
#include "harness/io/event_reader.h"
#include "harness/util/digits.h"
#include "harness/util/short_text.h"

namespace clew {
namespace {

namespace member_bit {
constexpr unsigned index = 1, time = 2, process = 4, type = 8, f = 16, key = 32, value = 64,
                   node = 128, error = 256, revision = 512;
}  // namespace member_bit

bool is_name_byte(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.' ||
         (c >= 'A' && c <= 'Z');
}

}  // namespace

bool QuickEdn::has_key() const { return (members_ & member_bit::key) != 0; }
bool QuickEdn::has_error() const { return (members_ & member_bit::error) != 0; }

inline void QuickEdn::skip_space() {
  const char* at = at_;  // A local stays in a register.
  while (at < end_ && (*at == ' ' || *at == ',')) ++at;
  at_ = at;
}

inline bool QuickEdn::ends_token() const {
  const char next = peek();
  return next == ' ' || next == ',' || next == '}' || next == ']';
}

// A whole token, and the space behind it.
inline bool QuickEdn::literal(std::string_view text) {
  if (end_ - at_ <= std::ssize(text) || std::memcmp(at_, text.data(), text.size()) != 0)
    return false;
  at_ += text.size();
  if (!ends_token()) {
    at_ -= text.size();
    return false;
  }
  skip_space();
  return true;
}

inline bool QuickEdn::integer(std::int64_t& number) {
  const bool negative = peek() == '-';
  const char* const first = at_ + (negative ? 1 : 0);
  std::int64_t sum = 0;
  const char* const last = read_digits(first, end_, sum);
  if (last == first || (last - first > 1 && *first == '0')) return false;
  at_ = last;
  number = negative ? -sum : sum;
  return ends_token();
}

inline bool QuickEdn::word(Word& word) {
  const char opening = peek();
  if (opening != ':' && opening != '"') return false;
  const char* const first = at_ + 1;
  const char* last = first;
  while (last < end_ &&
         (opening == ':' ? is_name_byte(*last) : *last != '"' && *last != '\\' && *last != '\n'))
    ++last;
  word = {{first, static_cast<std::size_t>(last - first)},
          opening == ':' ? Edn::Kind::keyword : Edn::Kind::text};
  at_ = last;
  if (opening == ':') return last != first && ends_token();
  if (peek() != '"') return false;
  ++at_;
  return true;
}

inline bool QuickEdn::text(std::string& out) {
  if (literal("nil")) return true;
  Word found;
  if (!word(found)) return false;
  if (std::cmp_less(end_ - found.text.data(), short_text_bytes)) {
    out = found.text;
  } else {
    assign_padded(out, found.text);
  }
  return true;
}

[[gnu::flatten]] bool QuickEdn::value(Value& out, int depth) {
  constexpr int most_nested = 8;
  if (literal("nil")) return true;
  if (peek() == ':' || peek() == '"') {
    if (!word(words_.emplace_back())) return false;
    out = std::string(words_.back().text);
    return true;
  }
  if (peek() == '{') return depth < most_nested && map(out, depth + 1);
  if (peek() != '[') {
    std::int64_t number = 0;
    if (!integer(number)) return false;
    out = number;
    return true;
  }
  if (depth == most_nested) return false;
  ++at_;
  Value::List items;
  items.reserve(peek() == ':' ? 3 : 2);  // A step such as [:send key value], or a pair.
  for (skip_space(); peek() != ']'; skip_space())
    if (!value(items.emplace_back(), depth + 1)) return false;
  ++at_;
  out = std::move(items);
  return true;
}

[[gnu::noinline]] bool QuickEdn::map(Value& out, int depth) {
  constexpr std::size_t most_members = 64;  // Names are compared in pairs.
  ++at_;
  Value::Object members;
  for (skip_space(); peek() != '}'; skip_space()) {
    Value key;
    if (members.size() == most_members || !value(key, depth) || (!key.is_text() && !key.is_int()))
      return false;
    std::string name = key.is_text() ? key.as_text() : std::to_string(key.as_int());
    if (std::ranges::count(members, name, &Value::Member::first) > 0) return false;
    skip_space();
    if (!value(members.emplace_back(std::move(name), Value()).second, depth)) return false;
  }
  ++at_;
  out = Value::object(std::move(members));
  return true;
}

bool QuickEdn::key(std::string& out) {
  if (literal("nil")) return true;
  const char* const first = at_;
  if (peek() == ':' || peek() == '"') {
    key_kind_ = peek() == ':' ? Edn::Kind::keyword : Edn::Kind::text;
    return text(out);
  }
  std::int64_t number = 0;
  if (peek() == '-' || !integer(number)) return false;
  key_kind_ = Edn::Kind::integer;
  out.assign(first, at_);
  return true;
}

bool QuickEdn::member(Op& op) {
  const auto is = [this](std::string_view name, unsigned bit) {
    if ((members_ & bit) != 0 || !literal(name)) return false;
    members_ |= bit;
    return true;
  };
  if (is(":index", member_bit::index)) return integer(op.index) && op.index >= 0;
  if (is(":time", member_bit::time)) {
    std::int64_t time = 0;
    const bool fits = integer(time);
    op.time = Nanos(time);
    return fits;
  }
  if (is(":process", member_bit::process)) {
    op.process = nemesis_process;
    return literal(":nemesis") || (integer(op.process) && op.process >= 0);
  }
  if (is(":type", member_bit::type)) {
    const auto names = [&](std::string_view name, Kind kind) {
      op.kind = kind;
      return literal(name);
    };
    return names(":invoke", Kind::invoke) || names(":ok", Kind::ok) || names(":fail", Kind::fail) ||
           names(":info", Kind::info);
  }
  if (is(":f", member_bit::f)) return text(op.f) && !op.f.empty() && !has_capitals(op.f);
  if (is(":key", member_bit::key)) return key(op.key);
  if (is(":value", member_bit::value)) return value(op.value, 0);
  if (is(":node", member_bit::node)) return text(op.node);
  if (is(":error", member_bit::error)) return text(op.error);
  return is(":revision", member_bit::revision) && integer(op.revision);
}

[[gnu::flatten]] std::size_t QuickEdn::read(std::string_view text, Op& op) {
  constexpr std::string_view record = "#jepsen.history.Op{";
  constexpr unsigned needed =
      member_bit::process | member_bit::type | member_bit::f | member_bit::value;
  if (!text.starts_with('{') && !text.starts_with(record)) return 0;
  at_ = text.data() + (text.front() == '{' ? 1 : record.size());
  end_ = text.data() + text.size();
  members_ = 0;
  key_kind_ = Edn::Kind::nil;
  words_.clear();
  op.index = EventReader::no_index;
  op.time = EventReader::no_time;
  for (skip_space(); peek() != '}'; skip_space())
    if (!member(op)) return 0;
  return (members_ & needed) == needed ? static_cast<std::size_t>(at_ + 1 - text.data()) : 0;
}

}  // namespace clew
